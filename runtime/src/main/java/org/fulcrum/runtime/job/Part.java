package org.fulcrum.runtime.job;

import java.net.InetAddress;
import org.fulcrum.runtime.platform.Numbered;

/**
 * One part of a job with a job network. A part keeps these facts of its first node for life.
 *
 * @param name the name of that node
 * @param address its address of IPv4
 * @param device the name of the device with that address
 * @param mtu the largest packet of that device, in bytes
 */
public record Part(
        @Numbered(1) String name,
        @Numbered(2) String hostName,
        @Numbered(3) String address,
        @Numbered(4) int prefixBits,
        @Numbered(5) String device,
        @Numbered(6) int mtu,
        @Numbered(7) int processors) {
    /** Max number of parts of a job. */
    public static final int MAX_COUNT = 256;

    public InetAddress host() {
        return InetAddress.ofLiteral(address);
    }
}
