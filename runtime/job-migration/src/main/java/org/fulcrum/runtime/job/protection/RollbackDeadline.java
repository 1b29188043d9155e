package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_BOOTTIME;
import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGEV_SIGNAL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Lets the kernel kill the agent of a rollback one timeout after the last check of the lease. A step that is delayed
 * for longer then never runs, even if the runtime is paused or the file server is unreachable.
 */
final class RollbackDeadline implements AutoCloseable {
    private static final int SIGEVENT_BYTES = 64;

    private final UserAgent agent;
    private final Duration timeout;
    private final Rollback.Observer observer;
    private final int timer;

    RollbackDeadline(UserAgent agent, Duration timeout, Rollback.Observer observer) {
        this.agent = agent;
        this.timeout = timeout;
        this.observer = observer;
        ByteBuffer event =
                struct(SIGEVENT_BYTES).putInt(Long.BYTES, SIGKILL).putInt(Long.BYTES + Integer.BYTES, SIGEV_SIGNAL);
        ByteBuffer number = ints(0);
        agent.require("creating a timer", Nr.TIMER_CREATE, CLOCK_BOOTTIME, event, number);
        timer = number.getInt(0);
    }

    /** Checks the lease. The new deadline counts from the start of that check. */
    void renew() throws IOException {
        suspend();
        ByteBuffer start = longs(0, 0);
        agent.require("reading the clock", Nr.CLOCK_GETTIME, CLOCK_BOOTTIME, start);
        observer.beforeStep();
        set(timeout.plusSeconds(start.getLong(0)).plusNanos(start.getLong(Long.BYTES)));
    }

    /**
     * Allows slow work that cannot harm the next attempt, such as a sync. No step may follow without {@link #renew}.
     */
    void suspend() {
        set(Duration.ZERO);
    }

    /** Returns when the deadline of the previous owner of the lease has passed, even by a slower clock. */
    void outlastPrevious() throws IOException {
        long endNanos = System.nanoTime() + timeout.toNanos() + timeout.toNanos() / 4;
        while (System.nanoTime() - endNanos < 0) {
            observer.beforeStep();
            LockSupport.parkNanos(Math.min(TimeUnit.SECONDS.toNanos(1), endNanos - System.nanoTime()));
        }
    }

    private void set(Duration sinceBoot) {
        agent.require(
                "setting a timer",
                Nr.TIMER_SETTIME,
                timer,
                TIMER_ABSTIME,
                longs(0, 0, sinceBoot.toSeconds(), sinceBoot.toNanosPart()),
                0);
    }

    @Override
    public void close() {
        agent.call(Nr.TIMER_DELETE, timer);
    }
}
