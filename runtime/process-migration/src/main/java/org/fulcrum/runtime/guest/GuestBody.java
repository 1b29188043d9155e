package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.link.ExitReport;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.link.LinkedBody;
import org.fulcrum.runtime.guest.link.NextHome;
import org.fulcrum.runtime.guest.marshal.CallMarshal;
import org.fulcrum.runtime.guest.pending.CallMeter;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.guest.running.BodyContext;
import org.fulcrum.runtime.guest.running.CopiedBody;
import org.fulcrum.runtime.guest.running.NotificationLoop;
import org.fulcrum.runtime.guest.running.Session;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.WriteSampler;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A body that this node hosts, from the first to the last frame of the home node's stream. {@link #serve} reads the
 * stream. Commands that take a long time run on other threads. So results of calls and a command to end the body are
 * always handled at once.
 */
public final class GuestBody implements LinkedBody {
    private static final Logger LOG = LoggerFactory.getLogger(GuestBody.class);

    private final GuestBodies host;
    private final BodyConstruction construction;
    private final BodyCapture capture;
    private final HomeLink home;
    private final ExitReport exitReport;
    private final ThreadIds threads = new ThreadIds();
    private volatile @Nullable Session session;
    private final CallMeter meter = new CallMeter();
    private final HostedBody residency = new HostedBody();
    private final CommandQueue commands = new CommandQueue(this);
    private volatile @Nullable NotificationLoop loop;
    private volatile GuestRestraint restraint = new GuestRestraint(0, false);

    GuestBody(GuestBodies host, AdmittedGuest admitted, MemoryPromises.Promise promise, FrameStream stream) {
        this.host = host;
        home = new HomeLink(this, residency, host.server(), stream);
        exitReport = new ExitReport(home);
        construction = new BodyConstruction(host, admitted, promise, commands, home.token());
        capture = new BodyCapture(host, residency);
    }

    @Override
    public ProcessKey key() {
        return construction.key();
    }

    /** Returns the pid of the body in this node's PID namespace, or 0 if the body does not exist yet. */
    int localPid() {
        return construction.localPid();
    }

    /** Returns the counter of the body's forwarded calls. */
    CallMeter meter() {
        return meter;
    }

    @Override
    public boolean isComplete() {
        return residency.isComplete();
    }

    /** Reads the stream until it ends. Afterwards the body has ended, or its home node has reconnected. */
    void serve() {
        home.serve();
    }

    @Override
    public void handleFrame(FrameStream stream, long connectionNumber) throws IOException {
        CommandQueue.HomeCommand command = new CommandQueue.HomeCommand(stream, stream.sequence());
        switch (stream.type()) {
            case Frames.PREPARE -> construction.prepare(command, Wire.prepare(stream.reader()));
            case Frames.OUTLINE -> {
                ProcessOutline outline = ImageCodec.outline(stream.reader());
                commands.enqueue("preparation", command, () -> construction.anticipate(command, outline));
            }
            case Frames.REBUILD -> {
                CapturedProcess image = ImageCodec.capturedProcess(stream.reader());
                commands.enqueue("rebuild", command, () -> rebuild(command, image));
            }
            case Frames.RUN -> {
                List<Long> limits = Wire.limits(stream.reader());
                commands.attempt("start", command, () -> startBody(command, limits));
            }
            case Frames.STOP -> {
                List<String> missing = Wire.texts(stream.reader());
                capture.wantRounds(false);
                if (residency.stop(connectionNumber)) {
                    commands.enqueue(
                            "capture", command, () -> capture.stopAndCapture(command, body(), session(), missing));
                }
            }
            case Frames.CONNECT_PAGES -> {
                FrameReader r = stream.reader();
                String peer = r.string(256);
                int port = r.int32();
                String token = r.string(StreamServer.MAX_TOKEN_BYTES);
                commands.enqueue("connection for the memory", command, () -> {
                    session().mappingWatch().beforeMove();
                    capture.endTracking();
                    capture.connectPages(command, peer, port, token);
                });
            }
            case Frames.PRECOPY -> copyWhileRunning(command, stream.reader());
            case Frames.MEASURE ->
                commands.runInParallel(
                        "measuring the memory",
                        stream,
                        () -> stream.send(
                                Frames.MEASURED, 0, WriteSampler.encode(WriteSampler.measure(List.of(localPid())))));
            case Frames.SEND_PAGES ->
                commands.enqueue("page transfer", command, () -> capture.sendPages(command, body()));
            case Frames.THAW -> {
                capture.wantRounds(false);
                session().emptyPolls().clear(); // the home node may have stopped watching these polls
                int stops = residency.stopCount();
                home.requests().noteFailure(System.nanoTime());
                commands.enqueue("resume", command, () -> capture.thaw(command, body(), session(), stops));
            }
            case Frames.OFFER_BODY -> {
                String node = Wire.text(stream.payload());
                commands.enqueue(
                        "offer of the body",
                        command,
                        () -> command.answer(Frames.BODY_OFFERED, Wire.text(home.offerTo(construction.site(), node))));
            }
            case Frames.RELEASE -> close();
            case Frames.CALL_RESULT -> session().results().handleResult(stream);
            case Frames.POLLS_OUTDATED -> session().emptyPolls().clear();
            case Frames.SIGNALFD_REPORT ->
                session().signals().handleSignalfdReport(stream.payloadLong(0), stream.payloadLong(8));
            case Frames.SIGNAL -> session().signals().receive(stream.sequence(), stream.payload());
            case Frames.MIRROR -> {
                long tid = stream.payloadLong(0);
                int parent = (int) stream.sequence();
                body().tracer().post(() -> session().tracing().continueClone(parent, tid));
            }
            default -> throw new IOException("unexpected frame of type " + stream.type());
        }
    }

