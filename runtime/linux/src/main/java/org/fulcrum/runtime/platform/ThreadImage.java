package org.fulcrum.runtime.platform;

import java.util.List;
import org.fulcrum.runtime.abi.Registers;

/**
 * State of one thread, from which the thread can be created again.
 *
 * @param tid thread id at home
 * @param registers general registers, ready to run; for an interrupted call they contain the kernel's restart code
 * @param extendedState x87, SSE and AVX state in an XSAVE layout
 * @param signalMask blocked signals
 * @param rseqAddress address of the restartable sequence that the thread has registered; 0 if there is none
 * @param rseqLength its length, in bytes
 * @param rseqSignature its signature
 * @param robustList head of the list of robust futexes
 * @param robustLength its length, in bytes
 * @param clearTid address that the kernel clears when the thread ends
 * @param altStackPointer address of the alternate signal stack
 * @param altStackFlags its flags
 * @param altStackBytes its size, in bytes
 * @param pending siginfos of signals that are pending for this thread only
 * @param scheduling scheduling of the thread
 */
public record ThreadImage(
        int tid,
        Registers registers,
        byte[] extendedState,
        long signalMask,
        long rseqAddress,
        int rseqLength,
        long rseqSignature,
        long robustList,
        long robustLength,
        long clearTid,
        long altStackPointer,
        int altStackFlags,
        long altStackBytes,
        List<byte[]> pending,
        ThreadScheduling scheduling) {
    /** Copies the list. */
    public ThreadImage {
        pending = List.copyOf(pending);
    }

    /** Returns whether a system call of the thread was interrupted. The kernel will repeat this call or end it. */
    public boolean inCall() {
        return registers.origRax() >= 0;
    }

    /** Returns a copy with other general registers. */
    public ThreadImage withRegisters(Registers other) {
        return with(other, scheduling);
    }

    /** Returns a copy with other scheduling. */
    public ThreadImage withScheduling(ThreadScheduling other) {
        return with(registers, other);
    }

    private ThreadImage with(Registers newRegisters, ThreadScheduling newScheduling) {
        return new ThreadImage(
                tid,
                newRegisters,
                extendedState,
                signalMask,
                rseqAddress,
                rseqLength,
                rseqSignature,
                robustList,
                robustLength,
                clearTid,
                altStackPointer,
                altStackFlags,
                altStackBytes,
                pending,
                newScheduling);
    }

    /** Returns a copy with values that only a call by the thread itself can read. */
    public ThreadImage withKernelState(
            long clears, long stackPointer, int stackFlags, long stackBytes, List<byte[]> waiting) {
        return new ThreadImage(
                tid,
                registers,
                extendedState,
                signalMask,
                rseqAddress,
                rseqLength,
                rseqSignature,
                robustList,
                robustLength,
                clears,
                stackPointer,
                stackFlags,
                stackBytes,
                waiting,
                scheduling);
    }

    /** Returns a copy with other pending signals. */
    public ThreadImage withPending(List<byte[]> signals) {
        return withKernelState(clearTid, altStackPointer, altStackFlags, altStackBytes, signals);
    }
}
