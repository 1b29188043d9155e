package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.deputy.ListenerCalls;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.precopy.PrecopyReceiver;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The deputy as the target of a move: the deputy becomes the program again. */
final class DeputyTarget implements MoveTarget, PrecopyReceiver.Target {
    private static final Logger LOG = LoggerFactory.getLogger(DeputyTarget.class);
    private static final String HOME_FAILED = "home-failed";

    private final ManagedProcess process;
    private final ManagedProcess.Away away;
    private final MoveProgress progress;
    private final String streamAddress;
    private final MoveContext context;
    private final CompletableFuture<FrameStream> pagesStream = new CompletableFuture<>();
    private @Nullable String pagesToken;
    private @Nullable HomeProcess stopped;
    private @Nullable PrecopyReceiver precopy;
    private Adoption unstaged = Adoption.NONE;

    private final MemoryPromises.Promise promise;
    /** Makes the deputy serve its body again. Null while only a takeover from the journal can do this. */
    private @Nullable Runnable rollback = () -> {};

    DeputyTarget(
            ManagedProcess process,
            ManagedProcess.Away away,
            MoveProgress progress,
            String streamAddress,
            MoveContext context) {
        this.process = process;
        this.away = away;
        this.progress = progress;
        this.streamAddress = streamAddress;
        this.context = context;
        promise = context.promises().promise(0);
        promise.takenBy(process.pid());
    }

    @Override
    public void connect() {
        // the deputy is on this node
    }

    @Override
    public Preparation prepare() {
        StreamServer server = context.server();
        pagesToken = server.issueToken(
                Frames.PURPOSE_PAGES,
                server.holderAt(away.link().stream()),
                HostLink.STEP_TIMEOUT_MILLIS,
                pagesStream::complete);
        progress.onCancel(() -> {
            CompletableFuture<?> unusedCut = pagesStream.thenAccept(FrameStream::cut);
        });
        // The copied memory would count towards a limit, and calls of the program could fail.
        if (!ResourceLimits.limitsMappings(process.pid())) {
            precopy = new PrecopyReceiver(server, server.holderAt(away.link().stream()), this);
        }
        return new Preparation(
                new PagesAddress(streamAddress, server.port(), pagesToken, precopy == null ? "" : precopy.token()),
                TargetFiles.ALL);
    }

    @Override
    public StagedMemory stage(int id) throws IOException {
        if (id != 0) {
            throw new IOException("a deputy is only one process");
        }
        ListenerCalls listener = away.deputy().listenerCalls();
        return new StagedMemory(process.pid(), listener::call, listener.openMemory());
    }

    @Override
    public void anticipate() throws MoveFailed {
        try {
            unstaged = Adoption.withoutPages(process.pid());
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    /** A program may always come home. */
    @Override
    public void admit(long bytes) {
        promise.raise(bytes, () -> Long.MAX_VALUE);
    }

    @Override
    public void receiveImage(CapturedProcess captured) throws MoveFailed {
        ProcessImage image = captured.image();
        if (precopy != null) {
            precopy.endRounds();
        }
        rollback = null;
        away.loop().stop();
        away.link().readByLoop(false);
        context.journal()
                .recordAway(process, process.epoch(), image, away.location().withStage(Stage.RETURNING));
        stopped = stopThreads(image);
        rollback = () -> serveAgain(stopped().parkAgain(image), image);
        admit(captured.bytes());
    }

    /** Stops the deputy's threads. This fails if a debugger traces them, for example. */
    private HomeProcess stopThreads(ProcessImage image) throws MoveFailed {
        try {
            return HomeProcess.unpark(away.deputy(), image);
        } catch (TraceeEnded e) {
            throw e;
        } catch (RuntimeException e) {
            rollback = () -> serveAgain(away.deputy(), image);
            throw new MoveFailed(HOME_FAILED, "cannot stop the threads of the deputy: " + e.getMessage());
        }
    }

    private HomeProcess stopped() {
        return Objects.requireNonNull(stopped, "the deputy is not stopped");
    }

    /** Creates the mappings while the first pages are on their way, and then receives the pages. */
    @Override
    public void receivePages(CapturedProcess captured) throws MoveFailed {
        try {
            Adoption adoption = precopy == null ? Adoption.NONE : precopy.adopt(0, captured);
            stopped()
                    .layOut(
                            localImage(captured.image()),
                            captured.pageRuns(),
                            adoption.equals(Adoption.NONE) ? unstaged : adoption,
                            away.link().vdso());
            try (FrameStream pages = pagesStream.get(HostLink.STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                PageRound.Headers headers = () -> PageRound.read(pages.socket());
                stopped().receive(pages.socket(), headers, progress::bytesDone);
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new MoveFailed(
                    "pages", "cannot receive the memory from " + away.link().node() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MoveFailed("interrupted", "the move was interrupted");
        } catch (RuntimeException | Error e) {
            throw new MoveFailed(HOME_FAILED, "cannot restore the program at home: " + Failures.describe(e));
        } finally {
            promise.close();
        }
    }

    private ProcessImage localImage(ProcessImage image) throws MoveFailed {
        try {
            return context.mailboxes()
                    .prepareHomecoming(process.key(), image, process.uid(), process.gid())
                    .image();
        } catch (IOException e) {
            throw new MoveFailed(HOME_FAILED, "cannot prepare the mailbox of the process: " + e.getMessage());
        }
    }

    @Override
    public void complete(CapturedProcess captured) {
        rollback = null;
        process.usedAway(captured.usage().missingIn(stopped().usage()));
        stopped().finishMemory();
    }

    /** Writes the commit to a crash record, and then resumes the program, untraced. */
    void resume(ProcessImage image, HomeProcess.CrashRecord record) {
        try (HomeProcess program = stopped()) {
            stopped = null;
            program.resume(image, process.usedAway(), record);
        }
    }

    @Override
    public boolean undo() {
        if (rollback == null) {
            return false;
        }
        rollback.run();
        return true;
    }

    private void serveAgain(Deputy deputy, ProcessImage image) {
        HostLink link = away.link();
        link.readByLoop(true);
        context.journal().recordAway(process, process.epoch(), image, away.location());
        DeputyLoop loop = DeputyLoops.create(process, deputy, link, context, false);
        process.setAway(new ManagedProcess.Away(deputy, loop, link, image, away.location()));
        loop.start();
    }

    @Override
    public void abandon(boolean committed) {
        // the process at home stays, as the deputy or as the program
    }

    /** Frees the copied memory in a deputy that still serves calls. If it was stopped, parking has freed its memory. */
    private void discardCopy(PrecopyReceiver receiver) {
        try (receiver) {
            receiver.discard();
        } catch (KernelException stoppedOrEnded) {
            LOG.debug("deputy {} executes no more calls", process.key(), stoppedOrEnded);
        }
    }

    @Override
    public void close() {
        if (precopy != null) {
            discardCopy(precopy);
        }
        promise.close();
        if (pagesToken != null) {
            context.server().revokeToken(pagesToken);
        }
        CompletableFuture<?> unusedClosing = pagesStream.thenAccept(FrameStream::close);
        if (stopped != null) {
            stopped.close();
        }
    }
}
