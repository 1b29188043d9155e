package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_MONOTONIC;
import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.FutexOps.FUTEX_COMMAND;
import static org.fulcrum.runtime.abi.FutexOps.FUTEX_WAIT;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.RemainingTimeout;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;

/**
 * Shortens relative timeouts of waits that a move has interrupted. Only the kernel that runs a call knows how much of
 * its timeout is left. If another kernel repeated the call with the full timeout, a program that moves often might
 * never finish waiting. The runtime therefore replaces the timeout argument with the remaining time before the thread
 * repeats the call. {@link ContinuedCalls} hides this change from the program.
 *
 * <p>Calls that wait until a fixed time need no change. {@link RemainingTimeout} handles calls for which the kernel
 * writes the remaining time into the program's memory. Confined to the tracer thread.
 */
public final class InterruptedWaits {
    /** Min waited time that is subtracted from a timeout, in nanoseconds. */
    private static final long MIN_WAITED_NANOS = 1_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MAX_LAG_SECONDS = 5;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** Max timeout that is shortened, in seconds: 100 years. */
    private static final long MAX_SECONDS = 3_155_760_000L;

    private static final int TIMESPEC_BYTES = 16;

    private static final int RED_ZONE_BYTES = 128;

    private final TracedProcess process;
    private final RemainingTimeout remainingTimeout;

    public InterruptedWaits(TracedProcess process) {
        this.process = process;
        remainingTimeout = new RemainingTimeout(process.pid());
    }

    /**
     * Position and format of the timeout among a call's arguments.
     *
     * @param argument index of the argument; -1 if the call has no relative timeout
     * @param inMillis true if the argument is the timeout in milliseconds, false if it is the address of a timespec
     * @param minNanos min timeout that remains after a move, in nanoseconds
     */
    private record Timeout(int argument, boolean inMillis, long minNanos) {
        Timeout(int argument, boolean inMillis) {
            this(argument, inMillis, 0);
        }
    }

    private static final Timeout NONE = new Timeout(-1, false);

    /**
     * Min timeout that remains for a wait for signals after a move, in nanoseconds. Signals sent during the move reach
     * the new host later than the program.
     */
    private static final long MIN_SIGNAL_TIMEOUT_NANOS = 100_000_000;

    private static Timeout timeoutOf(Registers r) {
        return switch ((int) (r.origRax() < 0 ? r.rax() : r.origRax())) {
            case Nr.POLL -> new Timeout(2, true);
            case Nr.EPOLL_WAIT -> new Timeout(3, true);
            // With a timeout of 0, these two calls would ignore a pending signal that only their mask admits.
            case Nr.EPOLL_PWAIT -> new Timeout(3, true, r.argument(4) == 0 ? 0 : MIN_SIGNAL_TIMEOUT_NANOS);
            case Nr.EPOLL_PWAIT2 -> new Timeout(3, false, r.argument(4) == 0 ? 0 : MIN_SIGNAL_TIMEOUT_NANOS);
            case Nr.SEMTIMEDOP -> new Timeout(3, false);
            case Nr.RT_SIGTIMEDWAIT -> new Timeout(2, false, MIN_SIGNAL_TIMEOUT_NANOS);
            case Nr.FUTEX -> (r.argument(1) & FUTEX_COMMAND) == FUTEX_WAIT ? new Timeout(3, false) : NONE;
            case Nr.NANOSLEEP -> r.argument(1) == 0 ? new Timeout(0, false) : NONE;
            case Nr.CLOCK_NANOSLEEP ->
                (r.argument(1) & TIMER_ABSTIME) == 0 && r.argument(3) == 0 ? new Timeout(2, false) : NONE;
            default -> NONE;
        };
    }

    /** Returns whether the call that a thread will repeat has a relative timeout. */
    static boolean isTimed(Registers r) {
        Timeout timeout = timeoutOf(r);
        return timeout.argument() >= 0
                && (timeout.inMillis()
                        ? (int) r.argument(timeout.argument()) > 0
                        : r.argument(timeout.argument()) != 0);
    }

