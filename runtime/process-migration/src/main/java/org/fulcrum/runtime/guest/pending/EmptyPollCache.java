package org.fulcrum.runtime.guest.pending;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Remembers polls with a timeout of 0 for which the home node found nothing ready. Repeated polls are answered on this
 * node until the home node reports a change. An idle rank of an Open MPI job makes 100,000 such polls per second.
 * Thread-safe.
 */
public final class EmptyPollCache {
    private static final int MAX_POLLS = 64;
    private static final int MAX_ARRAY_BYTES = 2048;
    private static final int POLL_BYTES = 8;

    private final NativeMemory pollArray = new NativeMemory(MAX_ARRAY_BYTES);
    private final RemoteMemory memory = new RemoteMemory();
    private final int bodyPid;
    private final PollThrottle throttle;
    private final Set<ByteBuffer> polls = new HashSet<>();

    /**
     * Creates an empty cache.
     *
     * @param bodyPid pid of the body on this node
     * @param throttle pauses the polling threads
     */
    public EmptyPollCache(int bodyPid, PollThrottle throttle) {
        this.bodyPid = bodyPid;
        this.throttle = throttle;
    }

    /** Returns the throttle that pauses the body's threads when they poll continuously. */
    public PollThrottle throttle() {
        return throttle;
    }

    /** Returns whether a call is a cached poll. The result of a cached poll is 0, and no memory is written. */
    public synchronized boolean contains(int nr, long[] arguments) {
        if (polls.isEmpty()) {
            return false;
        }
        return switch (nr) {
            case Nr.POLL -> (int) arguments[2] == 0 && containsArray(arguments[0], arguments[1]);
            case Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT ->
                (int) arguments[3] == 0
                        && (int) arguments[2] > 0
                        && (nr == Nr.EPOLL_WAIT || arguments[4] == 0)
                        && polls.contains(epollKey(arguments));
            default -> false;
        };
    }

    /**
     * Returns whether the array of struct pollfd is cached. Cached arrays contain no reported events, so only an array
     * without events matches.
     */
    private boolean containsArray(long address, long count) {
        long bytes = POLL_BYTES * (count & 0xffff_ffffL);
        return bytes <= MAX_ARRAY_BYTES
                && memory.readTo(bodyPid, address, pollArray.address(), bytes) == 0
                && polls.contains(ByteBuffer.wrap(pollArray.get(0, (int) bytes)));
    }

    /**
     * Caches a poll for which the home node found nothing ready. The home node will report when this changes.
     *
     * @param answer for poll(2), the array that the home node returned
     */
    public synchronized void add(PendingCall call, byte[] answer) {
        if (polls.size() >= MAX_POLLS) {
            polls.clear();
        }
        if (call.nr() != Nr.POLL) {
            polls.add(epollKey(call.arguments()));
        } else if (answer.length <= MAX_ARRAY_BYTES) {
            polls.add(ByteBuffer.wrap(answer));
        }
    }

    /** Clears the cache and ends the pause of a polling thread, because a descriptor may be ready now. */
    public synchronized void clear() {
        polls.clear();
        throttle.wake();
    }

    private static ByteBuffer epollKey(long[] arguments) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) arguments[0]);
    }
}
