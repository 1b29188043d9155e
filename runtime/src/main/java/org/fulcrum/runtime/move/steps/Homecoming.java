package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;

/** Brings a process home: its deputy becomes the program again. One instance carries out one move, on one thread. */
public final class Homecoming {
    private final ManagedProcess process;
    private final MoveProgress progress;
    private final StreamServer server;
    private final EngineSettings settings;
    private final MoveContext context;
    private final Journal journal;
    private final FaultPoints faults;
    private final Mailboxes mailboxes;
    private final CompletableFuture<FrameStream> pagesStream = new CompletableFuture<>();

    public Homecoming(ManagedProcess process, MoveProgress progress, EngineSettings settings, MoveContext context) {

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
    public MoveResult carryOut(ManagedProcess.Away away) {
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
            captured = source.stopBody(process.pid(), List.of(), away.image(), server);
            faults.reached(FaultPoint.RETURN_STOPPED);
        } catch (MoveFailed | RuntimeException | Error e) {
            MoveBroken.unlessRolledBack(e, away::thaw);
            throw e;
        }
        try {
            replaceDeputy(away, captured);
        } catch (RuntimeException | Error e) {
            throw new MoveBroken(e);
        } finally {
            if (process.away() == null) {
                source.release();
            }
        }
    }

    /** Turns the deputy into the program. After a {@link MoveFailed}, the body runs again. */
    private void replaceDeputy(ManagedProcess.Away away, CapturedProcess captured) throws MoveFailed {
        away.loop().stop();
        away.link().readByLoop(false);
        journal.recordAway(
                process, process.epoch(), captured.image(), away.location().withStage(Stage.RETURNING));
        try (HomeProcess target = stopDeputy(away, captured)) {
            restoreMemory(away, captured, target);
            process.usedAway(captured.usage().missingIn(target.usage()));
            target.finishMemory();
            process.allowWrites(); // the program may open its mapped files for writing as soon as it runs
            ProcessImage image = process.settingsWatch().keepChangesIn(captured.image());
            faults.reached(FaultPoint.RETURN_REBUILT);
            target.resume(image, process.usedAway(), journal.crashRecord(process, process.epoch() + 1));
        }
        mailboxes.showMailbox(process.key(), process.uid());
        progress.programResumed();
        process.commit(null);
        faults.reached(FaultPoint.RETURN_COMMITTED);
        progress.phase(MovePhase.RESUME);
    }

    private void restoreMemory(ManagedProcess.Away away, CapturedProcess captured, HomeProcess target)
            throws MoveFailed {
        try (MemoryPromises.Promise promise =
                context.promises().promise(captured.pageRuns().bytes())) {
            promise.takenBy(process.pid());
            faults.reached(FaultPoint.RETURN_IN_HAND);
            receiveMemory(away.link(), captured, target);
            faults.reached(FaultPoint.RETURN_RECEIVED);
        } catch (MoveFailed e) {
            parkAgain(away, captured, target, e);
            throw e;
        } catch (RuntimeException | Error e) {
            parkAgain(away, captured, target, e);
            throw new MoveFailed("home-failed", "cannot restore the program at home: " + Failures.describe(e));
        }
        progress.phase(MovePhase.COMMIT);
    }

    private void receiveMemory(HostLink source, CapturedProcess captured, HomeProcess target) throws MoveFailed {
        progress.phase(MovePhase.STREAM);
        progress.bytesTotal(captured.pageRuns().bytes());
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
    private void parkAgain(ManagedProcess.Away away, CapturedProcess captured, HomeProcess target, Throwable cause) {
        MoveBroken.unlessRolledBack(cause, () -> resumeBody(away, captured, target.parkAgain(captured.image())));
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
