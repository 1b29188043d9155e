package org.fulcrum.runtime.guest.pending;

import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.guest.marshal.LargeTransfer;
import org.fulcrum.runtime.guest.marshal.OutBuffers;
import org.jspecify.annotations.Nullable;

/**
 * A system call of a body's thread that the home node is executing.
 *
 * @param homeTid tid of the thread on the home node
 * @param hostTid tid of the thread in this node's PID namespace
 * @param notification id of the call's seccomp notification
 * @param nr number of the call
 * @param arguments the six arguments as the program passed them
 * @param rule rule that states how to execute the call
 * @param outs locations of the output buffers
 * @param mask signals blocked while the call waits; null if the thread's usual mask applies
 * @param sentNanos time when the call was sent ({@link System#nanoTime})
 * @param largeTransfer transfer to which the call belongs; null for a call that fits into one frame
 */
public record PendingCall(
        int homeTid,
        int hostTid,
        long notification,
        int nr,
        long[] arguments,
        SyscallRule rule,
        OutBuffers outs,
        @Nullable Long mask,
        long sentNanos,
        @Nullable LargeTransfer largeTransfer) {
    /**
     * Returns the same call for another kind of request to the home node.
     *
     * @param newOuts locations of the output buffers of this request
     */
    public PendingCall forNewRequest(OutBuffers newOuts) {
        return new PendingCall(
                homeTid, hostTid, notification, nr, arguments, rule, newOuts, mask, System.nanoTime(), null);
    }

    /** Returns the same call with other arguments. */
    public PendingCall withArguments(long[] newArguments) {
        return new PendingCall(
                homeTid, hostTid, notification, nr, newArguments, rule, outs, mask, sentNanos, largeTransfer);
    }

    /** Returns the call that carries the next part of the same transfer. */
    public PendingCall forNextPart(LargeTransfer transfer) {
        return new PendingCall(
                homeTid,
                hostTid,
                notification,
                nr,
                arguments,
                rule,
                transfer.outs(),
                mask,
                System.nanoTime(),
                transfer);
    }
}
