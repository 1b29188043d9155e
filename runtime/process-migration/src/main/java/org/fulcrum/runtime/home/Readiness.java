package org.fulcrum.runtime.home;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Watches descriptors on which a poll with a timeout of 0 found nothing ready. The host then answers the same poll
 * itself until its answer may be <em>outdated</em>. This is the case when a watched descriptor becomes ready, or when a
 * descriptor number gets another meaning.
 *
 * <p>The host receives this information before any later result or signal. Otherwise, a program could learn of an event
 * from a result or signal, while its polls still find nothing. Not thread-safe.
 */
final class Readiness implements AutoCloseable {
    /** Maximum number of watched descriptors. Polls with further descriptors are always sent to the home node. */
    static final int MAX_WATCHED = 256;

    private static final int CLOEXEC = 0x80000;
    private static final int ADD = 1;
    private static final int REMOVE = 2;
    private static final int MODIFY = 3;
    private static final int ONCE = 1 << 30;

    private final int epoll;
    private final NativeMemory event = new NativeMemory(16);
    private final Map<Integer, Integer> watched = new HashMap<>();
    private final Set<Long> changesInProgress = new HashSet<>();
    private boolean outdated;

    /** Creates an instance that watches no descriptors. */
    Readiness() {
        epoll = (int) Kernel.check(Kernel.call(Nr.EPOLL_CREATE1, CLOEXEC), "epoll_create1");
    }

    /** Returns a descriptor that is readable when a watched descriptor is ready. */
    int fd() {
        return epoll;
    }

    /**
     * Watches another descriptor.
     *
     * @param fd this runtime's copy of the descriptor
     * @param events events that make the descriptor ready, as in poll(2)
     * @return false if the descriptor cannot be watched, or cannot be watched now
     */
    boolean watch(int fd, int events) {
        int wanted = events & 0xffff | watched.getOrDefault(fd, 0);
        boolean known = watched.containsKey(fd);
        if (!changesInProgress.isEmpty() || !known && watched.size() >= MAX_WATCHED) {
            return false;
        }
        event.putInt(0, wanted | ONCE);
        event.putLong(4, fd);
        if (Kernel.failed(Kernel.call(Nr.EPOLL_CTL, epoll, known ? MODIFY : ADD, fd, event.address()))) {
            return false; // a regular file is always ready and cannot be watched
        }
        watched.put(fd, wanted);
        return true;
    }

    /**
     * Notes the start of a call that changes the meaning of descriptor numbers. Earlier poll results become invalid.
     * Until the call ends, no descriptor is watched.
     */
    void beginChange(long sequence) {
        changesInProgress.add(sequence);
        outdated |= !watched.isEmpty();
        unwatchAll();
    }

    /** Notes the end of a call that changes the meaning of descriptor numbers. */
    void endChange(long sequence) {
        changesInProgress.remove(sequence);
    }

    /** Returns whether no call that changes the meaning of descriptor numbers is in progress. */
    boolean noChangeInProgress() {
        return changesInProgress.isEmpty();
    }

    /**
     * Returns whether answers of the host may have become outdated since the last call of this method. In this case, no
     * descriptor is watched any more.
     */
    boolean takeOutdated() {
        if (!outdated && !watched.isEmpty() && Kernel.call(Nr.EPOLL_WAIT, epoll, event.address(), 1, 0) > 0) {
            outdated = true;
            unwatchAll();
        }
        boolean wasOutdated = outdated;
        outdated = false;
        return wasOutdated;
    }

    /** Stops watching all descriptors. */
    void unwatchAll() {
        watched.keySet().forEach(fd -> Kernel.call(Nr.EPOLL_CTL, epoll, REMOVE, fd, event.address()));
        watched.clear();
    }

    @Override
    public void close() {
        Descriptors.close(epoll);
    }
}
