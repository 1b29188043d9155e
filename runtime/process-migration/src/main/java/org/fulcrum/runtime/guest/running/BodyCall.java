package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.guest.marshal.LargeTransfer;
import org.fulcrum.runtime.guest.marshal.OutBuffers;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.jspecify.annotations.Nullable;

/**
 * A system call in which a thread of the body waits.
 *
 * @param notification identifies the call in its answer
 * @param hostTid tid of the thread on this node
 * @param rule the call's line of the syscall table
 * @param arguments the six arguments
 */
record BodyCall(long notification, int hostTid, SyscallRule rule, long[] arguments) {
    int nr() {
        return rule.nr();
    }

    /** Returns the tid, on the home node, in the argument that the rule names. */
    int targetTid() {
        return (int) arguments[rule.threadArgument()];
    }

    /** Returns this call as one that is sent to the home node now. */
    PendingCall sent(int homeTid, OutBuffers outs, @Nullable Long mask, @Nullable LargeTransfer largeTransfer) {
        return new PendingCall(
                homeTid, hostTid, notification, nr(), arguments, rule, outs, mask, System.nanoTime(), largeTransfer);
    }
}
