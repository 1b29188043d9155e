package org.fulcrum.runtime.cluster.group;

import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The group addresses of consoles. {@link SenderCheck} lets a person's certificate use no other address. So each member
 * knows from the sender of a message whether a node has sent it.
 */
public final class ConsoleAddress {
    /** Upper half of the address: "console" in ASCII. A random UUID has the digit 4 where this value has a 6. */
    private static final long MARK = 0x636f6e736f6c6500L;

    private ConsoleAddress() {}

    public static UUID create() {
        return new UUID(MARK, UUID.randomUUID().getLeastSignificantBits());
    }

    public static boolean matches(@Nullable Address address) {
        return address instanceof UUID uuid && uuid.getMostSignificantBits() == MARK;
    }
}
