package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.core.residency.Takeover;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.files.FileLeases;
import org.fulcrum.runtime.linux.files.ReadLeases;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamRefused;
import org.fulcrum.runtime.wire.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the processes that an earlier runtime of this node managed when it died. This happens when the new runtime
 * starts. A process whose move has broken off is taken over in the same way.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /**
     * Timeout for reconnecting to a host, in milliseconds. The node does not answer requests until the recovery has
     * ended.
     */
    static final long HOST_TIMEOUT_MILLIS = 20_000;

    private static final long RETRY_MILLIS = 500;
    private static final int REPAIR_ATTEMPTS = 10;
    private static final int TAKEOVERS_PER_NODE = 32;

    private final MoveContext context;
    private final Journal journal;
    private final Mailboxes mailboxes;
    private final ManagedProcesses processes;
    private final HostLink.Events events;

    /**
     * Limits the takeovers in progress, by node. A host drops connections if more than 128 handshakes are unfinished.
     */
    private final Map<String, Semaphore> places = new ConcurrentHashMap<>();

    /** The {@link System#nanoTime} since which a host has accepted no connection. Its programs share one timeout. */
    private final Map<String, Long> silentSince = new ConcurrentHashMap<>();

    public Recovery(MoveContext context, ManagedProcesses processes, HostLink.Events events) {
        this.context = context;
        journal = context.journal();
        mailboxes = context.mailboxes();
        this.processes = processes;
        this.events = events;
    }

    /**
     * Takes over all recorded processes in parallel, and waits for the result. Processes that have ended are deleted
     * from the journal.
     */
    public void run() throws IOException {
        takeOverAll(journal.read());
    }

    /**
     * Lets deputies serve their bodies, after the move of their job has ended on this node. Skips all other processes.
     */
    void resumeHeld(List<ProcessId> deputies) throws IOException {
        silentSince.clear();
        List<Journal.Entry> released = new ArrayList<>();
        try {
            for (ProcessId deputy : deputies) {
                Journal.Entry held =
                        deputy.isAlive() ? journal.find(deputy.pid()).orElse(null) : null;
                if (held != null && isHeld(held) && exists(held)) {
                    mailboxes.assign(processes.takeOver(held).key(), held.uid(), held.image());
                    Journal.Entry entry = held.with(
                            deputy, Objects.requireNonNull(held.away()).withStage(Stage.RETURNING));
                    journal.record(entry);
                    released.add(entry);
                }
            }
        } finally {
            takeOverAll(released); // a second attempt would skip these
        }
    }

    private static boolean isHeld(Journal.Entry entry) {
        Journal.AwayLocation away = entry.away();
        return away != null && away.stage() == Stage.HELD;
    }

    private void takeOverAll(List<Journal.Entry> entries) {
        List<Thread> threads = entries.stream().map(this::startTakeOver).toList();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Thread startTakeOver(Journal.Entry entry) {
        Semaphore place = places.computeIfAbsent(entry.node(""), node -> new Semaphore(TAKEOVERS_PER_NODE));
        return Thread.ofPlatform().daemon().name("recovery " + entry.pid()).start(() -> {
            place.acquireUninterruptibly();
            try {
                takeOver(entry);
            } finally {
                place.release();
            }
        });
    }

    private static boolean exists(Journal.Entry entry) {
        return ProcFs.startTime(entry.pid()).equals(Optional.of(entry.startTicks()));
    }

    private void takeOver(Journal.Entry entry) {
        if (Takeover.of(entry.kind(), exists(entry)) == Takeover.FORGET) {
            LOG.warn(LogEvent.PROGRAM_ENDED, "process {} ended while this node's daemon was down", entry.pid());
            journal.forget(entry.pid());
            return;
        }
        ManagedProcess process = processes.takeOver(entry);
        if (isHeld(entry)) {
            return;
        }
        try {
            resume(process, entry);
            process.endMove();
        } catch (RuntimeException | Error e) {
            LOG.error(
                    LogEvent.INTERNAL_ERROR,
                    "cannot take over {} after a restart of this node's daemon",
                    process.key(),
                    e);
        }
    }

    /**
     * Resumes a process where the journal says that it is, after its move has broken off. Returns when the program
     * runs, has ended or is lost. The caller must end the move.
     */
    public void repair(ManagedProcess process) {
        silentSince.clear();
        for (int attempt = 1; process.survives(); attempt++) {
            try {
                Journal.Entry entry = journal.read(process.pid());
                disconnect(process, entry);
                if (entry.epoch() > process.epoch()) {
                    process.commit(null);
                }
                resume(process, entry);
                return;
            } catch (IOException | RuntimeException | Error e) {
                if (attempt == REPAIR_ATTEMPTS) {
                    LOG.error(
                            LogEvent.INTERNAL_ERROR,
                            "cannot resume {} after its move; a restart of the daemon tries again",
                            process.key(),
                            e);
                    return;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        }
    }

    /** Closes everything that serves the deputy, as the death of the runtime would. */
    private static void disconnect(ManagedProcess process, Journal.Entry entry) {
        ManagedProcess.Away away = process.away();
        if (away == null) {
            return;
        }
        process.setAway(null); // from now on, events of the host are ignored
        if (entry.epoch() > process.epoch()) {
            away.link().release();
        } else {
            away.link().close();
        }
        away.loop().stop();
        away.deputy().close();
    }

    private void resume(ManagedProcess process, Journal.Entry entry) {
        try {
            switch (Takeover.of(entry.kind(), true)) {
                case FORGET, KEEP -> {}
                case RESTORE -> {
                    HomeProcess.restore(process.pid(), entry.image(), journal.crashRecord(process, entry.epoch()));
                    mailboxes.unseal(process.key(), process.uid()); // after an interrupted move away from home
                    mailboxes.showMailbox(process.key(), process.uid()); // after a move home that was already committed
                    LOG.warn(LogEvent.PROGRAM_RECOVERED, "{}: move interrupted; continuing at home", process.key());
                }
                case ASK_HOST -> reattach(process, entry, Objects.requireNonNull(entry.away()));
            }
        } catch (IOException e) {
            processes.markLost(process, entry.node(process.key().home()), String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reconnects to a body that waits on its host. Prepares the deputy first, so that it can execute the body's calls
     * immediately.
     */
    private void reattach(ManagedProcess process, Journal.Entry entry, Journal.AwayLocation location)
            throws IOException {
        Deputy deputy = HomeProcess.recover(process.pid(), entry.image(), location.stage());
        HostLink link;
        Wire.Reattached host;
        try {
            link = new HostLink(location.node(), location.address(), connect(location), events);
            host = Wire.reattached(awaitReattached(link));
        } catch (IOException e) {
            deputy.close();
            throw e;
        }
        mailboxes.hideMailbox(process.key(), process.uid());
        link.readByLoop(true);
        Journal.AwayLocation parked = location.withStage(Stage.PARKED);
        journal.recordAway(process, entry.epoch(), entry.image(), parked);
        process.settingsWatch().expectCurrent(deputy.mirrors().all().keySet());
        DeputyLoop loop = DeputyLoops.create(process, deputy, link, context, location.stage() == Stage.PARKING);
        ManagedProcess.Away away = new ManagedProcess.Away(deputy, loop, link, entry.image(), parked);
        link.setProtocol(host.protocol());
        link.setVdso(new VdsoImage(host.vdso()));
        process.setAway(away);
        loop.start();
        if (host.frozen()) {
            away.thaw();
        }
        preventWrites(process, link);
        if (!link.hasCommonProtocol()) {
            link.requestHomecoming(HomecomingCause.of("its host speaks protocol " + host.protocol()
                    + ", and its home node runs release " + NodeRelease.CURRENT.describe()));
        }
        LOG.info(
                LogEvent.PROGRAM_RECOVERED,
                "{}: reconnected to the body on {}; its calls waited meanwhile",
                process.key(),
                location.node());
    }

    /**
     * Keeps other processes from writing the mapped files again. Nothing did this while the runtime was down. If a file
     * is open for writing by now, the process must come home.
     */
    private static void preventWrites(ManagedProcess process, HostLink link) throws IOException {
        try {
            process.preventWrites(ReadLeases.acquire(process.pid(), ProcFs.mappings(process.pid()), FileLeases.now()));
        } catch (ReadLeases.FileOpenForWriting e) {
            link.requestHomecoming(HomecomingCause.of(e.getMessage() + " is open for writing"));
        }
    }

    private static byte[] awaitReattached(HostLink link) throws IOException {
        try {
            return link.await(Frames.REATTACHED, HOST_TIMEOUT_MILLIS);
        } catch (MoveFailed e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private FrameStream connect(Journal.AwayLocation location) throws IOException {
        long deadline = silentSince.computeIfAbsent(location.node(), node -> System.nanoTime())
                + HOST_TIMEOUT_MILLIS * 1_000_000;
        while (true) {
            try {
                FrameStream stream = context.server()
                        .client()
                        .reattach(
                                location.address().host(),
                                location.address().port(),
                                location.address().token(),
                                Clocks.now().boot());
                silentSince.remove(location.node());
                return stream;
            } catch (IOException e) {
                if (e instanceof StreamRefused && !(e.getCause() instanceof SSLException)
                        || e instanceof ConnectException
                        || System.nanoTime() - deadline > 0) {
                    throw new IOException("cannot reconnect to " + location.node() + ": " + e.getMessage(), e);
                }
            }
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }
}
