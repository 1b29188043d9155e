package org.fulcrum.runtime.guest.pending;

import org.fulcrum.runtime.linux.sys.Epoll;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a thread that polls continuously and finds nothing ready. Such a thread and the thread that answers it wake
 * each other 100,000 times per second. Two such pairs can keep all other work off two processors for seconds (seen with
 * kernel 6.18). This includes the work for which the program waits.
 *
 * <p>A thread that does other work between its polls is not paused. Only one thread may use an instance, but any thread
 * may call {@link #wake}.
 */
public final class PollThrottle implements AutoCloseable {
    /** Number of polls without a result before the first pause. They take about 2 ms. */
    static final int POLLS_BEFORE_FIRST_PAUSE = 512;

    /** Number of polls between two pauses. */
    static final int POLLS_PER_PAUSE = 64;

    /**
     * Maximum duration of a pause, in milliseconds. A call of another thread or a report from the home node ends the
     * pause earlier.
     */
    static final int MAX_PAUSE_MILLIS = 1;

    /**
     * Maximum time between two polls that count as continuous, in nanoseconds. If more time passes, the thread has done
     * other work.
     */
    static final long MAX_GAP_NANOS = 50_000;

    private final int calls;

    /** Created at the first pause, because most programs never need its descriptors. */
    private volatile @Nullable Epoll epoll;

    private int emptyPollCount;
    private long lastAnswerNanos;

    /**
     * Creates the throttle of one body.
     *
     * @param calls descriptor on which the body's calls arrive
     */
    public PollThrottle(int calls) {
        this.calls = calls;
    }

    /** Counts a poll without a result. Returns whether a pause is due. */
    public boolean isPauseDue(long nowNanos) {
        emptyPollCount = nowNanos - lastAnswerNanos < MAX_GAP_NANOS ? emptyPollCount + 1 : emptyPollCount / 2;
        return emptyPollCount >= POLLS_BEFORE_FIRST_PAUSE && emptyPollCount % POLLS_PER_PAUSE == 0;
    }

    /** Notes the time when a poll was answered. */
    public void noteAnswer(long nowNanos) {
        lastAnswerNanos = nowNanos;
    }

    /** Pauses for at most {@value #MAX_PAUSE_MILLIS} ms. */
    public void pause() {
        Epoll waiting = epoll;
        if (waiting == null) {
            waiting = new Epoll();
            waiting.add(calls);
            epoll = waiting;
        }
        int ready = waiting.await(MAX_PAUSE_MILLIS);
        for (int i = 0; i < ready; i++) {
            waiting.isWakeUp(waiting.readyDescriptor(i));
        }
    }

    /** Resets the number of polls, because the thread has made another call. */
    public void reset() {
        emptyPollCount = 0;
    }

    /** Ends a pause, because a descriptor may be ready now. */
    void wake() {
        Epoll waiting = epoll;
        if (waiting != null) {
            waiting.wake();
        }
    }

    @Override
    public void close() {
        Epoll waiting = epoll;
        if (waiting != null) {
            waiting.close();
        }
    }
}
