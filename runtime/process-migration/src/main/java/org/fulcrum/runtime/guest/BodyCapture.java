package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.capture.CaptureSequence;
import org.fulcrum.runtime.capture.StoppedProcess;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.running.Session;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.PrecopyStatus;
import org.fulcrum.runtime.precopy.RunningProcess;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures the body of a guest that leaves this node: stops its threads, captures its image and sends its memory pages.
 * If the move fails, resumes the body on this node.
 */
final class BodyCapture {
    private static final Logger LOG = LoggerFactory.getLogger(BodyCapture.class);

    /** Timeout for stopping all threads of a body, in milliseconds. After a timeout, the body is not moved. */
    static final long STOP_TIMEOUT_MILLIS = 15_000;

    private final GuestBodies host;
    private final HostedBody residency;
    private final AtomicReference<@Nullable FrameStream> pages = new AtomicReference<>();
    private final Precopy precopy = new Precopy();
    private volatile boolean wantsRounds;
    private volatile @Nullable PageRuns changedPages;
    private volatile int slots;
    private volatile boolean stopped;

    BodyCapture(GuestBodies host, HostedBody residency) {
        this.host = host;
        this.residency = residency;
    }

    /**
     * Sets the number of scratch slots for the next image. These slots are the memory areas of the deputy's mirrors.
     */
    void setSlots(int count) {
        slots = count;
    }

    /**
     * Stops the body, captures its image and sends the image to the home node.
     *
     * @param missing paths of files that the target node does not have
     */
    synchronized void stopAndCapture(CommandQueue.HomeCommand command, Body body, Session session, List<String> missing)
            throws IOException {
        stopped = true;
        SleepTimes sleeps = SleepTimes.of(body.localPid());
        CompletableFuture<Boolean> allStopped = new CompletableFuture<>();
        body.tracer().post(() -> session.tracing().stop(allStopped));
        PendingCalls pendingCalls = session.context().pendingCalls();
        for (PendingCall call : pendingCalls.all()) {
            command.stream().send(Frames.CANCEL, call.homeTid(), new byte[0]);
        }
        pendingCalls.releaseHeld(-Errno.ERESTARTNOINTR);
        if (!CommandQueue.await(allStopped, STOP_TIMEOUT_MILLIS, "some threads of the process did not stop")) {
            throw new IOException("the process ended");
        }
        pendingCalls.startNanos().forEach(sleeps::setWaitStart);
        host.reached(HostFaultPoint.SOURCE_STOPPED);
        CapturedProcess capture = CaptureSequence.capture(
                new StoppedBody(host, body, session, slots, sleeps), mappings -> missing, precopy.selectorOf(0));
        changedPages = capture.pageRuns();
        command.answer(Frames.IMAGE, ImageCodec.capturedProcess(capture));
    }

    /** Lets the next or the current {@link #copyWhileRunning} continue, or makes it return soon. */
    void wantRounds(boolean wanted) {
        wantsRounds = wanted;
    }

    /** Copies the memory of the running body in rounds, and reports their progress to the home node. */
    synchronized void copyWhileRunning(
            CommandQueue.HomeCommand command,
            RunningProcess body,
            Precopy.Connector target,
            MoveTiming timing,
            long maxBytesWithoutRounds)
            throws IOException {
        precopy.close();
        PrecopyStatus last = PrecopyStatus.NONE;
        if (Precopy.needsRounds(body.localPid(), maxBytesWithoutRounds, timing)) {
            try {
                last = precopy.run(Map.of(0, body), List.of(), target, timing, status -> {
                    command.answer(Frames.PRECOPY_STATUS, status.encode());
                    return wantsRounds;
                });
            } catch (IOException | RuntimeException | Error e) {
                precopy.close();
                throw e;
            }
        }
        command.answer(Frames.PRECOPIED, last.encode());
    }

    /** Ends the tracking of writes. Waits for the end of the rounds, and for a capture. */
    synchronized void endTracking() {
        precopy.close();
    }

    /** Opens the connection for {@link #sendPages}. */
    void connectPages(CommandQueue.HomeCommand command, String peer, int port, String token) throws IOException {
        closePages();
        pages.set(host.openPages(peer, port, token));
        if (residency.state() == HostedBody.State.ENDED) {
            closePages();
        }
        host.reached(HostFaultPoint.SOURCE_CONNECTED);
        command.answer(Frames.PAGES_CONNECTED, new byte[0]);
    }

    /** Closes the connection for the pages, if it is open and unused. */
    void closePages() {
        FrameStream open = pages.getAndSet(null);
        if (open != null) {
            open.close();
        }
    }

    /** Sends the captured memory pages to the target node. */
    void sendPages(CommandQueue.HomeCommand command, Body body) throws IOException {
        PageRuns runs = changedPages;
        try (FrameStream target = pages.getAndSet(null)) {
            if (runs == null || target == null) {
                throw new IOException("the process is not captured, or the target node is not connected");
            }
            body.send(target.socket(), new PageRound(runs, true), done -> {});
        }
        host.reached(HostFaultPoint.SOURCE_SENT);
        command.answer(Frames.PAGES_SENT, new byte[0]);
    }

    /**
     * Resumes the body on this node after a failed move.
     *
     * @param stops number of stop commands that the body had received when this command arrived
     */
    synchronized void thaw(CommandQueue.HomeCommand command, Body body, Session session, int stops) throws IOException {
        host.reached(HostFaultPoint.SOURCE_THAWING);
        closePages();
        changedPages = null;
        residency.thaw(stops); // must precede the resume: the threads may make calls immediately
        if (stopped) {
            session.mail().unseal();
            body.restore()
                    .ifPresent(
                            image -> body.tracer().run(() -> session.tracing().noteCallsInProgress(image)));
            stopped = false;
            body.tracer().run(session.tracing()::thaw);
        }
        precopy.close();
        command.answer(Frames.THAWED, new byte[0]);
    }

    private record StoppedBody(GuestBodies host, Body body, Session session, int slots, SleepTimes sleeps)
            implements StoppedProcess {
        @Override
        public int localPid() {
            return body.localPid();
        }

        @Override
        public ProcessImage readImage() {
            PendingCalls calls = session.context().pendingCalls();
            ProcessImage image = body.capture(
                    session.context().notifications(),
                    slots,
                    sleeps,
                    calls.takeInterruptedTransfers(),
                    calls.socketTimeouts());
            host.reached(HostFaultPoint.SOURCE_CAPTURED);
            body.findHandlerInVdso(image).ifPresent(this::refuseOrWarn);
            return image;
        }

        /** The handler itself may wait for the home node, for example in exec(2). It would then wait for ever. */
        private void refuseOrWarn(String obstacle) {
            if (!session.context().home().requests().isOverdue(System.nanoTime())) {
                throw new IllegalStateException(obstacle);
            }
            LOG.warn(
                    LogEvent.GUEST_DISTURBED,
                    "guest {} must go home and will crash if its handler returns: {}",
                    session.context().home().key(),
                    obstacle);
        }

        @Override
        public ProcessImage forTarget(ProcessImage actual) {
            return session.mail().imageForMove(actual);
        }

        @Override
        public void sealMailbox() {
            session.mail().seal();
        }

        @Override
        public ProcessUsage usage(ProcessImage image) {
            return session.usage().usageForMove();
        }
    }
}
