package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.files.ReadLeases;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.CommandLine;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.MissingFiles;

/**
 * Moves a process from its home to the body that a host has prepared. The process at home becomes the deputy. One
 * instance carries out one move, on one thread.
 */
final class Departure {
    private static final ProcessImage NO_IMAGE =
            new ProcessImage(0, 0, 0, List.of(), List.of(), new byte[0], List.of(), new byte[0], List.of(), "");

    private final ManagedProcess process;
    private final MoveProgress progress;
    private final NewBody body;
    private final HostLink link;
    private final MoveContext context;
    private final Journal journal;
    private final FaultPoints faults;
    private final Mailboxes mailboxes;

    Departure(ManagedProcess process, MoveProgress progress, MoveContext context, NewBody body) {
        this.process = process;
        this.progress = progress;
        this.body = body;
        link = body.link();
        this.context = context;
        journal = context.journal();
        faults = context.faults();
        mailboxes = context.mailboxes();
    }

    /** Carries out the move. If a step fails, the program resumes at home. */
    void carryOut() throws MoveFailed {
        faults.reached(FaultPoint.DEPART_PREPARED);
        try (FrameStream pages = openPages(body.pagesAddress())) {
            progress.phase(MovePhase.FREEZE);
            process.saveCommand(CommandLine.of(process.pid()));
            progress.programFrozen();
            HomeProcess.CrashRecord record = journal.crashRecord(process, process.epoch());
            try (HomeProcess source = freeze(record)) {
                FrozenProcess frozen = new FrozenProcess(source, record);
                ProcessImage image;
                try {
                    image = moveFrozen(frozen, pages);
                } catch (MoveFailed | RuntimeException | Error e) {
                    MoveBroken.unlessRolledBack(e, frozen::thaw);
                    throw e;
                }
                try {
                    becomeDeputy(source, image);
                } catch (RuntimeException | Error e) {
                    throw new MoveBroken(e);
                }
            }
        }
    }

    private HomeProcess freeze(HomeProcess.CrashRecord record) {
        try {
            return HomeProcess.freeze(process.pid(), record);
        } catch (RuntimeException | Error e) {
            throw new MoveBroken(e); // the process may be held in its waiting loop
        }
    }

    private FrameStream openPages(NewBody.PagesAddress address) throws MoveFailed {
        try {
            return context.server()
                    .client()
                    .open(address.host(), address.port(), address.token(), Frames.PURPOSE_PAGES);
        } catch (IOException e) {
            throw new MoveFailed(
                    "unreachable", "cannot connect to " + address.host() + " to send the memory: " + e.getMessage());
        }
    }

    /** Makes all steps up to the commit. Returns the image with which the program has left. */
    private ProcessImage moveFrozen(FrozenProcess frozen, FrameStream pages) throws MoveFailed {
        faults.reached(FaultPoint.DEPART_FROZEN);
        if (!process.wasPrivilegedAtOrder() && process.isPrivileged()) {
            throw new MoveFailed(
                    Finding.PRIVILEGED.code(), "the process has just started a program with more rights than its user");
        }
        ProcessImage image = frozen.capture();
        checkMappings(image);
        faults.reached(FaultPoint.DEPART_CAPTURED);
        body.layOut(frozen.captured);
        sendPages(frozen, pages);
        body.awaitReady();
        faults.reached(FaultPoint.DEPART_READY);
        DescriptorTable descriptors = frozen.source.descriptors();
        checkDescriptors(descriptors);
        process.settingsWatch().expectDeparted(image); // must precede run(), which reads the limits for the host
        body.run(process.pid(), descriptors.signalfdMask());
        faults.reached(FaultPoint.DEPART_RUNNING);
        frozen.source.reserveDeputy();
        faults.reached(FaultPoint.DEPART_RESERVED);
        link.failIfHostGone();
        journal.recordAway(process, process.epoch() + 1, image, body.location(Stage.PARKING));
        link.markCommitted();
        return image;
    }

