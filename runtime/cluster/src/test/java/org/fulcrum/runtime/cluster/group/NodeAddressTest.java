package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class NodeAddressTest {
    @Test
    void addressHasTheDocumentedLayout() {
        NodeRelease release = new NodeRelease(1, 0xfe, 0x83, 0x84);
        UUID address = NodeAddress.create(release);
        assertEquals(0x66756c6372756d84L, address.getMostSignificantBits());
        assertEquals(0x8301fe, address.getLeastSignificantBits() >>> 40);
        assertEquals(Optional.of(release), NodeAddress.releaseOf(address));
        assertEquals(Optional.of(release), NodeAddress.releaseOf(new SiteUUID(address, "m1", "b")));
        assertNotEquals(address, NodeAddress.create(release));
    }

    @Test
    void olderReleasesAreRecognizedAndConsolesHaveNone() {
        assertEquals(
                Optional.of(new NodeRelease(0, 1, 2, 2)), NodeAddress.releaseOf(new UUID(0x66756c6372756d02L, -1)));
        assertEquals(Optional.of(new NodeRelease(0, 0, 1, 1)), NodeAddress.releaseOf(UUID.randomUUID()));
        assertEquals(Optional.empty(), NodeAddress.releaseOf(ConsoleAddress.create()));
    }
}
