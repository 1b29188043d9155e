package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.SyscallRule;

/**
 * Executes calls that change the scheduling policy of the program's threads, or lock its memory. A body lacks the
 * program's rights, such as CAP_SYS_NICE, RLIMIT_RTPRIO and CAP_IPC_LOCK. So if this node's kernel refuses a call, the
 * program comes home and makes it there.
 */
final class PolicyCalls implements CallHandler {
    private final BodyContext context;

    PolicyCalls(BodyContext context) {
        this.context = context;
    }

    @Override
    public boolean onCall(BodyCall call) {
        if (call.rule().kind() == SyscallRule.Kind.LOCKING) {
            lockMemory(call);
        } else if (call.targetTid() != 0 && context.threads().hostTidOf(call.targetTid()) == 0) {
            return false; // other processes are at home
        } else if (call.rule().kind() == SyscallRule.Kind.POLICY) {
            execute(call);
        } else {
            // Safe: no other thread can change these arguments, which are numbers.
            context.notifications().continueCall(call.notification());
        }
        return true;
    }

    /** Lets the courier, an extra thread of the body, make such a call. Only then does the runtime see the result. */
    private void execute(BodyCall call) {
        int homeTid = call.targetTid() == 0 ? context.threads().homeTidOf(call.hostTid()) : call.targetTid();
        if (AffinityCalls.canExecute(call.nr())) {
            answer(call, AffinityCalls.execute(context, homeTid, call.nr(), call.arguments()), false);
            return;
        }
        long[] withThread = call.arguments().clone();
        withThread[0] = homeTid;
        context.answerOnTracer(call.hostTid(), call.notification(), () -> {
            long result = context.body().callByCourier(call.nr(), withThread);
            answer(call, result, result == -Errno.EPERM);
        });
    }

    /** Executes mlock(2) or a similar call. The courier is needed only if the body has a lower limit than at home. */
    private void lockMemory(BodyCall call) {
        context.answerOnTracer(call.hostTid(), call.notification(), () -> {
            if (context.body().hasLockLimitOfHome()) {
                context.notifications().continueCall(call.notification());
            } else {
                long result = context.body().callByCourier(call.nr(), call.arguments());
                answer(call, result, result == -Errno.EPERM || result == -Errno.ENOMEM);
            }
        });
    }

    private void answer(BodyCall call, long result, boolean refused) {
        if (refused) {
            context.returnForCall(
                    call.hostTid(), call.notification(), call.rule().name());
        } else {
            context.notifications().answer(call.notification(), result);
        }
    }
}