    /**
     * Returns CLOCK_MONOTONIC as a stopped process sees it, in nanoseconds. The process keeps this clock when it moves.
     */
    public static long clockNanos(TracedProcess process) {
        Injection.Payload payload = process.injection().new Payload();
        long at = payload.reserve(TIMESPEC_BYTES);
        payload.write();
        process.callOrThrow(process.leader(), "reading the clock", Nr.CLOCK_GETTIME, CLOCK_MONOTONIC, at);
        ByteBuffer time = ByteBuffer.wrap(process.memory().read(process.pid(), at, TIMESPEC_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        return time.getLong(0) * NANOS_PER_SECOND + time.getLong(Long.BYTES);
    }

    /**
     * Waits until the clock of a new process has reached the time of the capture. Its clocks were set before the rounds
     * of the copy, and the clocks of two machines run at slightly different speeds.
     */
    public void awaitTimeOfCapture(ProcessImage image) {
        long lagNanos = image.clockNanos() - clockNanos(process);
        if (lagNanos > MAX_LAG_SECONDS * NANOS_PER_SECOND) {
            throw new IllegalStateException("the program's clock would go back by more than " + MAX_LAG_SECONDS + " s");
        }
        sleep(lagNanos);
    }

    /** Like {@link #awaitTimeOfCapture}, but returns after 5 s, because a program must always be able to come home. */
    void approachTimeOfCapture(ProcessImage image) {
        sleep(Math.min(image.clockNanos() - clockNanos(process), MAX_LAG_SECONDS * NANOS_PER_SECOND));
    }

    private static void sleep(long nanos) {
        for (long end = System.nanoTime() + nanos; end - System.nanoTime() > 0; ) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    /**
     * Returns the image with timeouts shortened by the duration of the move. The process must have its memory already.
     */
    public ProcessImage withTimeoutsAfterMove(ProcessImage image) {
        if (image.clockNanos() == 0) {
            return image;
        }
        return withTimeoutsAfter(image, clockNanos(process) - image.clockNanos());
    }

    /** Returns the image with timeouts shortened by {@code elapsedNanos}. The process must have its memory already. */
    ProcessImage withTimeoutsAfter(ProcessImage image, long elapsedNanos) {
        List<ThreadImage> threads = new ArrayList<>();
        for (ThreadImage t : image.threads()) {
            Registers r = t.registers().copy();
            shortenIfTimed(r, elapsedNanos);
            threads.add(t.withRegisters(r));
        }
        return image.withSignalsAndThreads(image.pending(), threads);
    }

    /** Subtracts a time from the timeout of the call that a thread will repeat, if there is such a call. */
    public void shortenIfTimed(Registers r, long elapsedNanos) {
        if (r.origRax() >= 0 && isTimed(r)) {
            shorten(r, elapsedNanos);
        } else if (r.origRax() >= 0) {
            boolean hasMask = CallMask.isGiven((int) r.origRax(), r.arguments());
            remainingTimeout.shorten(
                    (int) r.origRax(), r.arguments(), elapsedNanos, hasMask ? MIN_SIGNAL_TIMEOUT_NANOS : 0);
        }
    }

    /**
     * Shortens the timeout of a thread's call by the time that the thread has waited already.
     *
     * @param r the thread's registers, ready to repeat the call from the beginning; this method changes the timeout in
     *     them
     * @param waitedNanos how long the thread has waited, in nanoseconds
     */
    void shorten(Registers r, long waitedNanos) {
        int argument = timeoutOf(r).argument();
        long total = waitedNanos < MIN_WAITED_NANOS ? 0 : timeoutNanos(r);
        if (total == 0) {
            return;
        }
        long left = Math.max(Math.min(total, timeoutOf(r).minNanos()), total - waitedNanos);
        if (timeoutOf(r).inMillis()) {
            r.argument(argument, millis(left));
            return;
        }
        if (r.origRax() < 0) {
            replaceByEpollPwait(r, left);
            return;
        }
        try {
            ByteBuffer time = ByteBuffer.allocate(TIMESPEC_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            time.putLong(0, left / NANOS_PER_SECOND).putLong(Long.BYTES, left % NANOS_PER_SECOND);
            // The new timeout is stored below the red zone (System V ABI, 3.2.2). A signal handler may overwrite the
            // timeout, but a handler also ends the wait.
            long address = r.rsp() - RED_ZONE_BYTES - TIMESPEC_BYTES & -TIMESPEC_BYTES;
            if (address == r.argument(argument)) {
                address -= TIMESPEC_BYTES; // threads may be read twice, so the current timeout must stay unchanged
            }
            process.memory().write(process.pid(), address, time.array());
            r.argument(argument, address);
        } catch (KernelException noMemory) {
            // The stack has no room for the new timeout, so the call waits for the full timeout again.
        }
    }

    /**
     * Returns the timeout of a call that has one, in nanoseconds; 0 if the timeout is invalid or longer than 100 years.
     */
    long timeoutNanos(Registers r) {
        Timeout timeout = timeoutOf(r);
        long value = r.argument(timeout.argument());
        if (timeout.inMillis()) {
            return (int) value * NANOS_PER_MILLI;
        }
        try {
            ByteBuffer time = ByteBuffer.wrap(process.memory().read(process.pid(), value, TIMESPEC_BYTES))
                    .order(ByteOrder.LITTLE_ENDIAN);
            long seconds = time.getLong(0);
            long nanos = time.getLong(Long.BYTES);
            boolean valid = seconds >= 0 && seconds <= MAX_SECONDS && nanos >= 0 && nanos < NANOS_PER_SECOND;
            return valid ? seconds * NANOS_PER_SECOND + nanos : 0;
        } catch (KernelException noMemory) {
            return 0; // the call itself will fail with EFAULT
        }
    }

    /**
     * Replaces epoll_pwait2(2) by epoll_pwait(2), whose timeout in milliseconds fits into a register. A call whose mask
     * blocks more than its thread is repeated from the beginning, perhaps after a signal handler. The handler would
     * overwrite a timeout stored on the stack.
     */
    static void replaceByEpollPwait(Registers r, long leftNanos) {
        r.rax(Nr.EPOLL_PWAIT);
        r.argument(3, millis(leftNanos));
    }

    /** Converts nanoseconds to milliseconds. Rounds up, as the kernel does, so that no wait is too short. */
    static long millis(long nanos) {
        return Math.clamp((nanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI, 0, Integer.MAX_VALUE);
    }
}
