package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.guest.pending.PendingCall;

/** Ends a thread of the body after the home node has ended its mirror. */
final class ThreadExits implements CallHandler {
    private final BodyContext context;

    ThreadExits(BodyContext context) {
        this.context = context;
    }

    /** The runtimes reach a body and its deputy through their first threads, so these must not end alone. */
    @Override
    public boolean onCall(BodyCall call) {
        boolean isFirstThread = call.hostTid() == context.body().localPid();
        if (isFirstThread) {
            context.returnForCall(call);
        }
        return isFirstThread;
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) {
        context.notifications().continueCall(call.notification());
        return true;
    }
}
