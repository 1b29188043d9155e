package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXFSZ;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.HostHandler;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.marshal.LargeTransfer;
import org.fulcrum.runtime.guest.pending.OutputWriter;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Handles results of calls from the stream: copies their output into the body's memory and answers the waiting threads.
 * Not thread-safe: used only by the thread that reads the stream.
 */
public final class Results {
    private final BodyContext context;
    private final HomeLink home;
    private final CommandQueue commands;
    private final SignalDelivery signals;
    private final int bodyPid;
    private final Notifications notifications;
    private final PendingCalls pendingCalls;
    private final Map<HostHandler, CallHandler> handlers;
    private final InterruptedCalls interruptedCalls;
    private final FigureAnswers figureAnswers;
    private final OutputWriter outputWriter;

    Results(
            BodyContext context,
            CommandQueue commands,
            SignalDelivery signals,
            Map<HostHandler, CallHandler> handlers,
            InterruptedCalls interruptedCalls,
            FigureAnswers figureAnswers) {
        this.context = context;
        this.commands = commands;
        this.signals = signals;
        this.handlers = handlers;
        this.interruptedCalls = interruptedCalls;
        this.figureAnswers = figureAnswers;
        home = context.home();
        bodyPid = context.body().localPid();
        notifications = context.notifications();
        pendingCalls = context.pendingCalls();
        outputWriter = new OutputWriter(bodyPid);
    }

    /** Handles a CALL_RESULT frame. */
    public void handleResult(ReceivedFrame frame) throws IOException {
        PendingCall call = pendingCalls.remove(frame.sequence());
        if (call == null) {
            return;
        }
        long nanos = System.nanoTime() - call.sentNanos();
        home.reader().noteAnswer(nanos);
        context.meter()
                .countResult(nanos, (long) frame.length() + home.readAhead().unreadBytes());
        CallResult result = new CallResult(frame, call, outputWriter);
        LargeTransfer large = call.largeTransfer();
        if (result.has(CallLayout.CANCELLED) && (large == null || !large.hasProgress())) {
            interruptedCalls.answer(call, result.has(CallLayout.SOCKET_TIMEOUT) ? result.value() : 0);
        } else if (result.has(CallLayout.SPECIAL_FILE)) {
            String path = new String(result.firstBuffer(), StandardCharsets.ISO_8859_1);
            commands.runInParallel("access to " + path, home.stream(), () -> figureAnswers.answer(call, path));
        } else if (!passToHandlers(call, result)) {
            complete(call, result);
        }
    }

    private boolean passToHandlers(PendingCall call, CallResult result) throws IOException {
        for (HostHandler name : call.rule().hostHandlers()) {
            if (Objects.requireNonNull(handlers.get(name)).onResult(call, result)) {
                return true;
            }
        }
        return false;
    }

    /** Gives the program the output and the signals of a call. Then answers the call, or sends its next part. */
    private void complete(PendingCall call, CallResult result) throws IOException {
        long value = result.writeOutput();
        if (result.has(CallLayout.BROKEN_PIPE)) {
            Signals.sendToThread(bodyPid, call.hostTid(), SIGPIPE);
        }
        if (result.has(CallLayout.FILE_TOO_LARGE)) {
            Signals.sendToThread(bodyPid, call.hostTid(), SIGXFSZ);
        }
        boolean stopping = context.residency().isFrozen();
        LargeTransfer large = call.largeTransfer();
        if (large == null) {
            answer(call, value, stopping && value >= 0 && result.has(CallLayout.PARTLY_DONE));
            return;
        }
        // The result of a cancelled part may be the timeout of its socket, which is no number of bytes.
        large.handleResult(result.has(CallLayout.CANCELLED) ? -Errno.EINTR : value, result.flags());
        if (large.complete() || stopping) {
            answer(call, large.result(), stopping && large.interrupted());
            large.frame().shrink();
        } else {
            // This thread must continue to read, even if the home node does not read at the moment.
            commands.runInParallel("next part of a transfer", home.stream(), () -> sendNextPart(call, large));
        }
    }

    /**
     * Answers a call. If a move interrupted a transfer, the transfer continues after the move, so that the program sees
     * one call.
     */
    private void answer(PendingCall call, long result, boolean partly) {
        if (partly) {
            pendingCalls.answerRestart(call.hostTid(), call.notification(), result);
        } else if (UsageCalls.isMadeByVdso(call.nr())) {
            notifications.answer(call.notification(), result); // the tracer thread may be waiting for this answer
        } else if (maySucceedAtHome(call.nr(), result)) {
            context.returnForCall(
                    call.hostTid(), call.notification(), call.rule().name(), call.nr(), call.arguments());
        } else {
            signals.answerAfterSignals(call, result);
        }
    }

    /**
     * Returns whether a call may have failed only because the program is away. The deputy has descriptors of the
     * runtime. Also, a file with a lease of the home node cannot be opened for writing with O_NONBLOCK.
     */
    private static boolean maySucceedAtHome(int nr, long result) {
        return result == -Errno.EMFILE
                || result == -Errno.EAGAIN && (nr == Nr.OPEN || nr == Nr.OPENAT || nr == Nr.OPENAT2);
    }

    private void sendNextPart(PendingCall call, LargeTransfer large) throws IOException {
        long length = large.buildNextPart();
        if (length < 0) {
            notifications.answer(call.notification(), large.result());
            return;
        }
        long sequence = pendingCalls.register(call.forNextPart(large));
        home.sendCall(sequence, large.frame().memory(), (int) length);
        context.meter().countRequest(length);
        signals.cancelIfInterrupted(call.hostTid());
    }
}
