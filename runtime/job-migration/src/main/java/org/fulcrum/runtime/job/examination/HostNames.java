package org.fulcrum.runtime.job.examination;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Finds the name and the addresses of this node in the arguments and variables of a job. */
public final class HostNames {
    /** Shells, sessions and batch systems set these variables for all programs, and few programs connect to them. */
    private static final Pattern OF_SESSION = Pattern.compile(
            "(?is)(HOST|HOSTNAME|DISPLAY|XAUTH\\w*|SESSION_MANAGER|PS1|NO_PROXY|(SLURMD?|SRUN|PBS|LSB|SSH|FULCRUM)_\\w*)=.*");

    /** A variable without a port or a URL counts only if its name suggests an address. */
    private static final Pattern OTHER_VARIABLE = Pattern.compile(
            "(?is)(?!\\w*(HOST|ADDR|IP|SERVER|MASTER|HEAD|SCHEDULER|COORDINATOR|BROKER|ENDPOINT))\\w+=[^:]*");

    private static final String NOTHING = "(?!)";

    private final String alternatives;
    private final Pattern inSetting;

    HostNames(String hostName, List<String> addresses) {
        alternatives = Stream.concat(
                        Stream.of(Pattern.quote(hostName.split("\\.", 2)[0]) + "(?:\\.[\\w.-]+)?")
                                .filter(_ -> !hostName.startsWith("localhost")),
                        addresses.stream().map(Pattern::quote))
                .reduce((a, b) -> a + "|" + b)
                .map(names -> "(?:" + names + ")")
                .orElse(NOTHING);
        inSetting = Pattern.compile("(?:^|[=,@\\[]|://)(" + alternatives + ")(?:$|[:,\\]]|(?<=://.{1,255})/)");
    }

    /** Returns the names of this node. Addresses of the loopback interface work on every node, and do not count. */
    public static HostNames ofNode() throws IOException {
        return new HostNames(
                KernelFiles.read(Path.of("/proc/sys/kernel/hostname")).strip(),
                NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                        .map(InetAddress::getHostAddress)
                        .toList());
    }

    /** Warns of each process that has got a name of this node as an argument or in a variable. */
    public void check(JobInventory inventory) {
        for (int pid : inventory.filesByPid().keySet()) {
            Stream.of("cmdline", "environ")
                    .flatMap(file -> Stream.of(ProcFs.text(pid, file).orElse("").split("\0", -1)))
                    .flatMap(setting -> nameIn(setting).stream())
                    .findFirst()
                    .ifPresent(name -> inventory
                            .findings()
                            .warn(
                                    Obstacle.HOST_NAME,
                                    pid,
                                    "an argument or variable names this node as " + name
                                            + "; on the target node, that name no longer leads to the job"));
        }
    }

    /** Returns the name of this node in an argument or a variable, such as {@code MASTER=tcp://n1:7077}. */
    Optional<String> nameIn(String setting) {
        Matcher name = inSetting.matcher(setting);
        boolean counts = name.find()
                && !OF_SESSION.matcher(setting).matches()
                && !OTHER_VARIABLE.matcher(setting).matches();
        return counts ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** Returns whether a text has a name of this node as a word. */
    boolean occurIn(String text) {
        return Pattern.compile("(?<![A-Za-z0-9])" + alternatives + "(?![A-Za-z0-9])")
                .matcher(text)
                .find();
    }
}