    /**
     * Checks the frozen process again. The program ran after the examination, so it may have mapped something that
     * cannot move, or shared memory with a child.
     */
    private void checkMappings(ProcessImage image) throws MoveFailed {
        try {
            process.preventWrites(ReadLeases.acquire(process.pid(), image.mappings()));
        } catch (ReadLeases.FileOpenForWriting e) {
            Reason written = Preflight.writtenFileBlocker(e);
            throw new MoveFailed(written.code(), written.text());
        }
        Optional<Reason> blocker = Preflight.firstMappingBlocker(process.pid(), image.mappings());
        if (blocker.isPresent()) {
            throw new MoveFailed(blocker.get().code(), blocker.get().text());
        }
    }

    /**
     * Checks the descriptors of the frozen process. The program ran after the examination, so it may have opened a
     * descriptor that forbids the move.
     */
    private static void checkDescriptors(DescriptorTable descriptors) throws MoveFailed {
        for (Reason blocker : Preflight.descriptorBlockers(descriptors)) {
            throw new MoveFailed(blocker.code(), blocker.text());
        }
    }

    private void sendPages(FrozenProcess frozen, FrameStream pages) throws MoveFailed {
        try {
            frozen.source.send(pages.socket(), frozen.captured.pageRuns(), progress::bytesDone);
            faults.reached(FaultPoint.DEPART_SENT);
        } catch (IOException e) {
            throw new MoveFailed("pages", "cannot send the memory to " + link.node() + ": " + e.getMessage());
        }
    }

    private void becomeDeputy(HomeProcess source, ProcessImage image) {
        faults.reached(FaultPoint.DEPART_COMMITTED);
        Deputy deputy = source.park(image);
        try {
            mailboxes.hideMailbox(process.key(), process.uid());
            link.readByLoop(true);
            Journal.AwayLocation parked = body.location(Stage.PARKED);
            journal.recordAway(process, process.epoch() + 1, image, parked);
            faults.reached(FaultPoint.DEPART_PARKED);
            DeputyLoop loop = DeputyLoops.create(process, deputy, link, context, true);
            process.commit(new ManagedProcess.Away(deputy, loop, link, image, parked));
            loop.start();
        } catch (RuntimeException | Error e) {
            deputy.close();
            throw e;
        }
    }

    /** The frozen process at home, with everything that is needed to resume the process if the move fails. */
    private final class FrozenProcess {
        private final HomeProcess source;
        private final HomeProcess.CrashRecord record;
        private CapturedProcess captured = new CapturedProcess(NO_IMAGE, PageRuns.NONE, List.of());

        FrozenProcess(HomeProcess source, HomeProcess.CrashRecord record) {
            this.source = source;
            this.record = record;
        }

        ProcessImage capture() {
            MemoryPeaks peaks = UsageReader.peaks(process.pid()); // before the capture maps the scratch region
            ProcessImage image = source.capture(record);
            captured = new CapturedProcess(image, PageRuns.NONE, List.of());
            image = Mailboxes.imageForMove(process.key(), image);
            mailboxes.seal(process.key(), process.uid()); // must happen before the search for changed pages

            Map<Vma, Long> whole =
                    MissingFiles.wholeMappings(process.pid(), image.mappings(), body.missingFiles(image.mappings()));
            PageRuns runs = source.changedPages(image, whole);
            ProcessUsage usage = source.usage().withPeaks(peaks).plus(usedAway(image));
            captured = new CapturedProcess(image, runs, new ArrayList<>(whole.keySet()), usage);
            return image;
        }

        /** Returns the usage on other nodes. An execve(2) removes the program's copy, and also resets the peaks. */
        private ProcessUsage usedAway(ProcessImage image) {
            ProcessUsage stored = process.usedAway();
            return source.usedAway(image)
                    .map(copy -> copy.withPeaks(stored.peaks()))
                    .orElseGet(() -> stored.withPeaks(MemoryPeaks.NONE));
        }

        void thaw() {
            process.allowWrites();
            mailboxes.unseal(process.key(), process.uid());
            if (captured.image().pid() == 0) {
                source.detach(record);
            } else {
                source.thaw(captured.image(), record);
            }
        }
    }
}
