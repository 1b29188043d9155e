package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXFSZ;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule.Kind;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.marshal.LargeTransfer;
import org.fulcrum.runtime.guest.pending.EmptyPollCache;
import org.fulcrum.runtime.guest.pending.MaskedWaits;
import org.fulcrum.runtime.guest.pending.OutputWriter;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.RemainingTimeout;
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
    private final HostSideEffects hostSideEffects;
    private final EmptyPollCache emptyPolls;
    private final MaskedWaits maskedWaits;
    private final RemainingTimeout remainingTimeout;
    private final OutputWriter outputWriter;
    private final UsageCalls usageCalls;
    private final FigureAnswers figureAnswers;
    private final GuestTimers timers;
    private final FileMappings fileMappings;

    Results(
            BodyContext context,
            CommandQueue commands,
            SignalDelivery signals,
            EmptyPollCache emptyPolls,
            MaskedWaits maskedWaits,
            BodyUsage bodyUsage,
            UsageCalls usageCalls,
            GuestTimers timers,
            FileMappings fileMappings) {
        this.context = context;
        this.commands = commands;
        this.signals = signals;
        this.emptyPolls = emptyPolls;
        this.maskedWaits = maskedWaits;
        this.usageCalls = usageCalls;
        this.timers = timers;
        this.fileMappings = fileMappings;
        home = context.home();
        bodyPid = context.body().localPid();
        notifications = context.notifications();
        pendingCalls = context.pendingCalls();
        figureAnswers = new FigureAnswers(context, bodyUsage, signals);
        hostSideEffects = new HostSideEffects(context, bodyUsage, timers);
        remainingTimeout = new RemainingTimeout(bodyPid);
        outputWriter = new OutputWriter(bodyPid);
    }

    /** Handles the CALL_RESULT frame that a stream has just received. */
    public void handleResult(FrameStream stream) throws IOException {
        PendingCall call = pendingCalls.remove(stream.sequence());
        if (call == null) {
            return;
        }
        long nanos = System.nanoTime() - call.sentNanos();
        home.reader().noteAnswer(nanos);
        context.meter().countResult(nanos, stream.length());
        usageCalls.noteResult(call.nr());
        long result = stream.payloadLong(0);
        long flagsAndCount = stream.payloadLong(8);
        int flags = (int) flagsAndCount;
        LargeTransfer large = call.largeTransfer();
        if ((flags & CallLayout.CANCELLED) != 0 && (large == null || !large.hasProgress())) {
            answerInterrupted(call, (flags & CallLayout.SOCKET_TIMEOUT) != 0 ? result : 0);
            return;
        }
        if (result == 0 && signals.interruptAtTimeout(call)) {
            answerInterrupted(call, 0);
            return;
        }
        if (call.nr() == Nr.MMAP) {
            fileMappings.handleResult(call, result, flags, firstBuffer(stream));
            return;
        }
        if ((flags & CallLayout.SPECIAL_FILE) != 0) {
            String path = new String(firstBuffer(stream), StandardCharsets.ISO_8859_1);
            commands.runInParallel("access to " + path, home.stream(), () -> figureAnswers.answer(call, path));
            return;
        }
        if (call.nr() == Nr.TIMES && result >= 0) {
            usageCalls.completeTimes(call, result, firstBuffer(stream));
            return;
        }
        long copied = copyOuts(stream, call, (int) (flagsAndCount >>> 32));
        if (call.rule().kind() == Kind.EXIT) {
            notifications.continueCall(call.notification());
            return;
        }
        if (call.rule().kind() == Kind.BOTH && result >= 0 && copied >= 0 && hostSideEffects.repeat(call)) {
            notifications.continueCall(call.notification());
            return;
        }
        if (result == 0 && copied >= 0 && timers.isCreatedBy(call)) {
            timers.make(call, made -> notifications.answer(call.notification(), made));
            return;
        }
        if ((flags & CallLayout.QUIET) != 0) {
            emptyPolls.add(
                    call,
                    stream.payloadAddress() + CallLayout.RESULT_HEAD_BYTES + CallLayout.OUT_HEAD_BYTES,
                    outLength(stream, CallLayout.RESULT_HEAD_BYTES));
        }
        if ((flags & CallLayout.BROKEN_PIPE) != 0) {
            Signals.sendToThread(bodyPid, call.hostTid(), SIGPIPE);
        }
        if ((flags & CallLayout.FILE_TOO_LARGE) != 0) {
            Signals.sendToThread(bodyPid, call.hostTid(), SIGXFSZ);
        }
        boolean stopping = context.residency().isFrozen();
        if (large == null) {
            answer(
                    call,
                    copied < 0 ? copied : result,
                    stopping && copied >= 0 && (flags & CallLayout.PARTLY_DONE) != 0);
            return;
        }
        // The result of a cancelled part may be the timeout of its socket, which is no number of bytes.
        long part = (flags & CallLayout.CANCELLED) != 0 ? -Errno.EINTR : result;
        large.handleResult(copied < 0 ? copied : part, flags);
        if (large.complete() || stopping) {
            answer(call, large.result(), stopping && large.interrupted());
            large.frame().shrink();
        } else {
            // Send on another thread: this thread must continue to read, even if the home node does not read at the
            // moment.
            commands.runInParallel("next part of a transfer", home.stream(), () -> sendNextPart(call, large));
        }
    }

    /** Returns the first output of a result; empty if the result has none. */
    private static byte[] firstBuffer(FrameStream stream) throws IOException {
        if (stream.payloadLong(8) >>> 32 == 0) {
            return new byte[0];
        }
        int at = CallLayout.RESULT_HEAD_BYTES + CallLayout.OUT_HEAD_BYTES;
        int length = (int) stream.payloadLong(CallLayout.RESULT_HEAD_BYTES);
        return Arrays.copyOfRange(stream.payload(), at, at + length);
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

    /**
     * Answers a call that was interrupted without effect.
     *
     * @param timeoutNanos timeout of the socket that limits the call, in nanoseconds; 0 if there is none. The kernel
     *     does not restart a call with such a timeout after a signal handler (signal(7)).
     */
    private void answerInterrupted(PendingCall call, long timeoutNanos) {
        remainingTimeout.shorten(call.nr(), call.arguments(), System.nanoTime() - call.sentNanos());
        pendingCalls.noteStart(call, timeoutNanos);
        maskedWaits.interrupted(call);
        int code = timeoutNanos > 0 ? Errno.ERESTARTNOHAND : call.rule().interruptedResult();
        pendingCalls.answerRestart(call.hostTid(), call.notification(), -code);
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

    /** Returns the length of the result buffer that begins at an offset of the frame. */
    private static long outLength(FrameStream stream, long at) throws IOException {
        long length = stream.payloadLong((int) at);
        if (length < 0 || length > stream.length() - at - CallLayout.OUT_HEAD_BYTES) {
            throw new IOException("the home node sent a result buffer of " + length + " bytes in a shorter frame");
        }
        return length;
    }

    private long copyOuts(FrameStream stream, PendingCall call, int count) throws IOException {
        if (count > call.outs().count()) {
            throw new IOException("the home node sent " + count + " result buffers for a call with "
                    + call.outs().count());
        }
        long at = CallLayout.RESULT_HEAD_BYTES;
        long failed = 0;
        for (int i = 0; i < count; i++) {
            long length = outLength(stream, at);
            at += CallLayout.OUT_HEAD_BYTES;
            long written = outputWriter.write(call, i, stream.payloadAddress() + at, (int) length);
            failed = written < 0 ? -Errno.EFAULT : failed;
            at += CallLayout.padded(length);
        }
        return failed;
    }
}
