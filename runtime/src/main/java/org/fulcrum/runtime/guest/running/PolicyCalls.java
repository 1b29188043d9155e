package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.SyscallRule;

/**
 * Executes calls that change the scheduling policy of the program's threads, or lock its memory. A body lacks the
 * program's rights, such as CAP_SYS_NICE, RLIMIT_RTPRIO and CAP_IPC_LOCK. So if this node's kernel refuses a call, the
 * program comes home and makes it there.
 */
final class PolicyCalls {
    private PolicyCalls() {}

    /**
     * Lets the courier, an extra thread of the body, make such a call. Only then does the runtime see the result.
     *
     * @param hostTid tid of the calling thread on this node
     */
    static void execute(BodyContext context, long notification, int hostTid, SyscallRule rule, long[] arguments) {
        long[] withThread = arguments.clone();
        if ((int) withThread[0] == 0) {
            withThread[0] = context.threads().homeTidOf(hostTid);
        }
        if (AffinityCalls.canExecute(rule.nr())) {
            context.notifications()
                    .answer(notification, AffinityCalls.execute(context, (int) withThread[0], rule.nr(), arguments));
            return;
        }
        context.answerOnTracer(hostTid, notification, () -> {
            long result = context.body().callByCourier(rule.nr(), withThread);
            answer(context, notification, hostTid, rule, result, result == -Errno.EPERM);
        });
    }

    /** Executes mlock(2) or a similar call. The courier is needed only if the body has a lower limit than at home. */
    static void lockMemory(BodyContext context, long notification, int hostTid, SyscallRule rule, long[] arguments) {
        context.answerOnTracer(hostTid, notification, () -> {
            if (context.body().hasLockLimitOfHome()) {
                context.notifications().continueCall(notification);
            } else {
                long result = context.body().callByCourier(rule.nr(), arguments);
                answer(context, notification, hostTid, rule, result, result == -Errno.EPERM || result == -Errno.ENOMEM);
            }
        });
    }

    private static void answer(
            BodyContext context, long notification, int hostTid, SyscallRule rule, long result, boolean refused) {
        if (refused) {
            context.returnForCall(hostTid, notification, rule.name());
        } else {
            context.notifications().answer(notification, result);
        }
    }
}
