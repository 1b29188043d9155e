package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Gossip with the code of real nodes. Each node has a {@link MemberTable}, sends a part of the table at each heartbeat,
 * and removes nodes that have been silent for too long. No message is lost, and messages take no time.
 *
 * <p>Each heartbeat processes the whole table. This model is therefore suitable for some hundreds of nodes. Use
 * {@link WindowGossip} for more nodes.
 */
final class MemberTableGossip implements GossipModel {
    private static final long INCARNATION = 1;

    private final List<MemberTable<NodeView>> tables = new ArrayList<>();
    private final List<String> names;
    private final long[] sequences;
    private final long[] changes;
    private final Availability[] availabilities;
    private final GossipReceivers partners;
    private final int window;
    private final double bytesPerSecond;

    /**
     * Creates nodes that do not know each other yet.
     *
     * @param names names of the nodes, by number
     * @param partners chooses the receiver at each heartbeat
     * @param window number of entries that a node sends at a heartbeat, including its own entry
     * @param bytesPerSecond throughput of moves, which is the same for all nodes
     */
    MemberTableGossip(List<String> names, GossipReceivers partners, int window, double bytesPerSecond) {
        this.names = List.copyOf(names);
        this.partners = partners;
        this.window = window;
        this.bytesPerSecond = bytesPerSecond;
        sequences = new long[names.size()];
        changes = new long[names.size()];
        availabilities = new Availability[names.size()];
        for (int node = 0; node < names.size(); node++) {
            tables.add(new MemberTable<>(names.get(node)));
            availabilities[node] = Availability.OPEN;
        }
    }

    @Override
    public void beat(int node, NodeView self, double now) {
        MemberTable<NodeView> table = tables.get(node);
        table.step(new MemberTable.Event.OwnReport<>(entryAbout(node, self)), millis(now));
        table.step(new MemberTable.Event.Tick<>(), millis(now));
        int other = partners.chooseFor(node);
        if (other != node) {
            for (GossipEntry<NodeView> entry : table.window(window, millis(now))) {
                tables.get(other).step(new MemberTable.Event.ReceivedEntry<>(entry), millis(now));
            }
        }
    }

    @Override
    public void learn(int node, int about, NodeView view, double now) {
        tables.get(node).step(new MemberTable.Event.ReceivedEntry<>(entryAbout(about, view)), millis(now));
    }

    /**
     * Creates the latest entry about a node. If the node's availability has changed, the entry is marked as urgent, so
     * that it spreads faster.
     */
    private GossipEntry<NodeView> entryAbout(int about, NodeView view) {
        if (view.availability() != availabilities[about]) {
            availabilities[about] = view.availability();
            changes[about]++;
        }
        return GossipEntry.ofReport(names.get(about), INCARNATION, ++sequences[about], changes[about], view);
    }

    @Override
    public List<KnownNode> knownNodes(int node, double now) {
        List<KnownNode> known = new ArrayList<>();
        for (MemberTable.Row<NodeView> row : tables.get(node).rows(millis(now))) {
            if (!row.name().equals(names.get(node))) {
                known.add(new KnownNode(row.report(), row.ageMillis(), bytesPerSecond));
            }
        }
        return known;
    }

    private static long millis(double seconds) {
        return Math.round(seconds * 1000);
    }
}
