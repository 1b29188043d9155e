package org.fulcrum.runtime.linux.state;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.RemainingTimeout;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.StoppedCalls;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * The interrupted calls of one capture that must continue with other arguments than the program has given. The calls
 * are noted while the threads are read, when the process must not be changed yet. Later their threads get frames of
 * {@link CallFrames}. Confined to the tracer thread.
 */
final class ContinuedCalls {
    /** Matches the paths of the shared libraries of glibc and musl that make system calls. */
    private static final Pattern C_LIBRARY = Pattern.compile("/(libc|libpthread|ld-musl)[.-][^/]*$");

    private static final int TIMEOUT_BYTES = 16;

    private final TracedProcess process;
    private final SleepTimes sleeps;
    private final Capture.InterruptedCalls interruptedCalls;
    private final InterruptedWaits timedWaits;
    private final CallFrames frames;
    private final InterruptedTransfers transfers;

    /** Computes the registers with which a thread continues, by tid at home. Empty leaves the thread unchanged. */
    private final Map<Integer, Supplier<Optional<Registers>>> continuations = new HashMap<>();

    private boolean needsRuntime;
    private @Nullable List<Vma> mappings;

    ContinuedCalls(
            TracedProcess process,
            SleepTimes sleeps,
            Capture.InterruptedCalls interruptedCalls,
            InterruptedWaits timedWaits) {
        this.sleeps = sleeps;
        this.interruptedCalls = interruptedCalls;
        this.timedWaits = timedWaits;
        this.process = process;
        FinishCodeRegion region = new FinishCodeRegion(process);
        frames = new CallFrames(process, region);
        transfers = new InterruptedTransfers(process, region, frames);
    }

    /** Returns whether a call would end too early or too late if the kernel simply resumed its thread. */
    boolean needsRuntime() {
        return needsRuntime;
    }

    /**
     * Notes a transfer that has returned a positive result. The call continues if that is less than its
     * {@link AwaitedAmount}.
     *
     * @param stopped registers directly after the call, as in the other methods
     */
    void noteTransfer(int tid, Registers stopped) {
        long awaited =
                stopped.origRax() == Nr.GETRANDOM ? AwaitedAmount.ALL : interruptedCalls.awaitedAmount(tid, stopped);
        if (stopped.rax() < awaited) {
            addTransfer(tid, stopped, awaited, remainingSocketNanos(tid, stopped));
        }
    }

    /**
     * Notes a call that its thread will repeat. The call waits only for the rest of its timeout.
     *
     * @param next registers with which the thread repeats the call; this method shortens the timeout in them
     */
    void noteWait(int tid, Registers stopped, Registers next) {
        int hostTid = process.hostTid(tid);
        if (InterruptedWaits.isTimed(next)) {
            timedWaits.shorten(next, sleeps.waitedNanos(hostTid, timedWaits.timeoutNanos(next)));
            addTimedWait(tid, stopped, next);
        } else if (!Arrays.equals(stopped.arguments(), next.arguments())) {
            addTimedWait(tid, stopped, next);
        } else if (StoppedCalls.hasReadOnlyTimeout(stopped)) {
            addWaitWithReadOnlyTimeout(tid, stopped, next, sleeps.waitedNanos(hostTid, Long.MAX_VALUE));
        } else {
            long remainingNanos = remainingSocketNanos(tid, stopped);
            if (remainingNanos > 0) {
                addSocketWait(tid, stopped, remainingNanos);
            }
        }
    }

    /** Returns the rest of the socket timeout that limits a call, in nanoseconds; 0 only if there is no timeout. */
    private long remainingSocketNanos(int tid, Registers stopped) {
        long timeout = interruptedCalls.timeoutNanos(tid, stopped);
        return timeout <= 0 ? 0 : Math.max(1, timeout - sleeps.waitedNanos(process.hostTid(tid), timeout));
    }

    /** Continues a transfer. {@code remainingNanos} is the rest of its socket timeout; 0 if there is no timeout. */
    private void addTransfer(int tid, Registers stopped, long awaited, long remainingNanos) {
        needsRuntime = true;
        continuations.put(
                tid,
                () -> transfers.rest(stopped, awaited).map(r -> {
                    if (remainingNanos > 0) {
                        frames.pollFirst(r, remainingNanos);
                    } else {
                        r.rewind();
                    }
                    return r;
                }));
    }

    /**
     * Continues a wait with a socket timeout. Such a call has no argument for the remaining time, so a poll precedes
     * it.
     */
    private void addSocketWait(int tid, Registers stopped, long remainingNanos) {
        needsRuntime = true;
        continuations.put(
                tid,
                () -> frames.enter(stopped, stopped).map(r -> {
                    frames.pollFirst(r, remainingNanos);
                    return r;
                }));
    }

    /**
     * Continues a wait whose timeout argument is replaced during the move. The program may use the argument's register
     * again, because the kernel never changes it. The functions of the C library do not use it again, so their threads
     * get no frame. Debuggers and pthread_cancel(3) can then still unwind the stacks of these threads.
     *
     * @param next registers with which the thread repeats the call
     */
    private void addTimedWait(int tid, Registers stopped, Registers next) {
        continuations.put(tid, () -> {
            try {
                return isInCLibrary(stopped.rip()) ? Optional.empty() : frames.enter(stopped, next);
            } catch (KernelException noMapping) {
                return Optional.empty(); // a program at its memory limit must still be able to come home
            }
        });
    }

    /**
     * Continues a wait whose remaining time the kernel could not write back. The call continues with a copy of its
     * timeout.
     *
     * @param next registers with which the thread repeats the call
     */
    private void addWaitWithReadOnlyTimeout(int tid, Registers stopped, Registers next, long waitedNanos) {
        int nr = (int) stopped.origRax();
        int argument = RemainingTimeout.selectTimeoutArgument(nr);
        continuations.put(
                tid,
                () -> frames.enter(stopped, next).map(r -> {
                    byte[] timeout = process.memory().read(process.pid(), r.argument(argument), TIMEOUT_BYTES);
                    r.argument(argument, frames.storeStructure(r, timeout));
                    new RemainingTimeout(process.pid()).shorten(nr, r.arguments(), waitedNanos);
                    return r;
                }));
    }

    /** Returns the threads, changed so that each noted call continues. May inject single calls. */
    List<ThreadImage> applyTo(List<ThreadImage> threads) {
        return threads.stream()
                .map(t -> continuations
                        .getOrDefault(t.tid(), Optional::empty)
                        .get()
                        .map(t::withRegisters)
                        .orElse(t))
                .toList();
    }

    private boolean isInCLibrary(long address) {
        if (mappings == null) {
            mappings = process.mappings();
        }
        return mappings.stream()
                .anyMatch(v -> v.overlaps(address, address + 1)
                        && C_LIBRARY.matcher(v.path()).find());
    }
}
