package org.fulcrum.runtime.guest.pending;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The tids of a body's threads. Each thread has one tid on the home node and another in this node's PID namespace.
 * Thread-safe.
 */
public final class ThreadIds {
    private final Map<Integer, Integer> homeTidOf = new ConcurrentHashMap<>();

    /**
     * Adds a thread.
     *
     * @param homeTid tid of the thread on the home node
     * @param hostTid tid of the thread on this node
     */
    public void add(int homeTid, int hostTid) {
        homeTidOf.put(hostTid, homeTid);
    }

    /** Removes a thread by its tid on this node. Returns its tid on the home node, or 0 if the thread is unknown. */
    public int remove(int hostTid) {
        Integer homeTid = homeTidOf.remove(hostTid);
        return homeTid == null ? 0 : homeTid;
    }

    /** Returns the tid on the home node for a tid on this node, or 0 if the thread is unknown. */
    public int homeTidOf(int hostTid) {
        return homeTidOf.getOrDefault(hostTid, 0);
    }

    /** Returns the tid on this node for a tid on the home node, or 0 if the body has no such thread. */
    public int hostTidOf(int homeTid) {
        return homeTidOf.entrySet().stream()
                .filter(e -> e.getValue() == homeTid)
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** Calls an action for each thread, with its tid on the home node and its tid on this node. */
    void forEach(BiConsumer<Integer, Integer> action) {
        homeTidOf.forEach((hostTid, homeTid) -> action.accept(homeTid, hostTid));
    }
}
