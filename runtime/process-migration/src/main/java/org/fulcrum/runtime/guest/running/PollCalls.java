package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import org.fulcrum.runtime.guest.pending.EmptyPollCache;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.platform.CallLayout;

/** Answers polls for which the home node has reported that they find nothing. */
final class PollCalls implements CallHandler {
    private final Notifications notifications;
    private final EmptyPollCache emptyPolls;
    private final PollThrottle throttle;

    PollCalls(Notifications notifications, EmptyPollCache emptyPolls) {
        this.notifications = notifications;
        this.emptyPolls = emptyPolls;
        throttle = emptyPolls.throttle();
    }

    /** After many such polls, pauses the thread and checks again. */
    @Override
    public boolean onCall(BodyCall call) {
        boolean empty = emptyPolls.contains(call.nr(), call.arguments());
        if (empty && throttle.isPauseDue(System.nanoTime())) {
            throttle.pause();
            empty = emptyPolls.contains(call.nr(), call.arguments());
        }
        if (empty) {
            throttle.noteAnswer(System.nanoTime());
            notifications.answer(call.notification(), 0);
        }
        return empty;
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) throws IOException {
        if (result.has(CallLayout.QUIET)) {
            emptyPolls.add(call, result.firstBuffer());
        }
        return false;
    }
}
