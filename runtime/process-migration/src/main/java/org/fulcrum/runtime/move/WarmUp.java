package org.fulcrum.runtime.move;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.ResidencyMachine;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.linux.body.Idler;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.FaultPoints;
import org.fulcrum.runtime.move.steps.MoveContext;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.move.steps.Moves;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.MissingFiles;
import org.fulcrum.runtime.wire.StreamServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a small test program from this node to itself before the first real move, with all steps of a real move. This
 * loads classes and compiles code. Without the warm-up, the first program that moves is frozen 10 times as long as
 * later programs.
 *
 * <p>The warm-up runs once, on a thread with the lowest priority. It has its own host and its own stream port on the
 * loopback interface, so that users do not see the test program.
 */
final class WarmUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final long STOP_TIMEOUT_MILLIS = 5_000;
    private static final String HOME = "here";
    private static final String FIRST_HOST = "there";
    private static final String SECOND_HOST = "yonder";

    /** Max number of rounds. More than 8 rounds, or more than 8 s, make later moves no faster. */
    private static final int MAX_ROUNDS = 8;

    private static final MoveTiming ROUNDS_FOR_ANY_SIZE = MoveTiming.ofPause(1);
    private static final long BUDGET_MILLIS = 8_000;
    private static final long CALLS_PER_STAY = 200;
    private static final long CALLS_TIMEOUT_MILLIS = 1_000;
    private static final long POLL_INTERVAL_MILLIS = 2;

    private final FileHashes hashes;
    private final Path vesselProgram;
    private final Path idlerProgram;
    private final Path runDirectory;
    private final boolean usesTls;
    private final Thread thread;
    private volatile boolean stopped;

    private WarmUp(FileHashes hashes, Path vesselProgram, Path idlerProgram, Path runDirectory, boolean usesTls) {
        this.usesTls = usesTls;
        this.hashes = hashes;
        this.vesselProgram = vesselProgram;
        this.idlerProgram = idlerProgram;
        this.runDirectory = runDirectory;
        thread = Thread.ofPlatform().daemon().name("warm-up").unstarted(this::run);
    }

    /**
     * Starts the warm-up in the background.
     *
     * @param runDirectory a separate run directory, so that no later runtime tries to recover the test program
     */
    static WarmUp start(FileHashes hashes, Path vesselProgram, Path idlerProgram, Path runDirectory, boolean usesTls) {
        WarmUp warmUp = new WarmUp(hashes, vesselProgram, idlerProgram, runDirectory, usesTls);
        warmUp.thread.start();
        return warmUp;
    }

    private void run() {
        Niceness.setForThisThread(Niceness.LOWEST);
        long startNanos = System.nanoTime();
        try (Loopback loopback = new Loopback()) {
            int rounds = 0;
            while (rounds < MAX_ROUNDS && !stopped && millisSince(startNanos) < BUDGET_MILLIS) {
                loopback.round();
                rounds++;
            }
            LOG.info(
                    LogEvent.NODE_WARM_UP,
                    "warm-up: {} rounds in {} ms; pause of a small program: {} ms in the first move, {} ms in the last",
                    rounds,
                    millisSince(startNanos),
                    Math.round(loopback.firstMillis),
                    Math.round(loopback.lastMillis));
        } catch (IOException | ResidencyMachine.OrderRefusedException | RuntimeException failed) {
            if (!stopped) {
                LOG.warn(
                        LogEvent.NODE_WARM_UP,
                        "warm-up: ended early, the first move will take longer: {}",
                        failed.getMessage());
            }
        }
        System.gc(); // returns the memory that the warm-up used to the system
    }

    /** Returns credentials with a key of their own, so that no other node can connect. */
    private Credentials credentials() {
        Identity self = Identity.node(HOME, HOME);
        return usesTls ? Credentials.of(ClusterKey.create(), self) : Credentials.off(self);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** A home node and its hosts in one object, with the test program that moves between them. */
    private final class Loopback implements AutoCloseable, HostLink.Events {
        private final StreamServer server = new StreamServer(InetAddress.getLoopbackAddress(), 0, credentials());
        private final Mailboxes mailboxes = new Mailboxes(runDirectory, HOME, HOME);
        private final GuestBodies guestBodies =
                new GuestBodies(server, hashes, vesselProgram, mailboxes, point -> {}, () -> {});
        private final EngineSettings settings = new EngineSettings(
                HOME,
                HOME,
                InetAddress.getLoopbackAddress().getHostAddress(),
                server.port(),
                runDirectory,
                runDirectory,
                runDirectory,
                CpuFeatures.NONE,
                Set.of(),
                false);
        private final MoveContext context = new MoveContext(
                new Journal(runDirectory),
                new FaultPoints(runDirectory),
                mailboxes,
                hashes,
                server,
                guestBodies.promises());
        private final Moves moves = new Moves(context, settings.streamAddress(), this);
        private final Admission admission =
                new Admission(settings, guestBodies, server::port, NodeMemory::availableBytes);
        private final Idler idler;
        private final ManagedProcess process;
        private double firstMillis;
        private double lastMillis;

        Loopback() throws IOException {
            try {
                idler = Idler.start(idlerProgram);
            } catch (IOException e) {
                server.close();
                throw e;
            }
            long started = ProcFs.startTime(idler.pid()).orElse(0L);
            process = new ManagedProcess(
                    new ProcessKey(HOME, idler.pid()), started, id("Uid"), id("Gid"), ProcessTerms.DEFAULT);
        }

        private int id(String field) throws IOException {
            String ids = ProcFs.status(idler.pid(), field).orElseThrow(() -> new IOException("the test program ended"));
            return Integer.parseInt(ids.split("\\s+", 2)[0]);
        }

        /** Moves the test program to a host, to a second host, and home again. */
        void round() throws IOException, ResidencyMachine.OrderRefusedException {
            moveTo(FIRST_HOST);
            moveTo(SECOND_HOST);
            moveTo(HOME);
        }

        private void moveTo(String node) throws IOException, ResidencyMachine.OrderRefusedException {
            process.beginMove(node);
            MoveProgress progress =
                    new MoveProgress(1, process.key(), process.node(), node, "", ROUNDS_FOR_ANY_SIZE, () -> {});
            ManagedProcess.Away away = process.away();
            MoveResult result = node.equals(HOME) && away != null
                    ? moves.toHome(process, away, progress)
                    : moves.toHost(
                            process,
                            reserve(),
                            MissingFiles.identities(ProcFs.mappings(idler.pid()), hashes),
                            progress);
            if (!(result instanceof MoveResult.Moved moved)) {
                throw new IOException(result.describe());
            }
            lastMillis = moved.cost().frozenMillis();
            firstMillis = firstMillis == 0 ? lastMillis : firstMillis;
            if (!node.equals(HOME)) {
                awaitCalls();
            }
        }

        private Reservation.Reply reserve() throws IOException {
            long bytes = Preflight.examine(idler.pid())
                    .orElseThrow(() -> new IOException("the test program ended"))
                    .bytes();
            Reservation.Cpu noFeatures = new Reservation.Cpu(List.of(), List.of(), false);
            return admission.answer(new Reservation.Request(
                    process.key(), 1, bytes, process.uid(), noFeatures, Optional.empty(), HOME));
        }

        private void awaitCalls() throws IOException {
            long wantedCalls = process.forwardedCalls().get() + CALLS_PER_STAY;
            long startNanos = System.nanoTime();
            while (process.forwardedCalls().get() < wantedCalls && millisSince(startNanos) < CALLS_TIMEOUT_MILLIS) {
                try {
                    Thread.sleep(POLL_INTERVAL_MILLIS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted", e);
                }
            }
        }

        @Override
        public void needHome(HostLink link, HomecomingCause cause) {
            LOG.debug("warm-up: comes home for {}", cause.text());
        }

        @Override
        public void bodyEnded(HostLink link, int status) {
            LOG.debug("warm-up: the body ended with {}", status);
        }

        @Override
        public void deputyEnded(HostLink link) {
            LOG.debug("warm-up: the deputy ended");
        }

        @Override
        public void connectionLost(HostLink link, String cause) {
            LOG.debug("warm-up: {}", cause);
        }

        @Override
        public void close() {
            ManagedProcess.Away away = process.away();
            if (away != null) {
                away.link().release();
                away.loop().stop();
                away.deputy().close();
            }
            idler.close();
            context.journal().forget(idler.pid());
            guestBodies.close();
            server.close();
        }
    }

    /** Stops the warm-up, even during a move. Waits up to 5 s until its body and control group are gone. */
    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
