package org.fulcrum.runtime.core.gossip;

import java.util.Arrays;

/**
 * Stores in arrays which entries {@link MemberTable} would select for gossip. The arrays are small enough for 10,000
 * nodes. The cluster is calm: there are no urgent entries.
 *
 * <p>For each node, only the newest entries are stored, which the node would send in its next window. An entry that
 * falls behind them returns only as newer news.
 *
 * <p>For a few watched nodes, the arrays also store how old the news is that each node has about them. With full
 * tables, entries do not displace each other, so only the watched nodes are simulated.
 *
 * <p>{@link GossipTheoryTest} compares this class with {@link MemberTable}.
 */
final class GossipArrays {
    /** The node has no news yet. */
    static final long NEVER = Long.MIN_VALUE;

    private static final int NODE_BITS = 16;
    private static final int LAST_NODE = (1 << NODE_BITS) - 1;

    private final int nodes;
    private final int watched;
    private final int maxOthers;
    private final long[] reportedAt;
    private final long[][] newest;
    private final int[] newestCounts;
    private final int[] lastMerge;
    private final long[] sentWindow;
    private final long[] merged;
    private int mergeNumber;

    /**
     * Creates nodes that do not know each other yet.
     *
     * @param nodes number of nodes
     * @param window number of entries per message, including the sender's own entry; if it is at least {@code nodes},
     *     each message contains the whole table
     * @param watched number of nodes whose age is stored for all nodes
     */
    GossipArrays(int nodes, int window, int watched) {
        this.nodes = nodes;
        this.watched = watched;
        this.maxOthers = window >= nodes ? 0 : window - 1;
        this.reportedAt = new long[nodes * watched];
        this.newest = new long[nodes][maxOthers];
        this.newestCounts = new int[nodes];
        this.lastMerge = new int[nodes];
        this.sentWindow = new long[maxOthers + 1];
        this.merged = new long[maxOthers];
        Arrays.fill(reportedAt, NEVER);
    }

    /** Sends a message from one node to another. The time {@code atTicks} must fit into 47 bits. */
    void send(int from, int to, long atTicks) {
        updateTime(from, from, atTicks);
        if (maxOthers == 0) {
            sendAll(from, to);
        } else {
            sendWindow(from, to, atTicks);
        }
    }

    private void sendAll(int from, int to) {
        int source = from * watched;
        int target = to * watched;
        for (int i = 0; i < watched; i++) {
            reportedAt[target + i] = Math.max(reportedAt[target + i], reportedAt[source + i]);
        }
    }

    private void sendWindow(int from, int to, long atTicks) {
        updateTime(to, from, atTicks);
        for (int i = 0; i < newestCounts[from]; i++) {
            updateTime(to, subject(newest[from][i]), newest[from][i] >> NODE_BITS);
        }
        createWindow(packed(from, atTicks), newest[from], newestCounts[from]);
        mergeInto(to, newestCounts[from] + 1);
    }

    /** Creates the window to send. Entries of the same tick can come before the own entry. */
    private void createWindow(long own, long[] list, int count) {
        int newerCount = 0;
        while (newerCount < count && list[newerCount] > own) {
            newerCount++;
        }
        System.arraycopy(list, 0, sentWindow, 0, newerCount);
        sentWindow[newerCount] = own;
        System.arraycopy(list, newerCount, sentWindow, newerCount + 1, count - newerCount);
    }

    /** Merges the sent window into the entries of the receiver. Both lists begin with the newest entry. */
    private void mergeInto(int to, int sentCount) {
        mergeNumber++;
        lastMerge[to] = mergeNumber;
        int count = 0;
        int mine = 0;
        int theirs = 0;
        while (count < maxOthers && (mine < newestCounts[to] || theirs < sentCount)) {
            boolean takeMine =
                    theirs == sentCount || (mine < newestCounts[to] && newest[to][mine] >= sentWindow[theirs]);
            count = add(count, takeMine ? newest[to][mine++] : sentWindow[theirs++]);
        }
        System.arraycopy(merged, 0, newest[to], 0, count);
        newestCounts[to] = count;
    }

    private int add(int count, long entry) {
        int subject = subject(entry);
        if (lastMerge[subject] == mergeNumber) {
            return count;
        }
        lastMerge[subject] = mergeNumber;
        merged[count] = entry;
        return count + 1;
    }

    private static long packed(int subject, long atTicks) {
        return (atTicks << NODE_BITS) | (LAST_NODE - subject);
    }

    private static int subject(long entry) {
        return LAST_NODE - (int) (entry & LAST_NODE);
    }

    private void updateTime(int node, int subject, long atTicks) {
        if (subject < watched) {
            int index = node * watched + subject;
            reportedAt[index] = Math.max(reportedAt[index], atTicks);
        }
    }

    /** Returns when a watched node reported the news that another node has about it, or {@link #NEVER}. */
    long reportedAt(int node, int subject) {
        return reportedAt[node * watched + subject];
    }

    int nodes() {
        return nodes;
    }

    int watched() {
        return watched;
    }
}
