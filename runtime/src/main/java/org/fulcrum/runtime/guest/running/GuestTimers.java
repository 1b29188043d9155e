package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.ClockFlags.SIGEV_THREAD_ID;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * POSIX timers of a body that signal one of its threads. The home node creates and deletes them as well, because it
 * assigns their numbers, but they run on this node. All other POSIX timers run on the home node. Thread-safe.
 */
public final class GuestTimers {
    private static final Logger LOG = LoggerFactory.getLogger(GuestTimers.class);

    /**
     * Poll interval for signals of these timers, in nanoseconds. A thread that waits for a result from the home node
     * gets its signal at most this much later.
     */
    private static final long CHECK_INTERVAL_NANOS = 20_000_000;

    private static final int SIGEVENT_BYTES = 20;

    private final ProcessKey key;
    private final Body body;
    private final HostedBody residency;
    private final SignalDelivery signals;
    private final RemoteMemory memory = new RemoteMemory();
    private final Set<Integer> numbers = ConcurrentHashMap.newKeySet();
    private boolean checking;

    GuestTimers(BodyContext context, SignalDelivery signals, ProcessImage image) {
        key = context.key();
        body = context.body();
        residency = context.residency();
        this.signals = signals;
        image.timers().forEach(t -> numbers.add(t.id()));
    }

    /** Returns whether a call sets or reads a timer that runs on this node. */
    boolean usesTimerHere(int nr, long[] arguments) {
        return (nr == Nr.TIMER_SETTIME || nr == Nr.TIMER_GETTIME || nr == Nr.TIMER_GETOVERRUN)
                && numbers.contains((int) arguments[0]);
    }

    /**
     * Forgets a timer that the home node has deleted. Returns whether the timer runs on this node and must be deleted
     * here too.
     */
    boolean remove(int number) {
        return numbers.remove(number);
    }

    /** Returns whether a call has created a timer that signals one thread. */
    boolean isCreatedBy(PendingCall call) {
        return call.nr() == Nr.TIMER_CREATE
                && call.arguments()[1] != 0
                && read(call.arguments()[1], SIGEVENT_BYTES).getInt(12) == SIGEV_THREAD_ID;
    }

    /**
     * Creates a timer on this node after the home node has created the same timer.
     *
     * @param answer receives the result of the call: 0 or a negative errno
     */
    void make(PendingCall call, LongConsumer answer) {
        ByteBuffer event = read(call.arguments()[1], SIGEVENT_BYTES);
        int number = read(call.arguments()[2], Integer.BYTES).getInt();
        ThreadTimer timer = new ThreadTimer(
                number, (int) call.arguments()[0], event.getInt(8), event.getLong(0), event.getInt(16), 0, 0);
        body.tracer().post(() -> {
            try {
                body.createTimer(timer);
                numbers.add(number);
                startChecking();
                answer.accept(0);
            } catch (KernelException e) {
                LOG.warn(
                        LogEvent.GUEST_DISTURBED,
                        "cannot create a timer for guest {}, its call fails: {}",
                        key,
                        e.getMessage());
                answer.accept(-e.errno());
            }
        });
    }

    private ByteBuffer read(long address, int bytes) {
        return ByteBuffer.wrap(memory.read(body.localPid(), address, bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Starts a thread that checks for signals of these timers until no timer is left. The check is necessary because a
     * thread that waits for the home node does not wake up for a signal by itself.
     */
    public synchronized void startChecking() {
        if (!checking && !numbers.isEmpty()) {
            checking = true;
            Thread.ofPlatform().daemon().name("timers " + key).start(this::checkRepeatedly);
        }
    }

    private void checkRepeatedly() {
        while (keepChecking()) {
            LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
            signals.cancelSignalledCalls();
        }
    }

    private synchronized boolean keepChecking() {
        checking = !numbers.isEmpty() && residency.isComplete();
        return checking;
    }
}
