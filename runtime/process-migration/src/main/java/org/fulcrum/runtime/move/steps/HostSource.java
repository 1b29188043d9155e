package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;

/**
 * A body on its host as the source of a move. The pages go directly to the target, and the image goes to the home node.
 */
final class HostSource implements MoveSource {
    /** Slowest transfer of pages for which the home node waits: 250 kB/s. The hosts notice a stalled transfer. */
    private static final long MIN_BYTES_PER_MILLI = 250;

    private final ManagedProcess process;
    private final ManagedProcess.Away away;
    private final MoveProgress progress;
    private final StreamServer server;

    HostSource(ManagedProcess process, ManagedProcess.Away away, MoveProgress progress, StreamServer server) {
        this.process = process;
        this.away = away;
        this.progress = progress;
        this.server = server;
    }

    @Override
    public void connectPages(PagesAddress target) throws MoveFailed {
        away.link().connectPages(target.host(), target.port(), target.token());
    }

    @Override
    public void copyWhileRunning(PagesAddress target) throws MoveFailed {
        if (target.precopyToken().isEmpty()
                || !away.link().hasCommonProtocol()
                || progress.timing().withinMillis() == 0) {
            return;
        }
        try {
            away.link()
                    .copyWhileRunning(
                            target.host(),
                            target.port(),
                            target.precopyToken(),
                            progress.timing(),
                            progress.maxBytesWithoutRounds(),
                            status -> progress.continues(status) && !process.needsHome());
        } catch (IOException e) {
            throw new MoveFailed("pages", "cannot copy the memory to " + progress.to() + ": " + e.getMessage());
        }
        // A program that waits for its home node must not wait for the rest of a copy to another host.
        HomecomingCause cause = away.link().homeCause();
        if (process.needsHome()
                && progress.hasRounds()
                && cause.kind() != HomecomingCause.Kind.HOST_STOPS
                && !progress.to().equals(process.key().home())) {
            throw new MoveFailed("needs-home", "the program must come home: " + cause.describe(process.pid()));
        }
    }

    /** Stops only the relay of signals. The host stops and captures the body on a single order. */
    @Override
    public void freeze() throws MoveFailed {
        away.pauseSignals();
    }

    @Override
    public CapturedProcess capture(TargetFiles files) throws MoveFailed {
        if (files.hasAll()) {
            return stopBody(Set.of());
        }
        Set<String> missing = files.missingFor(mappedFiles());
        CapturedProcess captured = stopBody(missing);
        checkFiles(captured.image(), files, missing);
        return captured;
    }

    private CapturedProcess stopBody(Set<String> missing) throws MoveFailed {
        return away.link().stopBody(process.pid(), missing, away.image(), server);
    }

    /** Returns the mappings with which the program arrived on its host, and those that the deputy has by now. */
    private List<Vma> mappedFiles() throws MoveFailed {
        try {
            List<Vma> mappings = new ArrayList<>(away.image().mappings());
            mappings.addAll(ProcFs.mappings(process.pid()));
            return mappings;
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    /** Fails if the program mapped a file just before it was stopped. The next host was not asked about this file. */
    private static void checkFiles(ProcessImage image, TargetFiles target, Set<String> missing) throws MoveFailed {
        List<Vma> files = image.mappings().stream()
                .filter(Vma::fileBacked)
                .map(v -> v.withPath(v.filePath()))
                .toList();
        if (!missing.containsAll(target.missingFor(files))) {
            throw new MoveFailed("new-file", "the program has just mapped another file; try again");
        }
    }

    @Override
    public void sendPages(PageRuns pages) throws MoveFailed {
        away.link().sendPages();
    }

    @Override
    public void awaitPagesSent(PageRuns pages) throws MoveFailed {
        long remainingBytes = Math.max(0, pages.bytes() - progress.bytesDone());
        away.link().await(Frames.PAGES_SENT, HostLink.STEP_TIMEOUT_MILLIS + remainingBytes / MIN_BYTES_PER_MILLI);
    }

    @Override
    public void thaw() {
        Objects.requireNonNullElse(process.away(), away).thaw(); // after a failed homecoming, the deputy has a new loop
    }

    @Override
    public void release() {
        away.link().release();
    }

    @Override
    public void close() {
        // the host closes the connection for the pages
    }
}
