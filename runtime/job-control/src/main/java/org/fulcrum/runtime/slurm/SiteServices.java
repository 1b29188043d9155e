package org.fulcrum.runtime.slurm;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Part;

/** Finds the controllers and the accounting daemons of a site that run on the first node of a part. */
record SiteServices(SlurmSettings site) {
    private static final Pattern PORTS = Pattern.compile("([1-9]\\d{0,4})(?:-(\\d{1,5}))?");

    /** Returns the TCP ports of these services. May ask the name service. */
    List<Integer> portsAt(Part part) {
        return Stream.concat(
                        ports(part, "SlurmctldHost(\\[\\d+])?|SlurmctldAddr", "SlurmctldPort"),
                        ports(part, "AccountingStorage(Backup)?Host", "AccountingStoragePort"))
                .distinct()
                .toList();
    }

    /** A host may have the form {@code NAME(ADDRESS)}. */
    private Stream<Integer> ports(Part part, String hostKeys, String portKey) {
        Matcher range = PORTS.matcher(site.get(portKey));
        if (!range.matches()
                || site.values().keySet().stream()
                        .filter(key -> key.matches(hostKeys))
                        .flatMap(key -> Stream.of(site.get(key).split("[()]")))
                        .noneMatch(host -> leadsTo(host, part))) {
            return Stream.empty();
        }
        return IntStream.rangeClosed(
                        Integer.parseInt(range.group(1)), Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)))
                .boxed();
    }

    /** Inside a job network, the names of a part stand for its address. */
    private static boolean leadsTo(String host, Part part) {
        try {
            return List.of(part.name(), part.hostName(), part.hostName().split("\\.", 2)[0])
                            .contains(host)
                    || List.of(InetAddress.getAllByName(host)).contains(part.host());
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
