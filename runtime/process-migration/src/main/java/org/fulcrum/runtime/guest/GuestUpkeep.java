package org.fulcrum.runtime.guest;

import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread that manages the memory of all guests. It adapts their limits and their {@link KillOrder}, frees buffers
 * that large calls have left behind, and starts the checks of {@code MappingWatch}. The thread ends when there is no
 * guest.
 */
final class GuestUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuestUpkeep.class);
    private static final long INTERVAL_MILLIS = 500;

    /** Number of rounds after which the buffers of a guest shrink, and its kill order is checked in any case. */
    private static final int ROUNDS_PER_CLEANUP = 10;

    private final Collection<GuestBody> guests;
    private final MemoryPromises promises;
    private @Nullable Thread thread;
    private boolean closed;

    /**
     * The memory of the node in one round.
     *
     * @param totalBytes all memory
     * @param freeBytes memory that is neither used nor promised
     */
    record Memory(long totalBytes, long freeBytes) {
        static Memory read(MemoryPromises promises) {
            NodeMemory node = NodeMemory.now();
            return new Memory(node.totalBytes(), promises.unpromised(node::freeBytes));
        }
    }

    GuestUpkeep(Collection<GuestBody> guests, MemoryPromises promises) {
        this.guests = guests;
        this.promises = promises;
    }

    /** Starts the thread, unless it runs. Must follow each addition of a guest. */
    synchronized void start() {
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("guest upkeep").start(this::run);
        }
    }

    private void run() {
        for (long round = 1; continues(); round++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS));
            try {
                Memory memory = Memory.read(promises);
                for (GuestBody guest : guests) {
                    guest.keepUp(memory, round % ROUNDS_PER_CLEANUP == 0);
                }
            } catch (RuntimeException | Error e) {
                LOG.warn(LogEvent.INTERNAL_ERROR, "updating the memory limits of guests failed, trying again", e);
            }
        }
    }

    private synchronized boolean continues() {
        if (closed || guests.isEmpty()) {
            thread = null;
        }
        return thread != null;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
