package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Frames;

/**
 * Moves a process from one host to the body that the next host has prepared. The pages go directly to the next host.
 * Everything else goes through the home node. One instance carries out one move, on one thread.
 */
final class OnwardMove {
    /** Slowest transfer of pages for which the home node waits: 1 MB/s. The hosts notice a stalled transfer. */
    private static final long MIN_BYTES_PER_MILLI = 1_000;

    private final ManagedProcess process;
    private final MoveProgress progress;
    private final NewBody body;
    private final HostLink link;
    private final MoveContext context;
    private final Journal journal;
    private final FaultPoints faults;

    OnwardMove(ManagedProcess process, MoveProgress progress, MoveContext context, NewBody body) {
        this.process = process;
        this.progress = progress;
        this.body = body;
        link = body.link();
        this.context = context;
        journal = context.journal();
        faults = context.faults();
    }

    /** Carries out the move. If a step fails, the program resumes on the host that it was about to leave. */
    void carryOut(ManagedProcess.Away away) throws MoveFailed {
        ProcessImage image;
        try {
            NewBody.PagesAddress target = body.pagesAddress();
            away.link().connectPages(target.host(), target.port(), target.token());
            faults.reached(FaultPoint.ONWARD_PREPARED);
            progress.phase(MovePhase.FREEZE);
            progress.programFrozen();
            away.pauseSignals();
            Set<String> missing = body.missingFiles(mappedFiles(away));
            CapturedProcess captured = away.link().stopBody(process.pid(), missing, away.image(), context.server());
            checkFiles(captured.image(), missing);
            CompletableFuture<DescriptorTable> descriptors = DescriptorTable.readInBackground(process.pid());
            faults.reached(FaultPoint.ONWARD_STOPPED);
            body.layOut(captured);
            sendPages(away.link(), captured);
            faults.reached(FaultPoint.ONWARD_SENT);
            body.awaitReady();
            faults.reached(FaultPoint.ONWARD_READY);
            body.run(process.pid(), descriptors.join().signalfdMask());
            faults.reached(FaultPoint.ONWARD_RUNNING);
            image = captured.image();
            link.failIfHostGone();
            journal.recordAway(process, process.epoch() + 1, image, body.location(Stage.PARKED));
            link.markCommitted();
        } catch (MoveFailed | RuntimeException | Error e) {
            MoveBroken.unlessRolledBack(e, away::thaw);
            throw e;
        }
        try {
            switchToNewHost(away, image);
            faults.reached(FaultPoint.ONWARD_COMMITTED);
        } catch (RuntimeException | Error e) {
            throw new MoveBroken(e);
        } finally {
            away.link().release();
        }
    }

    /** Returns the mappings with which the program arrived on its host, and those that the deputy has by now. */
    private List<Vma> mappedFiles(ManagedProcess.Away away) throws MoveFailed {
        try {
            List<Vma> mappings = new ArrayList<>(away.image().mappings());
            mappings.addAll(ProcFs.mappings(process.pid()));
            return mappings;
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    /** Fails if the program mapped a file just before it was stopped. The next host was not asked about this file. */
    private void checkFiles(ProcessImage image, Set<String> missing) throws MoveFailed {
        List<Vma> files = image.mappings().stream()
                .filter(Vma::fileBacked)
                .map(v -> v.withPath(v.filePath()))
                .toList();
        if (!missing.containsAll(body.missingFiles(files))) {
            throw new MoveFailed("new-file", "the program has just mapped another file; try again");
        }
    }

    private void sendPages(HostLink source, CapturedProcess captured) throws MoveFailed {
        source.sendPages();
        long bytes = captured.pageRuns().bytes();
        source.await(Frames.PAGES_SENT, HostLink.STEP_TIMEOUT_MILLIS + bytes / MIN_BYTES_PER_MILLI);
        progress.bytesDone(bytes);
    }

    private void switchToNewHost(ManagedProcess.Away former, ProcessImage image) {
        Journal.AwayLocation location = body.location(Stage.PARKED);
        link.readByLoop(true);
        process.commit(new ManagedProcess.Away(former.deputy(), former.loop(), link, image, location));
        switchLoop(former, image, location);
    }

    /**
     * Switches the deputy's loop to the new stream. If the old stream broke, its loop has ended, and a new loop starts.
     */
    private void switchLoop(ManagedProcess.Away former, ProcessImage image, Journal.AwayLocation location) {
        if (former.loop().switchTo(link.stream(), link, image.tids())) {
            former.loop().resumeSignals();
            return;
        }
        former.loop().stop();
        DeputyLoop loop = DeputyLoops.create(process, former.deputy(), link, context, false);
        process.setAway(new ManagedProcess.Away(former.deputy(), loop, link, image, location));
        loop.start();
    }
}
