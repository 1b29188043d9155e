package org.fulcrum.runtime.member.config;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.fulcrum.runtime.cluster.message.Seed;

/** Finds the IP address of this machine that other nodes can reach. */
public final class OwnAddress {
    private OwnAddress() {}

    /** Returns whether a host name belongs to the address {@code bindAddress}. Returns false for an unknown name. */
    public static boolean resolvesTo(String host, String bindAddress) {
        try {
            return InetAddress.getByName(host).equals(InetAddress.getByName(bindAddress));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /**
     * Returns the local address from which the kernel would send packets to the first seed. Sends no packet. Returns
     * the loopback address if there are no seeds.
     */
    public static String localAddressTo(List<Seed> seeds) throws IOException {
        if (seeds.isEmpty()) {
            return InetAddress.getLoopbackAddress().getHostAddress();
        }
        try (DatagramSocket socket = new DatagramSocket()) {
            Seed first = seeds.getFirst();
            socket.connect(new InetSocketAddress(InetAddress.getByName(first.host()), first.port()));
            return socket.getLocalAddress().getHostAddress();
        }
    }
}
