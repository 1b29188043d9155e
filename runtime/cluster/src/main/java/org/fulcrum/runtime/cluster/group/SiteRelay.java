package org.fulcrum.runtime.cluster.group;

import java.util.Collection;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.relay.RELAY3;
import org.jspecify.annotations.Nullable;

/**
 * JGroups' relay between sites, changed so that the parts of a split site can merge. The relay is below the protocol
 * that merges groups, so the messages of a merge pass through it.
 */
final class SiteRelay extends RELAY3 {
    SiteRelay() {
        id = ClassConfigurator.getProtocolId(RELAY3.class); // the number of the headers on the wire
    }

    /** Also sends this member's messages to members of the site outside of its view. RELAY3 drops these. */
    @Override
    protected @Nullable Object deliver(
            @Nullable Address next, Message message, boolean noRelay, boolean noLoopback, boolean outOfBand) {
        View current = view;
        if (next != null
                && current != null
                && !current.containsMember(next)
                && next.equals(message.getDest())
                && local_addr.equals(message.getSrc())) {
            return down_prot.down(message);
        }
        return super.deliver(next, message, noRelay, noLoopback, outOfBand);
    }

    /**
     * Keeps messages to all members within the site. Only JGroups sends these, and the gateway of another site would
     * close the connection ({@link SenderCheck}).
     */
    @Override
    protected @Nullable Object route(Message message, @Nullable Collection<String> sites) {
        return message.getDest() == null ? null : super.route(message, sites);
    }
}
