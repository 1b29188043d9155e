package org.fulcrum.runtime.cluster.group;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.jgroups.Address;

/** Receives the decoded messages of a {@link Group}. The methods run on JGroups' threads. */
public interface Inbox {
    /** Receives a control message from another member. */
    void messageReceived(Address from, ControlMessage message);

    /** Receives a gossip window from another member. */
    void gossipReceived(Address from, List<AddressedEntry> window);

    /** Receives the group's new view after members have joined or left. */
    void viewChanged(Set<Address> view);
}
