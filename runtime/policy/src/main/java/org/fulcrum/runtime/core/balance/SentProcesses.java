package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.List;

/**
 * Processes that this node has sent to other nodes and that are not yet visible in the reports of these nodes. Such a
 * process is added to the reported load of its new node. This ends when the node sends a report at least 2 s after the
 * process arrived. Not thread-safe. The table contains only moves in progress and those of the last
 * {@value #FORGET_MILLIS} ms.
 */
public final class SentProcesses {
    /** Time after which a node's reported load includes a process that has arrived, in milliseconds. */
    public static final long SETTLE_MILLIS = 2_000;

    private static final long FORGET_MILLIS = 30_000;

    private final List<SentProcess> sent = new ArrayList<>();

    private record SentProcess(String node, ProcessView process, boolean moving, long atMillis) {
        boolean isIncludedIn(KnownNode known, long nowMillis) {
            return !moving && nowMillis - known.ageMillis() >= atMillis + SETTLE_MILLIS;
        }

        boolean isExpired(long nowMillis) {
            return !moving && nowMillis - atMillis > FORGET_MILLIS;
        }
    }

    /**
     * Stores that the move of a process to a node begins. When the move ends, the caller must call {@link #sent} or
     * {@link #remove}.
     */
    public void sending(String node, ProcessView process, long nowMillis) {
        put(new SentProcess(node, process, true, nowMillis), nowMillis);
    }

    /** Stores that a process has arrived at a node, or will arrive at any moment. */
    public void sent(String node, ProcessView process, long nowMillis) {
        put(new SentProcess(node, process, false, nowMillis), nowMillis);
    }

    private void put(SentProcess latest, long nowMillis) {
        sent.removeIf(s -> s.process.id().equals(latest.process.id()) || s.isExpired(nowMillis));
        sent.add(latest);
    }

    /** Returns whether a move has begun and has not ended. */
    public boolean hasMovingProcess() {
        return sent.stream().anyMatch(SentProcess::moving);
    }

    /** Removes a process, because it was not moved or has ended. */
    public void remove(String process) {
        sent.removeIf(s -> s.process.id().equals(process));
    }

    /** Returns the data about a node with the processes added that its latest report does not include yet. */
    public KnownNode corrected(KnownNode known, long nowMillis) {
        if (sent.isEmpty()) {
            return known;
        }
        NodeView node = known.node();
        for (SentProcess s : sent) {
            if (s.node.equals(node.name()) && !s.isIncludedIn(known, nowMillis)) {
                node = node.plus(s.process);
            }
        }
        return new KnownNode(node, known.ageMillis(), known.bytesPerSecond());
    }
}
