package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import org.fulcrum.runtime.guest.marshal.CallMarshal;
import org.fulcrum.runtime.guest.marshal.RequestFrame;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Sends calls to the home node, and reads the results that arrive at once. Used only by the {@link NotificationLoop}.
 */
final class CallForwarder implements AutoCloseable {
    private final BodyContext context;
    private final SignalDelivery signals;
    private final MappingWatch mappingWatch;
    private final PollThrottle throttle;
    private final CallMarshal marshal;

    CallForwarder(BodyContext context, SignalDelivery signals, MappingWatch mappingWatch, PollThrottle throttle) {
        this.context = context;
        this.signals = signals;
        this.mappingWatch = mappingWatch;
        this.throttle = throttle;
        marshal = new CallMarshal(
                context.body().localPid(), context.body().process().leader());
    }

    /**
     * Forwards a call. If its arguments do not allow that, answers the call or brings the program home.
     *
     * @param bufferFlags additional flags of {@link CallLayout} for the call's last buffer
     */
    void forward(BodyCall call, int bufferFlags) throws IOException {
        throttle.reset();
        mappingWatch.beforeCall(call.nr(), call.arguments());
        int homeTid = context.threads().homeTidOf(call.hostTid());
        long length = marshal.build(homeTid, call.nr(), call.rule(), call.arguments());
        if (length == CallMarshal.NEEDS_HOME) {
            context.returnForCall(call);
        } else if (length < 0) {
            context.notifications().answer(call.notification(), length);
        } else {
            RequestFrame frame = marshal.frame();
            frame.addFlags(bufferFlags);
            PendingCalls pendingCalls = context.pendingCalls();
            long sequence = pendingCalls.register(
                    call.sent(homeTid, frame.outs(), marshal.mask(), marshal.largeTransfer(homeTid)));
            context.home().sendCall(sequence, frame.memory(), (int) length);
            context.meter().countRequest(length);
            signals.cancelIfInterrupted(call.hostTid());
            context.home().reader().readWhile(() -> pendingCalls.isPending(sequence));
        }
    }

    /** Frees the memory of large calls. */
    void shrinkBuffers() {
        marshal.frame().shrink();
    }

    @Override
    public void close() {
        throttle.close();
        marshal.close();
    }
}
