package org.fulcrum.runtime.move;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.FrameStream;
import org.fulcrum.runtime.linux.HomeProcess;
import org.fulcrum.runtime.linux.PageTransfer;
import org.fulcrum.runtime.linux.TraceeEnded;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;

/** Brings a process home: its deputy becomes the program again. One instance carries out one move, on one thread. */
final class Homecoming {
    private final ManagedProcess process;
    private final MoveProgress progress;
    private final StreamServer server;
    private final EngineSettings settings;
    private final MoveContext context;
    private final Journal journal;
    private final FaultPoints faults;
    private final Mailboxes mailboxes;
    private final CompletableFuture<FrameStream> pagesStream = new CompletableFuture<>();

    Homecoming(ManagedProcess process, MoveProgress progress, EngineSettings settings, MoveContext context) {

        this.process = process;
        this.progress = progress;
        server = context.server();
        this.settings = settings;
        this.context = context;
        journal = context.journal();
        faults = context.faults();
        mailboxes = context.mailboxes();
    }

    /** Carries out the move and returns its result. */
    MoveResult carryOut(ManagedProcess.Away away) {
        return MoveEnd.resultOf(process, () -> {
            String token = server.issueToken(
                    Frames.PURPOSE_PAGES,
                    server.holderAt(away.link().stream()),
                    HostLink.STEP_TIMEOUT_MILLIS,
                    pagesStream::complete);
            try {
                comeHome(away, token);
            } finally {
                server.revokeToken(token);
                CompletableFuture<?> unusedClosing = pagesStream.thenAccept(FrameStream::close);
            }
            return MoveEnd.succeed(process, progress);
        });
    }

    private void comeHome(ManagedProcess.Away away, String pagesToken) throws MoveFailed {
        HostLink source = away.link();
        CapturedProcess captured;
        try {
            source.connectPages(settings.streamAddress(), server.port(), pagesToken);
            progress.phase(MovePhase.FREEZE);
            progress.programFrozen();
            away.pauseSignals();
            captured = source.stopBody(List.of(), away.image(), server);
        } catch (MoveFailed e) {
            away.thaw();
            throw e;
        }
        faults.reached(FaultPoint.RETURN_STOPPED);
        away.loop().stop();
        source.readByLoop(false);
        journal.recordAway(
                process, process.epoch(), captured.image(), away.location().withStage(Stage.RETURNING));
        HomeProcess target = stopDeputy(away, captured);
        faults.reached(FaultPoint.RETURN_IN_HAND);
        try {
            receiveMemory(source, captured, target);
        } catch (MoveFailed e) {
            parkAgain(away, captured, target, e);
            throw e;
        } catch (RuntimeException e) {
            MoveFailed failed = new MoveFailed("home-failed", "cannot restore the program at home: " + e.getMessage());
            parkAgain(away, captured, target, failed);
            throw failed;
        }
        faults.reached(FaultPoint.RETURN_RECEIVED);
        progress.phase(MovePhase.COMMIT);
        process.usedAway(captured.usage().missingIn(target.usage()));
        target.finishMemory(captured.image());
        process.allowWrites(); // the program may open its mapped files for writing as soon as it runs
        ProcessImage image = process.settingsWatch().keepChangesIn(captured.image());
        target.resume(image, process.usedAway(), journal.crashRecord(process, process.epoch() + 1));
        mailboxes.showMailbox(process.key(), process.uid());
        progress.programResumed();
        process.commit(null);
        faults.reached(FaultPoint.RETURN_COMMITTED);
        progress.phase(MovePhase.RESUME);
        source.release();
    }

    private void receiveMemory(HostLink source, CapturedProcess captured, HomeProcess target) throws MoveFailed {
        progress.phase(MovePhase.STREAM);
        progress.bytesTotal(PageTransfer.bytes(captured.pageRuns()));
        source.sendPages();
        target.layOut(localImage(captured.image()), captured.pageRuns());
        try (FrameStream pages = pagesStream.get(HostLink.STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            target.receive(pages.socket(), progress::bytesDone);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new MoveFailed("pages", "cannot receive the memory from " + source.node() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MoveFailed("interrupted", "the move was interrupted");
        }
        source.await(Frames.PAGES_SENT, HostLink.STEP_TIMEOUT_MILLIS);
    }

    private ProcessImage localImage(ProcessImage image) throws MoveFailed {
        try {
            return mailboxes
                    .prepareHomecoming(process.key(), image, process.uid(), process.gid())
                    .image();
        } catch (IOException e) {
            throw new MoveFailed("home-failed", "cannot prepare the mailbox of the process: " + e.getMessage());
        }
    }

    /**
     * Stops the deputy's threads. If this fails, for example because a debugger traces them, the deputy continues to
     * serve the body.
     */
    private HomeProcess stopDeputy(ManagedProcess.Away away, CapturedProcess captured) throws MoveFailed {
        try {
            return HomeProcess.unpark(away.deputy(), captured.image());
        } catch (TraceeEnded e) {
            throw e;
        } catch (RuntimeException e) {
            resumeBody(away, captured, away.deputy());
            throw new MoveFailed("home-failed", "cannot stop the threads of the deputy: " + e.getMessage());
        }
    }

    /** Turns the process at home into a deputy again after a failure. The body still has the complete program. */
    private void parkAgain(ManagedProcess.Away away, CapturedProcess captured, HomeProcess target, MoveFailed cause) {
        try {
            resumeBody(away, captured, target.parkAgain(captured.image()));
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
            target.close();
        }
    }

    /** Resumes the body on its host, with this deputy to make its calls. */
    private void resumeBody(ManagedProcess.Away away, CapturedProcess captured, Deputy deputy) {
        HostLink link = away.link();
        link.readByLoop(true);
        journal.recordAway(process, process.epoch(), captured.image(), away.location());
        DeputyLoop loop = DeputyLoops.create(process, deputy, link, context, false);
        ManagedProcess.Away resumed = new ManagedProcess.Away(deputy, loop, link, captured.image(), away.location());
        process.setAway(resumed);
        loop.start();
        resumed.thaw();
    }
}
