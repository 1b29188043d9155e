package org.fulcrum.runtime.guest.pending;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.body.Notifications;
import org.jspecify.annotations.Nullable;

/**
 * Calls of a body's threads that wait for an answer. A restart code, such as ERESTARTSYS, tells the kernel to repeat or
 * end an interrupted call. This class ensures that a restart code reaches a thread only after PTRACE_INTERRUPT has
 * interrupted the thread. Otherwise the program would see the code as an unknown error. Thread-safe.
 */
public final class PendingCalls {
    private final Notifications notifications;
    private final Map<Long, PendingCall> bySequence = new HashMap<>();
    private final Map<Integer, Long> sequenceOf = new HashMap<>();
    private final Map<Integer, Long> heldNotifications = new HashMap<>();
    private final Set<Integer> interrupted = new HashSet<>();
    private final Map<Integer, DeferredAnswer> deferredAnswers = new HashMap<>();
    private final Set<Integer> threadsWithBegunCall = new HashSet<>();
    private final Set<Integer> interruptedTransfers = new HashSet<>();
    private final Map<Integer, Long> startNanos = new HashMap<>();
    private final Map<Integer, Long> socketTimeouts = new HashMap<>();

    private static final int EPOCH_SHIFT = 40;
    private long sequence;

    private record DeferredAnswer(long notification, long code) {}

    /**
     * Creates an empty set of calls for one body.
     *
     * @param epoch epoch of the body; because of the epoch, different bodies of one process never use the same sequence
     *     numbers
     */
    public PendingCalls(Notifications notifications, long epoch) {
        this.notifications = notifications;
        sequence = epoch << EPOCH_SHIFT;
    }

    /** Registers a call that is sent to the home node. Returns the sequence number of the call. */
    public synchronized long register(PendingCall call) {
        sequence++;
        threadsWithBegunCall.remove(call.hostTid());
        startNanos.remove(call.hostTid());
        socketTimeouts.remove(call.hostTid());
        bySequence.put(sequence, call);
        sequenceOf.put(call.hostTid(), sequence);
        return sequence;
    }

    /** Removes a call whose result has arrived. Returns null if no thread waits for this result. */
    public synchronized @Nullable PendingCall remove(long sequence) {
        PendingCall call = bySequence.remove(sequence);
        if (call != null) {
            sequenceOf.remove(call.hostTid(), sequence);
        }
        return call;
    }

    /** Returns whether the result of a call has not arrived yet. */
    public synchronized boolean isPending(long sequence) {
        return bySequence.containsKey(sequence);
    }

    /**
     * Returns the call for whose result a thread waits, or null.
     *
     * @param hostTid tid of the thread on this node
     */
    public synchronized @Nullable PendingCall ofThread(int hostTid) {
        Long sequence = sequenceOf.get(hostTid);
        return sequence == null ? null : bySequence.get(sequence);
    }

    /** Returns all calls that the home node is executing, in the order of their sequence numbers. */
    public synchronized Map<Long, PendingCall> bySequence() {
        return new TreeMap<>(bySequence);
    }

    /** Returns all calls that the home node is executing. */
    public synchronized Collection<PendingCall> all() {
        return List.copyOf(bySequence.values());
    }

    /** Keeps a thread waiting until the body is stopped. The thread's call can only be made on the home node. */
    public synchronized void holdUntilStop(int hostTid, long notification) {
        heldNotifications.put(hostTid, notification);
    }

    /** Answers the calls of all threads that {@link #holdUntilStop} keeps waiting, with a restart code. */
    public synchronized void releaseHeld(long code) {
        heldNotifications.forEach((hostTid, notification) -> answerRestart(hostTid, notification, code));
        heldNotifications.clear();
    }

    /**
     * Answers a call with a restart code, immediately or as soon as the thread has been interrupted. If a move
     * interrupted a transfer, the number of bytes transferred so far is sent in the same way. The program must not see
     * this number.
     *
     * @param code negative restart code, or the number of transferred bytes
     */
    public synchronized void answerRestart(int hostTid, long notification, long code) {
        if (interrupted.contains(hostTid)) {
            sendRestart(hostTid, notification, code);
        } else {
            deferredAnswers.put(hostTid, new DeferredAnswer(notification, code));
        }
    }

    /** Answers a call that is not executed because the body is being stopped. The thread repeats the call later. */
    public synchronized void postpone(int hostTid, long notification, int nr, long[] arguments) {
        answerRestart(hostTid, notification, -UntakenCalls.restartCode(nr, arguments, hadBegun(hostTid)));
    }

    /** Notes that a thread has been interrupted. Sends the answer that was waiting for the interrupt. */
    public synchronized void interrupted(int hostTid) {
        interrupted.add(hostTid);
        DeferredAnswer answer = deferredAnswers.remove(hostTid);
        if (answer != null) {
            sendRestart(hostTid, answer.notification(), answer.code());
        }
    }

    private void sendRestart(int hostTid, long notification, long code) {
        if (code > 0) {
            interruptedTransfers.add(hostTid);
        } else {
            noteIfBegun(hostTid, code);
        }
        notifications.answer(notification, code);
    }

    /**
     * Notes whether a call that ends with a restart code had begun. ERESTARTSYS and ERESTARTNOHAND mean that the call
     * had begun. Calls that had not begun get ERESTARTNOINTR.
     */
    synchronized void noteIfBegun(int hostTid, long code) {
        if (code == -Errno.ERESTARTSYS || code == -Errno.ERESTARTNOHAND) {
            threadsWithBegunCall.add(hostTid);
        } else {
            threadsWithBegunCall.remove(hostTid);
        }
    }

    /**
     * Notes when an interrupted call began. The time that the call has waited then counts when the call is repeated.
     *
     * @param timeoutNanos timeout of the socket that limits the call, in nanoseconds; 0 if there is none
     */
    public synchronized void noteStart(PendingCall call, long timeoutNanos) {
        startNanos.put(call.hostTid(), call.sentNanos());
        if (timeoutNanos > 0) {
            socketTimeouts.put(call.hostTid(), timeoutNanos);
        }
    }

    /**
     * Returns the socket timeouts of interrupted calls that have not been repeated, in nanoseconds. The keys are the
     * threads' tids on this node.
     */
    public synchronized Map<Integer, Long> socketTimeouts() {
        return Map.copyOf(socketTimeouts);
    }

    /**
     * Returns the start times ({@link System#nanoTime}) of interrupted calls that have not been repeated. The keys are
     * the threads' tids on this node.
     */
    public synchronized Map<Integer, Long> startNanos() {
        return Map.copyOf(startNanos);
    }

    /** Returns the threads whose transfers were interrupted since the last call of this method. */
    public synchronized Set<Integer> takeInterruptedTransfers() {
        Set<Integer> taken = Set.copyOf(interruptedTransfers);
        interruptedTransfers.clear();
        return taken;
    }

    /** Returns whether the call that a thread repeats had begun before. */
    synchronized boolean hadBegun(int hostTid) {
        return threadsWithBegunCall.contains(hostTid);
    }

    /**
     * Notes that a signal handler runs. The interrupted call then ends with EINTR, or counts as a new call after the
     * handler.
     */
    synchronized void handlerStarted(int hostTid) {
        threadsWithBegunCall.remove(hostTid);
    }

    /** Notes that an interrupted thread has stopped. The next restart code requires another interrupt. */
    public synchronized void stopped(int hostTid) {
        interrupted.remove(hostTid);
    }
}