    private void copyWhileRunning(CommandQueue.HomeCommand command, FrameReader r) throws IOException {
        String peer = r.string(256);
        int port = r.int32();
        String token = r.string(StreamServer.MAX_TOKEN_BYTES);
        MoveTiming timing = new MoveTiming(r.int64(), r.int64());
        long maxBytesWithoutRounds = r.int64();
        Precopy.Connector target = () -> host.server().client().open(peer, port, token, Frames.PURPOSE_PRECOPY);
        capture.wantRounds(true);
        commands.enqueue(
                "copy of the memory",
                command,
                () -> capture.copyWhileRunning(
                        command, new CopiedBody(body(), session()), target, timing, maxBytesWithoutRounds));
    }

    @Override
    public void lineBroke() {
        capture.wantRounds(false);
        commands.enqueue("end of the copy", new CommandQueue.HomeCommand(home.stream(), 0), capture::endTracking);
    }

    private Session session() {
        Session s = session;
        if (s == null) {
            throw new IllegalStateException("the body does not run yet");
        }
        return s;
    }

    private Body body() {
        return construction.body();
    }

    private void rebuild(CommandQueue.HomeCommand command, CapturedProcess sent) throws IOException {
        Body b = body();
        CapturedProcess image = construction.localImage(sent);
        capture.setSlots(image.image().scratchSlots());
        Notifications notifications = construction.build(command, image);
        try {
            prepareToRun(b, notifications, image);
        } catch (IOException | RuntimeException | Error e) {
            if (loop == null) {
                b.close(); // must come first: without a receiver, the calls of the body would fail
                notifications.close();
            }
            throw e;
        }
        command.answer(Frames.READY, new byte[0]);
    }

    /** Creates everything that the running body needs, so that nothing can fail after the commit. */
    private void prepareToRun(Body b, Notifications notifications, CapturedProcess image) throws IOException {
        host.reached(HostFaultPoint.TARGET_COMPLETE);
        b.tracer()
                .run(() -> b.process()
                        .threads()
                        .forEach(t -> threads.add(t, b.process().hostTid(t))));
        BodyContext context = new BodyContext(
                construction.isOfOtherSite(),
                b,
                threads,
                home,
                residency,
                notifications,
                new PendingCalls(notifications, construction.epoch()),
                meter,
                exitReport);
        startSession(Session.create(
                context, commands, construction.mail(), image.image(), image.usage(), construction.userFiles()));
    }

    private synchronized void startSession(Session s) throws IOException {
        if (!residency.markBuilt()) {
            throw new IOException("the body has ended");
        }
        NotificationLoop calls = new NotificationLoop(s, this::close);
        calls.start();
        loop = calls;
        session = s;
    }

