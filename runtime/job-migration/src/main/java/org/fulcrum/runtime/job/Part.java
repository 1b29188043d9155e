package org.fulcrum.runtime.job;

import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.fulcrum.runtime.platform.Numbered;

/**
 * One part of a job with a job network. A part keeps these facts of its first node for life.
 *
 * @param name the name of that node
 * @param address its address of IPv4
 * @param device the name of the device with that address
 * @param mtu the largest packet of that device, in bytes
 * @param allocatedProcessors the CPUs that a batch system has given the part; 0 if unknown
 * @param sitePorts the TCP ports at the address that still lead to that node, such as the port of Slurm's controller
 */
public record Part(
        @Numbered(1) String name,
        @Numbered(2) String hostName,
        @Numbered(3) String address,
        @Numbered(4) int prefixBits,
        @Numbered(5) String device,
        @Numbered(6) int mtu,
        @Numbered(7) int processors,
        @Numbered(8) int allocatedProcessors,
        @Numbered(9) List<Integer> sitePorts) {
    /** Max number of parts of a job. */
    public static final int MAX_COUNT = 256;

    /** The list of jobs of release 0.3 has no ports. */
    public Part {
        sitePorts = Objects.requireNonNullElse(sitePorts, List.of());
    }

    /** Creates a part without a batch system. */
    public Part(String name, String hostName, String address, int prefixBits, String device, int mtu, int processors) {
        this(name, hostName, address, prefixBits, device, mtu, processors, 0, List.of());
    }

    /** Returns this part with the facts of its batch system. */
    public Part inAllocation(int allocated, List<Integer> ports) {
        return new Part(name, hostName, address, prefixBits, device, mtu, processors, allocated, ports);
    }

    public InetAddress host() {
        return InetAddress.ofLiteral(address);
    }
}
