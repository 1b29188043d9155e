package org.fulcrum.runtime.cluster.group;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;
import org.jgroups.Address;
import org.jgroups.util.UUID;

/**
 * The group addresses of nodes. An address contains the node's release and protocol versions, because gossip passes
 * addresses on unchanged, also through nodes of other releases.
 *
 * <pre>
 * 0 "fulcrum" · 7 highest protocol version · 8 lowest protocol version · 9 major, minor release · 11 to 15 random
 * </pre>
 */
public final class NodeAddress {
    /** Upper half of the address: "fulcrum" in ASCII, and one byte for the highest version of the protocol. */
    private static final long MARK = 0x66756c6372756d00L;

    /** The lower half has three bytes about the release, and then these random bits. */
    private static final long RANDOM_BITS = (1L << 40) - 1;

    /** The addresses of the first two releases lack their numbers. An operator must still see what such a node runs. */
    private static final NodeRelease V0_0 = new NodeRelease(0, 0, 1, 1);

    private static final NodeRelease V0_1 = new NodeRelease(0, 1, 2, 2);

    private NodeAddress() {}

    /** Returns a new address for this node. */
    static UUID create() {
        return create(NodeRelease.CURRENT);
    }

    public static UUID create(NodeRelease release) {
        long numbers = (long) release.minProtocol() << 16 | (long) release.major() << 8 | release.minor();
        return new UUID(
                MARK | release.maxProtocol(),
                numbers << 40 | (UUID.randomUUID().getLeastSignificantBits() & RANDOM_BITS));
    }

    /** Returns the release of the node with an address; empty for a console. */
    public static Optional<NodeRelease> releaseOf(Address address) {
        if (!(address instanceof UUID uuid) || ConsoleAddress.matches(address)) {
            return Optional.empty();
        }
        if ((uuid.getMostSignificantBits() & ~0xffL) != MARK) {
            return Optional.of(V0_0);
        }
        int maxProtocol = (int) (uuid.getMostSignificantBits() & 0xff);
        if (maxProtocol == V0_1.maxProtocol()) {
            return Optional.of(V0_1); // the whole lower half is random
        }
        int numbers = (int) (uuid.getLeastSignificantBits() >>> 40);
        return Optional.of(new NodeRelease((numbers >> 8) & 0xff, numbers & 0xff, numbers >> 16, maxProtocol));
    }
}