    private void startBody(CommandQueue.HomeCommand command, List<Long> limits) throws IOException {
        Session s = session();
        boolean mayLock = ResourceLimits.apply(localPid(), limits, s.usage().clockOffsetNanos());
        if (s.context().ofOtherSite()) {
            Scheduling.limitToOrdinary(localPid());
        }
        // Runs on the tracer thread, so that RUNNING is sent before any frame about the threads, such as NEED_MIRROR.
        body().tracer().call(() -> {
            body().applySettings(mayLock);
            body().shortenWaits();
            s.tracing().run();
            residency.run();
            s.mail().makeAvailable();
            s.timers().startChecking();
            host.reached(HostFaultPoint.TARGET_STARTED);
            command.answer(Frames.RUNNING, new byte[0]);
            return s;
        });
        Objects.requireNonNull(loop).open(); // the home node accepts no calls before it has received RUNNING
        construction.markArrived();
        host.reportChange();
    }

    @Override
    public byte[] vdso() {
        return body().homeVdso().bytes();
    }

    @Override
    public void changeHome(NextHome.Claim deputy) {
        LOG.info(LogEvent.HOME_RECONNECTED, "guest {} is now {}, because its job has moved", key(), deputy.key());
        construction.changeKey(deputy.key());
        session().signals().restartNumbers();
        if (!Clocks.hasRawLead(deputy.rawLeadNanos())) {
            body().keepRawClock();
        }
        host.reportChange();
    }

    @Override
    public void resendAfterReconnect() {
        Session s = session();
        s.emptyPolls().clear();
        CallMarshal marshal = new CallMarshal(localPid(), body().process().leader());
        s.context().pendingCalls().bySequence().forEach((sequence, call) -> {
            try {
                home.resendCall(sequence, call, marshal);
            } catch (IOException e) {
                LOG.debug("pending call of guest {} not sent again: {}", key(), e.getMessage());
            }
        });
        marshal.close();
        s.signals().cancelSignalledCalls(); // signals may have arrived while the home node could not cancel calls
        home.requests().repeat();
        exitReport.repeat();
        s.mappingWatch().repeatReport();
        body().tracer().post(s.tracing()::repeatMirrorRequests);
    }

    /**
     * Adapts the limits of the body to the memory of the node.
     *
     * @param cleansUp whether buffers that have grown shrink again
     */
    void keepUp(GuestUpkeep.Memory memory, boolean cleansUp) {
        construction.adaptTo(memory, cleansUp);
        if (isRunning()) {
            session().mappingWatch().checkIfBodyHasRun();
        }
        NotificationLoop calls = loop;
        if (cleansUp && calls != null) {
            calls.shrinkBuffers();
            home.shrinkBuffers();
        }
    }

    boolean isRunning() {
        return residency.state() == HostedBody.State.RUNNING;
    }

    /** Applies the restraint of a running body. */
    void restrain(GuestRestraint wanted) {
        if (wanted.memoryBytes() > 0 && wanted.memoryBytes() != restraint.memoryBytes()) {
            construction.limitMemory(wanted.memoryBytes());
        }
        if (wanted.isSuspended() || restraint.isSuspended()) { // repeated, because a failed move ends a suspension
            body().tracer().post(() -> session().tracing().setSuspended(wanted.isSuspended()));
        }
        restraint = wanted;
    }

    /** Asks the home node to take the program back. */
    void requestReturn(HomecomingCause cause) {
        home.requests().request(cause);
    }

    /** Ends the body. {@link #serve} then returns. */
    @Override
    public void close() {
        if (!residency.end()) {
            return;
        }
        if (construction.isOnTracerThread()) { // the body's processes end only after their tracer
            Thread.ofPlatform().daemon().name("release " + key()).start(this::releaseResources);
        } else {
            releaseResources();
        }
    }

    @Override
    public void reconnectTimedOut(long connectionNumber) {
        if (residency.endIfDisconnected(connectionNumber)) {
            LOG.warn(
                    LogEvent.GUEST_KILLED,
                    "ending the body of guest {}: its home node did not reconnect in time",
                    key());
            releaseResources();
        }
    }

    /** Releases everything that belongs to a body that has ended. */
    private synchronized void releaseResources() {
        exitReport.cancel();
        home.close();
        construction.closeBody();
        NotificationLoop calls = loop;
        if (calls != null) {
            calls.open(); // the loop finds that the body is gone, and closes its descriptors
        }
        construction.closePages();
        capture.closePages();
        lineBroke();
        host.removeGuest(this);
    }
}
