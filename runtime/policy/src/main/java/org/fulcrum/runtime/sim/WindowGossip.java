package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of gossip for large clusters. At each heartbeat, a node sends its newest entries to one random other
 * node. The receiver merges them with its own entries and keeps the newest. A node keeps as many entries as it sends,
 * plus one for itself.
 */
final class WindowGossip implements GossipModel {
    private final GossipReceivers partners;
    private final int[][] about;
    private final double[][] reportedAt;
    private final @Nullable NodeView[][] views;
    private final int[] counts;
    private final int window;
    private final int maxEntries;
    private final double bytesPerSecond;
    private final int[] mergedAbout;
    private final double[] mergedReportedAt;
    private final @Nullable NodeView[] mergedViews;
    private final int[] seen;
    private int seenMark;

    /**
     * Creates nodes that do not know each other yet.
     *
     * @param nodes number of nodes
     * @param partners chooses the receiver at each heartbeat
     * @param window number of entries that a node sends at a heartbeat
     * @param bytesPerSecond throughput of moves, which is the same for all nodes
     */
    WindowGossip(int nodes, GossipReceivers partners, int window, double bytesPerSecond) {
        this.partners = partners;
        this.window = Math.min(window, nodes);
        this.maxEntries = Math.min(this.window + 1, nodes);
        this.bytesPerSecond = bytesPerSecond;
        about = new int[nodes][maxEntries];
        reportedAt = new double[nodes][maxEntries];
        views = new @Nullable NodeView[nodes][maxEntries];
        counts = new int[nodes];
        mergedAbout = new int[maxEntries];
        mergedReportedAt = new double[maxEntries];
        mergedViews = new @Nullable NodeView[maxEntries];
        seen = new int[nodes];
    }

    @Override
    public void beat(int node, NodeView self, double now) {
        learn(node, node, self, now);
        int other = partners.chooseFor(node);
        if (other != node) {
            merge(node, other);
        }
    }

    /**
     * Merges the entries of the sender into those of the receiver. Both lists and the result begin with the newest
     * entry.
     */
    private void merge(int from, int to) {
        int mark = ++seenMark;
        int mine = Math.min(counts[from], window);
        int theirs = counts[to];
        int a = 0;
        int b = 0;
        int n = 0;
        while (n < maxEntries && (a < mine || b < theirs)) {
            boolean first = b >= theirs || (a < mine && reportedAt[from][a] > reportedAt[to][b]);
            int row = first ? from : to;
            int at = first ? a++ : b++;
            if (seen[about[row][at]] != mark) {
                seen[about[row][at]] = mark;
                mergedAbout[n] = about[row][at];
                mergedReportedAt[n] = reportedAt[row][at];
                mergedViews[n++] = views[row][at];
            }
        }
        System.arraycopy(mergedAbout, 0, about[to], 0, n);
        System.arraycopy(mergedReportedAt, 0, reportedAt[to], 0, n);
        System.arraycopy(mergedViews, 0, views[to], 0, n);
        counts[to] = n;
    }

    /** Inserts an entry at the front, because it is the newest. Removes the previous entry about the same node. */
    @Override
    public void learn(int node, int subject, NodeView view, double now) {
        int[] subjects = about[node];
        int end = 0;
        while (end < counts[node] && subjects[end] != subject) {
            end++;
        }
        if (end == counts[node]) {
            counts[node] = Math.min(maxEntries, end + 1);
            end = counts[node] - 1;
        }
        System.arraycopy(subjects, 0, subjects, 1, end);
        System.arraycopy(reportedAt[node], 0, reportedAt[node], 1, end);
        System.arraycopy(views[node], 0, views[node], 1, end);
        subjects[0] = subject;
        reportedAt[node][0] = now;
        views[node][0] = view;
    }

    @Override
    public List<KnownNode> knownNodes(int node, double now) {
        List<KnownNode> known = new ArrayList<>(counts[node]);
        for (int i = 0; i < counts[node]; i++) {
            NodeView view = views[node][i];
            if (about[node][i] != node && view != null) {
                known.add(new KnownNode(view, Math.round((now - reportedAt[node][i]) * 1000), bytesPerSecond));
            }
        }
        return known;
    }
}
