package org.fulcrum.runtime.cli.join;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.platform.DefaultPaths;

/** Finds out whether the first machine of a cluster is this machine, and at which address others reach it. */
final class FirstAddress {
    private FirstAddress() {}

    /**
     * Returns the address on which this machine must listen if {@code first} names this machine; otherwise empty.
     *
     * @param configured the present {@code bind.address}, unless that is automatic or a loopback address
     */
    static Optional<String> ifLocal(String first, Optional<String> configured) throws IOException {
        for (InetAddress address : resolve(first)) {
            if (first.equals("localhost") || first.startsWith("127.") || first.equals("::1") || isReachable(address)) {
                boolean local = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
                return local ? Optional.of(address.getHostAddress()) : Optional.empty();
            }
        }
        // Debian and Ubuntu resolve the name of the machine itself to 127.0.1.1.
        return configured.isPresent() ? configured : Optional.of(mainAddress(first));
    }

    private static List<InetAddress> resolve(String first) throws IOException {
        try {
            return List.of(InetAddress.getAllByName(first));
        } catch (UnknownHostException unknown) {
            if (first.equals(DefaultPaths.hostName())) {
                return List.of();
            }
            throw new IOException(
                    "the name " + first
                            + " is neither in DNS nor in /etc/hosts; give the IP address of the first machine",
                    unknown);
        }
    }

    private static boolean isReachable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress();
    }

    /**
     * Returns the only IPv4 address of this machine. With several, a guess could expose the node to a public network.
     */
    private static String mainAddress(String first) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            if (device.isUp()) {
                device.inetAddresses()
                        .filter(address -> address instanceof Inet4Address && isReachable(address))
                        .forEach(address -> addresses.add(address.getHostAddress()));
            }
        }
        if (addresses.size() != 1) {
            throw new IOException(first + " is this machine, which has the IPv4 addresses " + addresses
                    + "; run `fulcrum join ADDRESS` with the address that the other machines reach");
        }
        return addresses.getFirst();
    }
}
