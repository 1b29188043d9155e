package org.fulcrum.runtime.cluster;

import org.jgroups.Address;
import org.jgroups.util.UUID;

/**
 * The group addresses of nodes. An address contains the version of the protocols between nodes, because gossip passes
 * addresses on unchanged, also through nodes of other releases.
 */
final class NodeAddress {
    /** Upper half of the address: "fulcrum" in ASCII, and one byte for the version. */
    private static final long MARK = 0x66756c6372756d00L;

    private static final int PROTOCOL_VERSION = 2;

    private NodeAddress() {}

    static UUID create() {
        return new UUID(MARK | PROTOCOL_VERSION, UUID.randomUUID().getLeastSignificantBits());
    }

    /** Returns whether an address is random, as in release 1b1cbce. */
    static boolean isLegacy(Address address) {
        return address instanceof UUID uuid
                && (uuid.getMostSignificantBits() & ~0xffL) != MARK
                && !ConsoleAddress.matches(address);
    }
}
