package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.capture.CaptureSequence;
import org.fulcrum.runtime.capture.StoppedProcess;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.CommandLine;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.ProcessAtHome;
import org.fulcrum.runtime.wire.Frames;
import org.jspecify.annotations.Nullable;

/** The process at home as the source of a move. */
final class HomeSource implements MoveSource, StoppedProcess {
    private static final String NEW_PRIVILEGES =
            "the process has just started a program with more rights than its user";

    private final ManagedProcess process;
    private final MoveProgress progress;
    private final MoveContext context;
    private final HomeProcess.CrashRecord record;
    private final Precopy precopy = new Precopy();
    private Runnable afterCommit = () -> {};
    private @Nullable FrameStream pagesStream;
    private @Nullable HomeProcess frozen;
    /** The state with which the program resumes if the move fails; null before the capture. */
    private @Nullable ProcessImage capturedImage;

    private MemoryPeaks peaks = MemoryPeaks.NONE;

    HomeSource(ManagedProcess process, MoveProgress progress, MoveContext context) {
        this.process = process;
        this.progress = progress;
        this.context = context;
        record = context.journal().crashRecord(process, process.epoch());
    }

    /** Returns the frozen process. */
    HomeProcess frozen() {
        return Objects.requireNonNull(frozen, "the process is not frozen yet");
    }

    @Override
    public void connectPages(PagesAddress target) throws MoveFailed {
        try {
            pagesStream =
                    context.server().client().open(target.host(), target.port(), target.token(), Frames.PURPOSE_PAGES);
        } catch (IOException e) {
            throw new MoveFailed(
                    "unreachable", "cannot connect to " + target.host() + " to send the memory: " + e.getMessage());
        }
    }

    @Override
    public void copyWhileRunning(PagesAddress target) throws MoveFailed {
        if (!Precopy.needsRounds(process.pid(), progress.maxBytesWithoutRounds(), progress.timing())) {
            return;
        }
        try {
            progress.continues(precopy.run(
                    Map.of(0, new ProcessAtHome(process.pid(), record, this::stopBlocker)),
                    List.of(),
                    () -> context.server()
                            .client()
                            .open(target.host(), target.port(), target.precopyToken(), Frames.PURPOSE_PRECOPY),
                    progress.timing(),
                    progress));
        } catch (IOException e) {
            throw new MoveFailed("pages", "cannot copy the memory to " + progress.to() + ": " + e.getMessage());
        } catch (RuntimeException | Error e) {
            throw new MoveBroken(e); // the process may be held in its waiting loop
        }
        // The examination is old by now. The capture checks mappings and descriptors again, but not the rest.
        Optional<Reason> blocker = Preflight.stopBlocker(process.pid());
        if (blocker.isPresent() || !process.survives()) {
            throw new MoveFailed(
                    blocker.map(Reason::code).orElse("ended"),
                    blocker.map(Reason::text).orElse("the process has ended"),
                    !process.survives());
        }
    }

    private Optional<String> stopBlocker() {
        return !process.wasPrivilegedAtOrder() && process.isPrivileged()
                ? Optional.of(NEW_PRIVILEGES)
                : Preflight.stopBlocker(process.pid()).map(Reason::text);
    }

    /** Sets work that must follow the commit, when the program runs and its calls are served. */
    void afterCommit(Runnable work) {
        afterCommit = work;
    }

    @Override
    public void freeze() {
        process.saveCommand(CommandLine.of(process.pid()));
        try {
            frozen = HomeProcess.freeze(process.pid(), record);
        } catch (RuntimeException | Error e) {
            throw new MoveBroken(e); // the process may be held in its waiting loop
        }
    }

    @Override
    public CapturedProcess capture(TargetFiles files) throws MoveFailed {
        if (!process.wasPrivilegedAtOrder() && process.isPrivileged()) {
            throw new MoveFailed(Finding.PRIVILEGED.code(), NEW_PRIVILEGES);
        }
        return CaptureSequence.capture(this, files::missingFor, precopy.selectorOf(0));
    }

    @Override
    public int localPid() {
        return process.pid();
    }

    @Override
    public ProcessImage readImage() {
        peaks = UsageReader.peaks(process.pid()); // before the capture maps the scratch region
        capturedImage = frozen().capture(record);
        return capturedImage;
    }

    @Override
    public ProcessImage forTarget(ProcessImage actual) {
        return context.mailboxes().imageForMove(process.key(), actual);
    }

    @Override
    public void sealMailbox() {
        context.mailboxes().seal(process.key(), process.uid());
    }

    @Override
    public ProcessUsage usage(ProcessImage image) {
        return frozen().usage().withPeaks(peaks).plus(usedAway(image));
    }

    /** Returns the usage on other nodes. An execve(2) removes the program's copy, and also resets the peaks. */
    private ProcessUsage usedAway(ProcessImage image) {
        ProcessUsage stored = process.usedAway();
        return frozen().usedAway(image)
                .map(copy -> copy.withPeaks(stored.peaks()))
                .orElseGet(() -> stored.withPeaks(MemoryPeaks.NONE));
    }

    @Override
    public void sendPages(PageRuns pages) throws MoveFailed {
        try {
            frozen().send(
                            Objects.requireNonNull(pagesStream).socket(),
                            new PageRound(pages, true),
                            progress::bytesDone);
        } catch (IOException e) {
            throw new MoveFailed("pages", "cannot send the memory to " + progress.to() + ": " + e.getMessage());
        }
    }

    @Override
    public void awaitPagesSent(PageRuns pages) {
        // sendPages has sent all pages
    }

    @Override
    public void thaw() {
        if (frozen == null) {
            return;
        }
        process.allowWrites();
        context.mailboxes().unseal(process.key(), process.uid());
        if (capturedImage == null) {
            frozen.detach(record);
        } else {
            frozen.thaw(capturedImage, record);
        }
    }

    @Override
    public void release() {
        afterCommit.run(); // the process stays, as the deputy
    }

    @Override
    public void close() {
        try {
            if (frozen != null) {
                frozen.close();
            }
        } finally {
            precopy.close();
            if (pagesStream != null) {
                pagesStream.close();
            }
        }
    }
}
