package org.fulcrum.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;

/**
 * Receives the reports of other members and provides those of this member. The methods run on JGroups' threads and must
 * not block.
 */
public interface GossipListener {
    /** Receives a message in which a member reports about itself. */
    void statusReceived(ControlMessage.StatusMessage news);

    /** Receives a gossip window: entries of another member's table, about several members. */
    void gossipReceived(List<GossipEntry<NodeReport>> window);

    /**
     * Called when members have joined or left. This is a good time to send this member's own report.
     *
     * @param lost names of known members that are missing in the group's view; these members may still be running
     */
    void membersChanged(Set<String> lost);

    /**
     * Receives another member's policy. If this member has a newer policy than the received one, returns the newer
     * policy.
     */
    Optional<ControlMessage.VersionedPolicy> policyReceived(ControlMessage.VersionedPolicy received);

    /** Receives the level of automation that a node applies. */
    void automationReceived(ControlMessage.AutomationNews news);

    /** Receives events and losses from a node of the local site. */
    void archiveNewsReceived(ControlMessage.ArchiveNews news);

    /** Returns the level of automation that this member applies. */
    String ownAutomation();

    /** Returns this member's current report; empty before the first report exists. */
    Optional<NodeReport> ownReport();
}
