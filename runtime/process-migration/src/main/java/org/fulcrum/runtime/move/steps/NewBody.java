package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.Outlines;
import org.fulcrum.runtime.linux.files.FileWatches;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;

/** A new body as the target of a move. Its host has reserved a place for the process. */
final class NewBody implements MoveTarget {
    /** Max time by which the clocks of a body may be behind those at home, in seconds. */
    private static final long MAX_CLOCK_LAG_SECONDS = 5;

    private final ManagedProcess process;
    private final Reservation.Reply reservation;
    private final List<FileIdentity> mappedFiles;
    private final HostLink.Events events;
    private final MoveProgress progress;
    private final MoveContext context;
    private @Nullable HostLink link;
    private Wire.@Nullable Prepare request;
    private String reattachToken = "";
    private Set<String> comparedPaths = Set.of();
    /** Max time by which the body's clocks are behind those at home. */
    private long clockLagNanos;
    /** The {@link System#nanoTime} at which the body's clocks have certainly reached the time of the freeze. */
    private long earliestRunNanos;

    NewBody(
            ManagedProcess process,
            Reservation.Reply reservation,
            List<FileIdentity> mappedFiles,
            HostLink.Events events,
            MoveProgress progress,
            MoveContext context) {
        this.process = process;
        this.reservation = reservation;
        this.mappedFiles = mappedFiles;
        this.events = events;
        this.progress = progress;
        this.context = context;
    }

    /** Returns the connection to the host of the body. */
    HostLink link() {
        return Objects.requireNonNull(link, "the host is not connected yet");
    }

    @Override
    public void connect() throws MoveFailed {
        try {
            FrameStream stream = context.server()
                    .client()
                    .open(reservation.host(), reservation.port(), reservation.token(), Frames.PURPOSE_HOST);
            link = new HostLink(
                    progress.to(),
                    new HostLink.ReattachAddress(reservation.host(), reservation.port(), ""),
                    stream,
                    events);
        } catch (IOException e) {
            throw new MoveFailed("unreachable", "cannot connect to " + progress.to() + ": " + e.getMessage());
        }
        progress.onCancel(link().stream()::cut); // the host then ends the body, and every transfer to it
        request = createRequest();
    }

    private Wire.Prepare createRequest() throws MoveFailed {
        ManagedProcess.Away away = process.away();
        Identity source =
                away == null ? context.server().self() : context.server().holderAt(away.link().stream());
        progress.phase(MovePhase.BUILD);
        long rawLeadNanos = Clocks.rawLeadNanos();
        if (away != null) {
            link().setVdso(away.link().vdso());
        }
        byte[] vdso = link().vdso().bytes();
        int innerPid = PidNamespace.innerId(process.pid());
        int nice = Niceness.lowestAboveZero(ProcFs.threads(process.pid()));
        byte[] processors =
                Scheduling.processorsOf((int) ProcessHandle.current().pid());
        Clocks.Reading now = programClocks(); // must come last: the clocks of the body are behind by the time from here
        return new Wire.Prepare(
                process.key().home(),
                process.pid(),
                innerPid,
                nice,
                process.uid(),
                process.gid(),
                now.monotonic(),
                now.boot(),
                rawLeadNanos,
                process.epoch() + 1,
                mappedFiles,
                vdso,
                processors,
                source);
    }

