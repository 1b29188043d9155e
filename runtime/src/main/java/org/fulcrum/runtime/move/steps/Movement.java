package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.files.FileWatches;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;

/**
 * Moves a process to another node: {@link Departure} from its home, {@link OnwardMove} from another host. If a step
 * fails, the program continues to run where it was. One instance carries out one move, on one thread.
 */
public final class Movement {
    /** Max time by which the clocks of a body may be behind those at home, in seconds. */
    private static final long MAX_CLOCK_LAG_SECONDS = 5;

    private final ManagedProcess process;
    private final MoveProgress progress;
    private final HostLink.Events events;
    private final String home;
    private final MoveContext context;

    public Movement(
            ManagedProcess process, MoveProgress progress, HostLink.Events events, String home, MoveContext context) {
        this.process = process;
        this.progress = progress;
        this.events = events;
        this.home = home;
        this.context = context;
    }

    /** Moves the process to a node that has reserved a place for the process. */
    public MoveResult moveTo(String node, Reservation.Reply reservation) {
        return MoveEnd.resultOf(process, () -> {
            HostLink link = connect(node, reservation);
            try {
                carryOut(link, reservation);
                return MoveEnd.succeed(process, progress);
            } catch (MoveFailed | RuntimeException | Error e) {
                if (link.hasLiveCopy() && process.survives()) {
                    link.close(); // the repair connects to the body again
                } else {
                    link.release(); // otherwise, a running body would wait for its home node until the timeout
                }
                throw e;
            }
        });
    }

    private HostLink connect(String node, Reservation.Reply reservation) throws MoveFailed {
        try {
            return new HostLink(
                    node,
                    new HostLink.ReattachAddress(reservation.host(), reservation.port(), ""),
                    context.server()
                            .client()
                            .open(reservation.host(), reservation.port(), reservation.token(), Frames.PURPOSE_HOST),
                    events);
        } catch (IOException e) {
            throw new MoveFailed("unreachable", "cannot connect to " + node + ": " + e.getMessage());
        }
    }

    private void carryOut(HostLink link, Reservation.Reply reservation) throws MoveFailed {
        ManagedProcess.Away away = process.away();
        Identity source =
                away == null ? context.server().self() : context.server().holderAt(away.link().stream());
        NewBody body = prepare(link, reservation, source);
        if (away == null) {
            new Departure(process, progress, context, body).carryOut();
        } else {
            new OnwardMove(process, progress, context, body).carryOut(away);
        }
    }

    /** Makes the host create an empty body. The program continues to run meanwhile. */
    private NewBody prepare(HostLink link, Reservation.Reply reservation, Identity source) throws MoveFailed {
        List<FileIdentity> files = fileIdentities();
        progress.phase(MovePhase.BUILD);
        long rawLeadNanos = Clocks.rawLeadNanos();
        byte[] vdso = HomeProcess.vdso();
        int innerPid = PidNamespace.innerId(process.pid());
        int nice = Niceness.lowestAboveZero(ProcFs.threads(process.pid()));
        byte[] processors =
                Scheduling.processorsOf((int) ProcessHandle.current().pid());
        Clocks.Reading now = Clocks.now(); // must come last: the clocks of the body are behind by the time from here
        if (process.away() == null) {
            context.faults().reached(FaultPoint.DEPART_CONNECTED);
        }
        link.send(
                Frames.PREPARE,
                Wire.prepare(new Wire.Prepare(
                        home,
                        process.pid(),
                        innerPid,
                        nice,
                        process.uid(),
                        process.gid(),
                        now.monotonic(),
                        now.boot(),
                        rawLeadNanos,
                        process.epoch() + 1,
                        files,
                        vdso,
                        processors,
                        source)));
        try {
            FrameReader r = new FrameReader(link.await(Frames.PREPARED, HostLink.STEP_TIMEOUT_MILLIS));
            String pagesToken = r.string(StreamServer.MAX_TOKEN_BYTES);
            String reattachToken = r.string(StreamServer.MAX_TOKEN_BYTES);
            if (link.reattachAddress(reattachToken).lacksIssuer()) {
                throw new IOException("its token names no issuer");
            }
            List<String> missing = Wire.texts(new FrameReader(r.bytes(1 << 20)));
            long lagNanos = Clocks.now().monotonic() - now.monotonic() - r.int64(); // the round trip of the frames
            if (lagNanos > TimeUnit.SECONDS.toNanos(MAX_CLOCK_LAG_SECONDS)) {
                throw new MoveFailed(
                        "timeout",
                        "the clocks could not be sent to " + link.node() + " within " + MAX_CLOCK_LAG_SECONDS
                                + " s; try again");
            }
            NewBody.PagesAddress pages = new NewBody.PagesAddress(reservation.host(), reservation.port(), pagesToken);
            return new NewBody(link, progress, pages, reattachToken, missing, files, lagNanos);
        } catch (IOException e) {
            throw new MoveFailed("bad-answer", link.node() + " sent an unreadable answer: " + e.getMessage());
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
}
