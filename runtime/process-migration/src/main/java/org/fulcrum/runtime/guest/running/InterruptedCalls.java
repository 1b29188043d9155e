package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.pending.MaskedWaits;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.linux.proc.RemainingTimeout;

/** Answers forwarded calls that were interrupted without effect. Used only by the thread that reads the stream. */
final class InterruptedCalls {
    private final PendingCalls pendingCalls;
    private final MaskedWaits maskedWaits;
    private final RemainingTimeout remainingTimeout;

    InterruptedCalls(BodyContext context, MaskedWaits maskedWaits) {
        this.maskedWaits = maskedWaits;
        pendingCalls = context.pendingCalls();
        remainingTimeout = new RemainingTimeout(context.body().localPid());
    }

    /**
     * Answers a call with its restart code.
     *
     * @param timeoutNanos timeout of the socket that limits the call, in nanoseconds; 0 if there is none. The kernel
     *     does not restart a call with such a timeout after a signal handler (signal(7)).
     */
    void answer(PendingCall call, long timeoutNanos) {
        remainingTimeout.shorten(call.nr(), call.arguments(), System.nanoTime() - call.sentNanos());
        pendingCalls.noteStart(call, timeoutNanos);
        maskedWaits.interrupted(call);
        int code = timeoutNanos > 0 ? Errno.ERESTARTNOHAND : call.rule().interruptedResult();
        pendingCalls.answerRestart(call.hostTid(), call.notification(), -code);
    }

    /** Returns whether a pending signal ends a wait with a signal mask. With a timeout of 0, epoll ignores signals. */
    boolean noticesSignals(PendingCall call) {
        return switch (call.nr()) {
            case Nr.EPOLL_PWAIT -> (int) call.arguments()[3] != 0;
            case Nr.EPOLL_PWAIT2 -> !remainingTimeout.isZero(call.arguments()[3]);
            case Nr.PPOLL, Nr.PSELECT6 -> true;
            default -> false;
        };
    }
}
