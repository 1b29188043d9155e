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
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;
import org.jspecify.annotations.Nullable;

/** The deputy as the target of a move: the deputy becomes the program again. */
final class DeputyTarget implements MoveTarget {
    private static final String HOME_FAILED = "home-failed";

    private final ManagedProcess process;
    private final ManagedProcess.Away away;
    private final MoveProgress progress;
    private final String streamAddress;
    private final MoveContext context;
    private final CompletableFuture<FrameStream> pagesStream = new CompletableFuture<>();
    private @Nullable String pagesToken;
    private @Nullable HomeProcess stopped;
    private MemoryPromises.@Nullable Promise promise;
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
        return new Preparation(new PagesAddress(streamAddress, server.port(), pagesToken), TargetFiles.ALL);
    }

    @Override
    public void receiveImage(CapturedProcess captured) throws MoveFailed {
        ProcessImage image = captured.image();
        rollback = null;
        away.loop().stop();
        away.link().readByLoop(false);
        context.journal()
                .recordAway(process, process.epoch(), image, away.location().withStage(Stage.RETURNING));
        stopped = stopThreads(image);
        rollback = () -> serveAgain(stopped().parkAgain(image), image);
        promise = context.promises().promise(captured.pageRuns().bytes());
        promise.takenBy(process.pid());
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
            stopped().layOut(localImage(captured.image()), captured.pageRuns());
            try (FrameStream pages = pagesStream.get(HostLink.STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                PageRound.Headers headers = () -> away.link().frames().pageRound(pages.socket(), captured.pageRuns());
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
            endPromise();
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

    private void endPromise() {
        if (promise != null) {
            promise.close();
            promise = null;
        }
    }

    @Override
    public void close() {
        endPromise();
        if (pagesToken != null) {
            context.server().revokeToken(pagesToken);
        }
        CompletableFuture<?> unusedClosing = pagesStream.thenAccept(FrameStream::close);
        if (stopped != null) {
            stopped.close();
        }
    }
}
