package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.protocols.FragHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.relay.RelayHeader;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class SenderCheckTest {
    private static final Identity ANN = Identity.person("a", "ann", Role.ADMIN);
    private static final Identity GATEWAY = Identity.node("b", "m1");
    private static final Address CONSOLE = new SiteUUID(ConsoleAddress.create(), "desk", "a");

    private static Address nodeOf(String site) {
        return new SiteUUID(UUID.randomUUID(), "node", site);
    }

    private static Message message(Address sender, Header header) {
        return new BytesMessage().setSrc(sender).putHeader((short) 1, header);
    }

    private static RelayHeader relayedFrom(Address sender) {
        return new RelayHeader(RelayHeader.DATA, nodeOf("a"), sender);
    }

    @Test
    void personSendsOnlyAsAConsole() {
        assertTrue(SenderCheck.maySend(ANN, message(CONSOLE, new TpHeader("a"))));
        assertFalse(SenderCheck.maySend(ANN, message(nodeOf("a"), new TpHeader("a"))));
        assertFalse(SenderCheck.maySend(ANN, message(CONSOLE, relayedFrom(nodeOf("a")))));
        assertFalse(SenderCheck.maySend(ANN, message(CONSOLE, new FragHeader(1, 0, 1))));
    }

    @Test
    void gatewayRelaysOnlyTheNewsOfItsSite() {
        assertTrue(SenderCheck.maySend(GATEWAY, message(nodeOf("b"), relayedFrom(nodeOf("b")))));
        assertFalse(SenderCheck.maySend(GATEWAY, message(nodeOf("c"), relayedFrom(nodeOf("b")))));
        assertFalse(SenderCheck.maySend(GATEWAY, message(nodeOf("b"), relayedFrom(nodeOf("a")))));
        assertFalse(SenderCheck.maySend(GATEWAY, message(nodeOf("b"), relayedFrom(UUID.randomUUID()))));
        for (Header inner : List.of(relayedFrom(nodeOf("a")), new GMS.GmsHeader(GMS.GmsHeader.VIEW))) {
            assertFalse(SenderCheck.maySend(
                    GATEWAY, message(nodeOf("b"), relayedFrom(nodeOf("b")).originalHeaders(new Header[] {inner}))));
        }
    }
}
