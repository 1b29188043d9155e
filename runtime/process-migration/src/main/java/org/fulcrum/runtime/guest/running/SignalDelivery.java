package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers to the body the signals that arrive on the home node, each with its own siginfo. Cancels the pending call of
 * the thread that will take the signal. Without this, the thread would wait for the home node and not wake up for the
 * signal.
 */
public final class SignalDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(SignalDelivery.class);

    /**
     * Time after a signal during which new calls are checked, in nanoseconds. Such a call may have begun too late to be
     * found when the signal arrived.
     */
    private static final long NEW_CALL_CHECK_NANOS = 50_000_000;

    private static final String SIGNALFD_REASON = "a signal for a signalfd of the process";

    private final BodyContext context;
    private final HomeLink home;
    private final HostedBody residency;
    private final Body body;
    private final BodyTracing tracing;
    private final PendingCalls pendingCalls;
    private final Notifications notifications;
    private final AtomicInteger undelivered = new AtomicInteger();

    /** Numbers of the signals from home that are not in the queue of the body yet. */
    private final Queue<Integer> arriving = new ConcurrentLinkedQueue<>();

    private long lastNumber;
    private volatile long signalfdSignals;
    private volatile long lastSignalNanos = System.nanoTime() - NEW_CALL_CHECK_NANOS;

    SignalDelivery(BodyContext context, BodyTracing tracing) {
        this.context = context;
        home = context.home();
        residency = context.residency();
        body = context.body();
        this.tracing = tracing;
        pendingCalls = context.pendingCalls();
        notifications = context.notifications();
    }

    /**
     * Delivers a signal that arrived on the home node. Ignores a signal that was delivered before, because a restarted
     * home node repeats signals that were not confirmed.
     *
     * @param number number of the signal, which increases with each signal
     * @param info siginfo of the signal
     */
    public void receive(long number, byte[] info) {
        arriving.add(SignalInfo.signal(info));
        undelivered.incrementAndGet();
        body.tracer().post(() -> {
            try {
                if (number > lastNumber) {
                    lastNumber = number;
                    deliver(info);
                }
            } finally {
                arriving.remove();
                undelivered.decrementAndGet();
                home.trySend(Frames.SIGNAL_QUEUED, number, new byte[0]);
            }
        });
    }

    /**
     * Answers a thread's call after all signals that have arrived are in the body's queue. This includes signals that
     * were held back for the thread.
     */
    void answerAfterSignals(PendingCall call, long result) {
        deliverHeldSignals(call.hostTid());
        if (undelivered.get() > 0) {
            body.tracer().post(() -> notifications.answer(call.notification(), result));
        } else {
            notifications.answer(call.notification(), result);
        }
    }

    /** Accepts signals from the number 1 again, because a new deputy counts them. */
    public void restartNumbers() {
        body.tracer().post(() -> lastNumber = 0);
    }

    private void deliver(byte[] info) {
        int signal = SignalInfo.signal(info);
        long bit = Signals.bit(signal);
        boolean endsStop = signal == SIGCONT && body.signals().cancelStop();
        List<Integer> receivers = possibleReceivers(bit);
        boolean ignored = (Signals.ignoredBy(body.localPid()) & bit) != 0;
        if (ignored && !endsStop && !receivers.isEmpty()) {
            return; // the kernel would also have discarded the signal
        }
        lastSignalNanos = System.nanoTime();
        try {
            body.signals().queue(info);
        } catch (KernelException e) {
            LOG.warn(
                    LogEvent.GUEST_DISTURBED, "signal {} lost for guest {}: {}", signal, context.key(), e.getMessage());
            return;
        }
        if (receivers.isEmpty() && (signalfdSignals & bit) != 0) {
            home.requests().request(SIGNALFD_REASON);
        }
        // While the body is being stopped, all calls are cancelled anyway. The signal travels in the body's queue.
        if (!residency.isFrozen()) {
            receivers.forEach(this::interruptCall);
            // A thread may have begun a wait with its own mask after the search for receivers, but before the signal
            // was pending.
            pendingCalls.all().stream()
                    .filter(call -> !receivers.contains(call.hostTid()) && admitsPendingSignal(call))
                    .forEach(call -> interruptCall(call.hostTid()));
        }
    }

    /**
     * Handles a report of the home node about signals that signalfds of the program read. These signals stay pending on
     * the home node, where mirrors read them. If a thread of the body can take a pending signal itself, the answer to
     * the home node names this signal.
     *
     * @param signals all signals that signalfds read
     * @param waiting the signals among them that are pending on the home node now
     */
    public void handleSignalfdReport(long signals, long waiting) {
        signalfdSignals = signals;
        if (signals != 0) {
            body.tracer().post(() -> checkSignalfdSignals(signals, waiting));
        }
    }

    private void checkSignalfdSignals(long signals, long waiting) {
        long wanted = wantedSignals(waiting);
        if (wanted != 0 && !residency.isFrozen()) {
            home.trySend(Frames.SIGNALS_WANTED, 0, Wire.writer().putLong(wanted).payload());
        }
        long pendingHere = ProcFs.statusMask(body.localPid(), "ShdPnd") & signals;
        if (tracing.isRunning() && (pendingHere & ~wantedSignals(pendingHere)) != 0) {
            // The signal arrived before the signalfd existed, or before this report.
            home.requests().request(SIGNALFD_REASON);
        }
    }

    /** Returns those of the given signals that a thread can take now. */
    private long wantedSignals(long signals) {
        long wanted = 0;
        for (long remaining = signals; remaining != 0; remaining &= remaining - 1) {
            long bit = Long.lowestOneBit(remaining);
            wanted |= possibleReceivers(bit).isEmpty() ? 0 : bit;
        }
        return wanted;
    }

    /**
     * Returns whether a call sends a signal that must stay pending on the home node, where a signalfd reads it. With
     * this call, the process sends the signal to itself or to one of its threads.
     */
    boolean staysHome(int nr, long[] arguments) {
        long bit = signalfdSignals & Signals.bitSentBy(nr, arguments);
        return bit != 0 && possibleReceivers(bit).isEmpty();
    }

    /**
     * Executes a call with which a thread sends a signal to its own process or to a thread of this process. The
     * courier, an extra thread of the body that runs no program code, makes the call instead. When the courier's call
     * returns, the signal is pending. Only then is it certain whose call must be cancelled.
     */
    void sendByCourier(long notification, int hostTid, int nr, long[] arguments) {
        context.answerOnTracer(hostTid, notification, () -> {
            long result;
            try {
                result = body.callByCourier(nr, arguments);
            } catch (TraceeEnded killed) {
                return; // the signal has ended the process
            }
            lastSignalNanos = System.nanoTime();
            for (PendingCall call : pendingCalls.all()) {
                cancelIfSignalled(call.hostTid());
            }
            notifications.answer(notification, result);
        });
    }

    /** Cancels the calls of all threads that have a pending signal which they do not block. */
    public void cancelSignalledCalls() {
        for (PendingCall call : pendingCalls.all()) {
            if (!residency.isFrozen()
                    && (ProcFs.pendingSignalMask(call.hostTid()) & ~blockedSignals(call.hostTid())) != 0) {
                body.tracer().post(() -> cancelIfSignalled(call.hostTid()));
            }
        }
    }

    private void cancelIfSignalled(int hostTid) {
        if ((ProcFs.pendingSignalMask(hostTid) & ~blockedSignals(hostTid)) != 0) {
            interruptCall(hostTid);
        }
    }

    /**
     * Returns the threads that may take a signal. If the first thread of the process may take it, returns only this
     * thread, because the kernel also prefers it.
     */
    private List<Integer> possibleReceivers(long bit) {
        List<Integer> receivers = new ArrayList<>();
        int leader = body.localPid();
        if ((blockedSignals(leader) & bit) == 0) {
            return List.of(leader);
        }
        // The courier, an extra thread of the body, blocks all signals, so it is never added.
        for (int hostTid : ProcFs.threads(leader)) {
            if ((blockedSignals(hostTid) & bit) == 0) {
                receivers.add(hostTid);
            }
        }
        return receivers;
    }

    /**
     * Returns the signals that a thread blocks now. If the thread waits in a call with its own mask, this mask applies.
     */
    private long blockedSignals(int hostTid) {
        PendingCall call = pendingCalls.ofThread(hostTid);
        Long mask = call == null ? null : call.mask();
        return mask == null ? ProcFs.statusMask(hostTid, "SigBlk") : mask;
    }

    private void interruptCall(int hostTid) {
        PendingCall call = pendingCalls.ofThread(hostTid);
        if (call != null) {
            tracing.interrupt(hostTid);
            home.cancelCall(call.homeTid());
        }
    }

    /**
     * Delivers the signals that were held back until the {@link NotificationLoop} had received the thread's system
     * call. The signals may cancel this call.
     */
    void deliverHeldSignals(int hostTid) {
        if (tracing.hasHeldSignals(hostTid)) {
            undelivered.incrementAndGet();
            body.tracer().post(() -> {
                try {
                    tracing.deliverHeldSignals(hostTid);
                } catch (KernelException e) {
                    LOG.warn(LogEvent.GUEST_DISTURBED, "signal lost for guest {}: {}", context.key(), e.getMessage());
                } finally {
                    undelivered.decrementAndGet();
                }
                cancelIfSignalled(hostTid);
            });
        }
    }

    /**
     * Cancels a call that was just sent to the home node, if a signal or a stop command arrived at the same moment.
     *
     * @param hostTid tid of the calling thread on this node
     */
    void cancelIfInterrupted(int hostTid) {
        checkNewCall(hostTid);
        if (residency.isFrozen()) {
            PendingCall call = pendingCalls.ofThread(hostTid);
            if (call != null) {
                home.cancelCall(call.homeTid());
            }
        }
    }

    /** Cancels the call that a thread has just begun, if a signal is pending for the thread. */
    private void checkNewCall(int hostTid) {
        if (System.nanoTime() - lastSignalNanos < NEW_CALL_CHECK_NANOS
                || admitsPendingSignal(pendingCalls.ofThread(hostTid))) {
            body.tracer().post(() -> cancelIfSignalled(hostTid));
        }
    }

    /**
     * Returns whether a signal is pending that only the call's own mask admits. The signal may have arrived long before
     * the call.
     */
    private static boolean admitsPendingSignal(@Nullable PendingCall call) {
        Long mask = call == null ? null : call.mask();
        return call != null && mask != null && (ProcFs.pendingSignalMask(call.hostTid()) & ~mask) != 0;
    }

    /**
     * Handles a call for which the home node found nothing ready before the timeout. If the mask of the call admits a
     * signal that has arrived, this signal still interrupts the call. Its cancellation may have been slower than the
     * timeout.
     *
     * @return whether the call is interrupted and must be answered with a restart code, such as ERESTARTNOHAND
     */
    boolean interruptAtTimeout(PendingCall call) {
        Long mask = call.mask();
        boolean admitsArriving =
                mask != null && arriving.stream().anyMatch(signal -> (Signals.bit(signal) & ~mask) != 0);
        if (!admitsArriving && !admitsPendingSignal(call)) {
            return false;
        }
        body.tracer().post(() -> tracing.interrupt(call.hostTid()));
        return true;
    }
}
