package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import org.fulcrum.runtime.guest.link.ReadAheadBuffer;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.platform.CallLayout;

/** Answers reads from the {@link ReadAheadBuffer}, and lets the home node fill it. */
final class ReadAheadCalls implements CallHandler {
    private final BodyContext context;
    private final CallForwarder forwarder;
    private final MailCalls mailCalls;
    private final ReadAheadBuffer.Destination memory;

    ReadAheadCalls(BodyContext context, CallForwarder forwarder, MailCalls mailCalls) {
        this.context = context;
        this.forwarder = forwarder;
        this.mailCalls = mailCalls;
        memory = new ProgramMemory(context.body().localPid())::write;
    }

    @Override
    public boolean onCall(BodyCall call) throws IOException {
        // A message could tell the program that the file has changed. A frozen body has reported its last offset.
        if (mailCalls.usesMail() || context.residency().isFrozen()) {
            return false;
        }
        if (context.home().readAhead().read(call.nr(), call.arguments(), memory)) {
            context.notifications().answer(call.notification(), call.arguments()[2]);
        } else {
            forwarder.forward(call, CallLayout.ACCEPTS_READ_AHEAD);
        }
        return true;
    }
}
