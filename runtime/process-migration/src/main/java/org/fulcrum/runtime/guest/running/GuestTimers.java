package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.ClockFlags.SIGEV_THREAD_ID;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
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
public final class GuestTimers implements CallHandler {
    private static final Logger LOG = LoggerFactory.getLogger(GuestTimers.class);

    /**
     * Poll interval for signals of these timers, in nanoseconds. A thread that waits for a result from the home node
     * gets its signal at most this much later.
     */
    private static final long CHECK_INTERVAL_NANOS = 20_000_000;

    private static final int SIGEVENT_BYTES = 20;

    private final BodyContext context;
    private final Notifications notifications;

    private final Body body;
    private final HostedBody residency;
    private final SignalDelivery signals;
    private final RemoteMemory memory = new RemoteMemory();
    private final Set<Integer> numbers = ConcurrentHashMap.newKeySet();
    private boolean checking;

    GuestTimers(BodyContext context, SignalDelivery signals, ProcessImage image) {
        this.context = context;
        notifications = context.notifications();

        body = context.body();
        residency = context.residency();
        this.signals = signals;
        image.timers().forEach(t -> numbers.add(t.id()));
    }

    @Override
    public boolean onCall(BodyCall call) {
        int number = (int) call.arguments()[0];
        if (call.nr() != Nr.TIMER_CREATE && call.nr() != Nr.TIMER_DELETE && numbers.contains(number)) {
            notifications.continueCall(call.notification());
            return true;
        }
        // The overruns of a timer at home belong to its last signal, which was delivered on this node.
        if (call.nr() == Nr.TIMER_GETOVERRUN && body.signals().overruns().hasReceived(number)) {
            context.answerOnTracer(
                    call.hostTid(),
                    call.notification(),
                    () -> notifications.answer(
                            call.notification(), body.signals().overruns().lastOverrun(number)));
            return true;
        }
        return false;
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) throws IOException {
        if (result.writeOutput() != 0) {
            return false;
        }
        if (call.nr() == Nr.TIMER_CREATE && signalsOneThread(call.arguments()[1])) {
            create(call);
            return true;
        }
        if (call.nr() == Nr.TIMER_DELETE && numbers.remove((int) call.arguments()[0])) {
            notifications.continueCall(call.notification());
            return true;
        }
        return false;
    }

    private boolean signalsOneThread(long eventAddress) {
        return eventAddress != 0 && read(eventAddress, SIGEVENT_BYTES).getInt(12) == SIGEV_THREAD_ID;
    }

    /** Creates a timer on this node after the home node has created the same timer, and answers the call. */
    private void create(PendingCall call) {
        ByteBuffer event = read(call.arguments()[1], SIGEVENT_BYTES);
        int number = read(call.arguments()[2], Integer.BYTES).getInt();
        ThreadTimer timer = new ThreadTimer(
                number, (int) call.arguments()[0], event.getInt(8), event.getLong(0), event.getInt(16), 0, 0);
        body.tracer().post(() -> {
            try {
                body.createTimer(timer);
                numbers.add(number);
                startChecking();
                notifications.answer(call.notification(), 0);
            } catch (KernelException e) {
                LOG.warn(
                        LogEvent.GUEST_DISTURBED,
                        "cannot create a timer for guest {}, its call fails: {}",
                        context.key(),
                        e.getMessage());
                notifications.answer(call.notification(), -e.errno());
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
            Thread.ofPlatform().daemon().name("timers " + context.key()).start(this::checkRepeatedly);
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
