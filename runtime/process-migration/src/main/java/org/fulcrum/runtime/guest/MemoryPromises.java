package org.fulcrum.runtime.guest;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The memory of this node that is promised to arriving programs. A promise counts until its move ends, less the memory
 * that the program has already taken. Thread-safe.
 */
public final class MemoryPromises {
    private final LongSupplier clockNanos;
    private final IntToLongFunction residentBytes;
    private final Set<Promise> promises = ConcurrentHashMap.newKeySet();

    /** Creates an empty set. {@code residentBytes} returns the memory of the process with a given pid. */
    MemoryPromises(LongSupplier clockNanos, IntToLongFunction residentBytes) {
        this.clockNanos = clockNanos;
        this.residentBytes = residentBytes;
    }

    /** The promise to one program. Closing the promise ends it. */
    public final class Promise implements AutoCloseable {
        private volatile long bytes;
        private volatile OptionalLong expiresNanos;
        private volatile List<Integer> pids = List.of();

        private Promise(long bytes, OptionalLong expiresNanos) {
            this.bytes = bytes;
            this.expiresNanos = expiresNanos;
            promises.add(this);
        }

        /** Makes the promise last until it is closed, because its move has begun. */
        void confirm() {
            expiresNanos = OptionalLong.empty();
            promises.add(this);
        }

        /** Names the process that receives the memory. */
        public void takenBy(int receiver) {
            takenBy(List.of(receiver));
        }

        /** Names the processes that receive the memory. */
        public void takenBy(List<Integer> receivers) {
            pids = receivers;
        }

        /** Raises the promise to {@code needed} bytes, if the memory that is not promised yet suffices. */
        public boolean raise(long needed, LongSupplier availableBytes) {
            synchronized (MemoryPromises.this) {
                if (needed > bytes && needed - bytes > unpromised(availableBytes)) {
                    return false;
                }
                bytes = Math.max(bytes, needed);
                return true;
            }
        }

        private long outstandingBytes() {
            return Math.max(
                    0,
                    bytes - pids.stream().mapToLong(residentBytes::applyAsLong).sum());
        }

        private boolean hasExpired() {
            return expiresNanos.stream().anyMatch(nanos -> clockNanos.getAsLong() - nanos > 0);
        }

        @Override
        public void close() {
            promises.remove(this);
        }
    }

    /** Promises memory until the promise is closed. */
    public Promise promise(long bytes) {
        return new Promise(bytes, OptionalLong.empty());
    }

    /** Promises memory to a move that must begin within {@code lifeMillis} milliseconds. */
    Promise offer(long bytes, long lifeMillis) {
        return new Promise(bytes, OptionalLong.of(clockNanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(lifeMillis)));
    }

    /** Returns the available memory that is not promised, in bytes. The result may be negative. */
    public long unpromised(LongSupplier availableBytes) {
        // The promises are read first. Memory that is taken between the two readings then counts twice, not never.
        long promised = current().mapToLong(Promise::outstandingBytes).sum();
        return availableBytes.getAsLong() - promised;
    }

    /** Returns the number of moves that were admitted and have not begun. */
    int offerCount() {
        return (int)
                current().filter(promise -> promise.expiresNanos.isPresent()).count();
    }

    private Stream<Promise> current() {
        promises.removeIf(Promise::hasExpired);
        return promises.stream();
    }
}