    private Clocks.Reading programClocks() throws MoveFailed {
        try {
            return Clocks.of(process.pid());
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    private List<FileIdentity> fileIdentities() throws MoveFailed {
        try {
            return MissingFiles.identities(
                    FileWatches.of(process.pid()).comparable(ProcFs.mappings(process.pid())), context.hashes());
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    /** Makes the host create an empty body. */
    @Override
    public Preparation prepare() throws MoveFailed {
        Wire.Prepare sent = Objects.requireNonNull(request);
        link().send(Frames.PREPARE, Wire.prepare(sent));
        try {
            FrameReader r = new FrameReader(link().await(Frames.PREPARED, HostLink.STEP_TIMEOUT_MILLIS));
            String pagesToken = r.string(StreamServer.MAX_TOKEN_BYTES);
            reattachToken = r.string(StreamServer.MAX_TOKEN_BYTES);
            if (link().reattachAddress(reattachToken).lacksIssuer()) {
                throw new IOException("its token names no issuer");
            }
            List<String> missing = Wire.texts(new FrameReader(r.bytes(1 << 20)));
            clockLagNanos = programClocks().monotonic() - sent.monotonicNanos() - r.int64(); // the frames' round trip
            if (clockLagNanos > TimeUnit.SECONDS.toNanos(MAX_CLOCK_LAG_SECONDS)) {
                throw new MoveFailed(
                        "timeout",
                        "the clocks could not be sent to " + link().node() + " within " + MAX_CLOCK_LAG_SECONDS
                                + " s; try again");
            }
            comparedPaths = sent.files().stream().map(FileIdentity::path).collect(Collectors.toSet());
            return new Preparation(
                    new PagesAddress(
                            reservation.host(), reservation.port(), pagesToken, r.string(StreamServer.MAX_TOKEN_BYTES)),
                    new TargetFiles(false, comparedPaths, missing));
        } catch (IOException e) {
            throw new MoveFailed("bad-answer", link().node() + " sent an unreadable answer: " + e.getMessage());
        }
    }

    @Override
    public void anticipate() throws MoveFailed {
        link().send(Frames.OUTLINE, ImageCodec.outline(outline()));
        link().await(Frames.OUTLINED, HostLink.STEP_TIMEOUT_MILLIS);
    }

    private ProcessOutline outline() throws MoveFailed {
        ManagedProcess.Away away = process.away();
        try {
            return away == null ? Outlines.atHome(process.pid()) : Outlines.away(away.deputy(), away.image());
        } catch (IOException e) {
            throw new MoveFailed("ended", "process " + process.pid() + " has ended", true);
        }
    }

    @Override
    public TargetFiles unchanged(TargetFiles files) throws MoveFailed {
        Set<String> stamps = mappedFiles.stream().map(FileIdentity::stamp).collect(Collectors.toSet());
        List<String> missing = new ArrayList<>(files.missing());
        fileIdentities().stream()
                .filter(file -> !stamps.contains(file.stamp()))
                .forEach(file -> missing.add(file.path()));
        return new TargetFiles(false, files.compared(), missing);
    }

    /** Makes the host lay out the memory of the body. */
    @Override
    public void receiveImage(CapturedProcess captured) throws MoveFailed {
        earliestRunNanos = System.nanoTime() + clockLagNanos;
        link().send(Frames.REBUILD, ImageCodec.capturedProcess(captured));
        link().await(Frames.LAID_OUT, HostLink.STEP_TIMEOUT_MILLIS);
    }

    @Override
    public void receivePages(CapturedProcess captured) {
        // the host receives the pages as a part of REBUILD
    }

    @Override
    public void complete(CapturedProcess captured) throws MoveFailed {
        link().await(Frames.READY, HostLink.STEP_TIMEOUT_MILLIS);
    }

    /**
     * Starts the body and waits until the host reports that the body runs. The move can still be rolled back after
     * this. The home node executes no call of the body before the commit, so the body has no visible effect.
     *
     * @param watched signals that signalfds of the process read
     */
    void run(long watched) throws MoveFailed {
        // The program's clocks must not go back. Normally the pause is already longer than their lag.
        for (long rest; (rest = earliestRunNanos - System.nanoTime()) > 0; ) {
            LockSupport.parkNanos(rest);
        }
        // SIGNALFD_REPORT must come before RUN, because the body may send itself a signal for one of its signalfds.
        link().send(
                        Frames.SIGNALFD_REPORT,
                        Wire.writer().putLong(watched).putLong(0).payload());
        // The limits are read only now, because the program could change them until it was frozen.
        link().send(Frames.RUN, Wire.limits(ResourceLimits.read(process.pid())));
        link().await(Frames.RUNNING, HostLink.STEP_TIMEOUT_MILLIS);
        progress.programResumed();
        progress.phase(MovePhase.RESUME);
    }

    /** Commits the move to this body, unless its host is known to be gone. */
    void recordAsLiveCopy(ProcessImage image, Stage deputyStage) throws MoveFailed {
        link().failIfHostGone();
        context.journal().recordAway(process, process.epoch() + 1, image, location(deputyStage));
    }

    /** Returns the location of the body for the journal. */
    Journal.AwayLocation location(Stage stage) {
        return new Journal.AwayLocation(link().node(), link().reattachAddress(reattachToken), comparedPaths, stage);
    }

    @Override
    public boolean undo() {
        return true; // a body has no effect before the commit
    }

    @Override
    public void abandon(boolean committed) {
        if (link == null) {
            return;
        }
        if (committed && process.survives()) {
            link.close(); // the repair connects to the body again
        } else {
            link.release(); // otherwise, a running body would wait for its home node until the timeout
        }
    }

    @Override
    public void close() {
        // the link stays open for the calls of the body
    }
}
