package org.fulcrum.runtime.security;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Actions that run when a node is forbidden, such as cutting its connections. Thread-safe. */
public final class PeerWatches {
    /** A registered action. Closing the watch removes the action. */
    public final class Watch implements AutoCloseable {
        private final Identity peer;
        private final Runnable action;

        private Watch(Identity peer, Runnable action) {
            this.peer = peer;
            this.action = action;
        }

        private void check() {
            if (isForbidden.test(peer) && watches.remove(this)) {
                action.run();
            }
        }

        @Override
        public void close() {
            watches.remove(this);
        }
    }

    private final Predicate<Identity> isForbidden;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

    PeerWatches(Predicate<Identity> isForbidden) {
        this.isForbidden = isForbidden;
    }

    /** Runs an action once when a peer is forbidden, or at once if it already is. The action must not block. */
    public Watch add(Identity peer, Runnable action) {
        Watch watch = new Watch(peer, action);
        watches.add(watch);
        watch.check();
        return watch;
    }

    /** Runs the actions of all peers that are forbidden now. */
    public void checkAll() {
        watches.forEach(Watch::check);
    }
}
