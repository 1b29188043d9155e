package org.fulcrum.runtime.move.steps;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.Wire;

/** The body that a move builds on the target node, as the home node sees it. */
final class NewBody {
    private final HostLink link;
    private final MoveProgress progress;
    private final PagesAddress pagesAddress;
    private final String reattachToken;
    private final List<String> missingFiles;
    private final Set<String> knownPaths;
    private final long clockLagNanos;

    /** The {@link System#nanoTime} at which the body's clocks have certainly reached the time of the freeze. */
    private long earliestRunNanos;

    /**
     * Address to which the memory of the program must be sent.
     *
     * @param host address of the target node's stream port
     * @param port number of the target node's stream port
     * @param token token for the page stream
     */
    record PagesAddress(String host, int port, String token) {}

    /**
     * Creates the view of a body that the host has just prepared.
     *
     * @param reattachToken token for reconnecting to the body
     * @param missingFiles paths of those {@code files} that the host lacks
     * @param files files that the program had mapped when the home node asked the host which files it lacks
     * @param clockLagNanos max time by which the body's clocks are behind those at home
     */
    NewBody(
            HostLink link,
            MoveProgress progress,
            PagesAddress pagesAddress,
            String reattachToken,
            List<String> missingFiles,
            List<FileIdentity> files,
            long clockLagNanos) {
        this.clockLagNanos = clockLagNanos;
        this.link = link;
        this.progress = progress;
        this.pagesAddress = pagesAddress;
        this.reattachToken = reattachToken;
        this.missingFiles = missingFiles;
        knownPaths = files.stream().map(FileIdentity::path).collect(Collectors.toSet());
    }

    /** Returns the connection to the host of the body. */
    HostLink link() {
        return link;
    }

    PagesAddress pagesAddress() {
        return pagesAddress;
    }

    /** Returns the paths of mapped files that the host lacks, or about which the host was not asked. */
    Set<String> missingFiles(List<Vma> mappings) {
        Set<String> missing = new TreeSet<>(missingFiles);
        missing.addAll(MissingFiles.unknownPaths(mappings, knownPaths));
        return missing;
    }

    /** Makes the host lay out the memory of the body. Afterwards the host waits for the pages. */
    void layOut(CapturedProcess captured) throws MoveFailed {
        earliestRunNanos = System.nanoTime() + clockLagNanos;
        progress.phase(MovePhase.STREAM);
        progress.bytesTotal(captured.pageRuns().bytes());
        link.send(Frames.REBUILD, ImageCodec.capturedProcess(captured));
        link.await(Frames.LAID_OUT, HostLink.STEP_TIMEOUT_MILLIS);
    }

    /** Waits until the body is complete. */
    void awaitReady() throws MoveFailed {
        link.await(Frames.READY, HostLink.STEP_TIMEOUT_MILLIS);
    }

    /**
     * Starts the body and waits until the host reports that the body runs. The move can still be rolled back after
     * this. The home node executes no call of the body before the commit, so the body has no visible effect.
     *
     * @param pid pid of the process on the home node
     * @param watched signals that signalfds of the process read
     */
    void run(int pid, long watched) throws MoveFailed {
        progress.phase(MovePhase.COMMIT);
        // The program's clocks must not go back. Normally the pause is already longer than their lag.
        for (long rest; (rest = earliestRunNanos - System.nanoTime()) > 0; ) {
            LockSupport.parkNanos(rest);
        }
        // WATCHED must come before RUN, because the body may send itself a signal for one of its signalfds.
        link.send(Frames.WATCHED, Wire.writer().putLong(watched).putLong(0).payload());
        // The limits are read only now, because the program could change them until it was frozen.
        link.send(Frames.RUN, Wire.limits(ResourceLimits.read(pid)));
        link.await(Frames.RUNNING, HostLink.STEP_TIMEOUT_MILLIS);
        progress.programResumed();
        progress.phase(MovePhase.RESUME);
    }

    /** Returns the location of the body for the journal. */
    Journal.AwayLocation location(Stage stage) {
        return new Journal.AwayLocation(link.node(), link.reattachAddress(reattachToken), knownPaths, stage);
    }
}
