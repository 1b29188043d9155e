package org.fulcrum.runtime.move.process;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.core.residency.ResidencyMachine;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;
import org.fulcrum.runtime.linux.files.ReadLeases;
import org.fulcrum.runtime.linux.proc.Privileges;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.ThreadSignals;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A managed process whose home is this node. Thread-safe: the object's own lock guards its fields. */
public final class ManagedProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedProcess.class);

    /** Time after which a homecoming for changed settings is requested again, in nanoseconds. */
    private static final long SETTINGS_RETRY_NANOS = 10_000_000_000L;

    private final ProcessKey key;
    private final long startTicks;
    private final int uid;
    private final int gid;
    private final ResidencyMachine residency;
    private final AtomicLong forwardedCalls = new AtomicLong();
    private final SettingsWatch settingsWatch;
    private long nextSettingsCheckNanos = System.nanoTime();
    private long countedCalls;
    private int moves;
    private int homecomings;
    private @Nullable String homecomingCause;
    private @Nullable MoveCost lastMove;
    private String command = "";
    private @Nullable Away away;
    private CpuFeatures withheld = CpuFeatures.NONE;
    private ProcessTerms terms;
    private @Nullable ReadLeases readLeases;
    private boolean writerReported;
    private boolean inMove;
    private boolean privilegedAtOrder;
    private @Nullable ThreadSignals signals;
    private ProcessUsage usedAway = ProcessUsage.NONE;

    /**
     * Objects that exist only while the process is away.
     *
     * @param deputy the original process, which makes the body's system calls
     * @param loop loop that serves the deputy
     * @param link stream to the host
     * @param image state of the process at the last capture
     * @param location location of the body, as recorded in the journal
     */
    public record Away(
            Deputy deputy, DeputyLoop loop, HostLink link, ProcessImage image, Journal.AwayLocation location) {
        /** Stops the relay of signals to the body. Must precede the capture of the body. */
        public void pauseSignals() throws MoveFailed {
            if (!loop.pauseSignals()) {
                throw new MoveFailed("timeout", "the home node is still busy with a call of the program; try again");
            }
        }

        /** Resumes the program on the host that it was about to leave. */
        public void thaw() {
            try {
                link.thawBody();
            } catch (MoveFailed e) {
                // If the host is gone, the thread that reads the stream notices it.
                LOG.debug("no confirmation that a body resumes on {}: {}", link.node(), e.getMessage());
            }
            loop.resumeSignals();
        }
    }

    /** Creates a process that is at home and has never moved. */
    public ManagedProcess(ProcessKey key, long startTicks, int uid, int gid, ProcessTerms terms) {
        this(key, startTicks, uid, gid, new ResidencyMachine(key.home()), terms);
    }

    /** Creates a process that an earlier runtime of this node managed. */
    ManagedProcess(ProcessKey key, Journal.Entry entry, ProcessTerms terms) {
        this(
                key,
                entry.startTicks(),
                entry.uid(),
                entry.gid(),
                new ResidencyMachine(key.home(), entry.node(key.home()), entry.epoch()),
                terms);
        withheld = entry.withheld();
    }

    private ManagedProcess(
            ProcessKey key, long startTicks, int uid, int gid, ResidencyMachine residency, ProcessTerms terms) {
        this.key = key;
        this.startTicks = startTicks;
        this.uid = uid;
        this.gid = gid;
        this.residency = residency;
        this.terms = terms;
        settingsWatch = new SettingsWatch(key.pid());
    }

    public ProcessKey key() {
        return key;
    }

    public int pid() {
        return key.pid();
    }

    public int uid() {
        return uid;
    }

    public int gid() {
        return gid;
    }

    public AtomicLong forwardedCalls() {
        return forwardedCalls;
    }

    /** Returns the watch of the deputy's settings. The watch has a meaning only while the process is away. */
    public SettingsWatch settingsWatch() {
        return settingsWatch;
    }

    /** Returns the number of calls that were forwarded since the previous call of this method. */
    synchronized long takeNewCalls() {
        long before = countedCalls;
        countedCalls = forwardedCalls.get();
        return countedCalls - before;
    }

    /**
     * Returns true if the registered process still exists. Zombies and later processes with the same pid do not count.
     */
    public boolean exists() {
        return ProcFs.hasFirstThread(pid(), startTicks);
    }

    /** Returns whether the process exists and has not been killed. A killed process takes a moment to end. */
    public boolean survives() {
        return (ProcFs.pendingSignalMask(pid()) & Signals.bit(SIGKILL)) == 0 && exists();
    }

    /**
     * Returns whether the process has more rights than its owner. The deputy has the rights of a process that is away.
     */
    public boolean isPrivileged() {
        return Privileges.exceedOwner(pid(), uid);
    }

    /** Returns whether the process was privileged when its current move was ordered. */
    public synchronized boolean wasPrivilegedAtOrder() {
        return privilegedAtOrder;
    }

    public synchronized void setPrivilegedAtOrder(boolean privileged) {
        privilegedAtOrder = privileged;
    }

    long startTicks() {
        return startTicks;
    }

    public synchronized long epoch() {
        return residency.epoch();
    }

    public synchronized void beginMove(String to) throws ResidencyMachine.OrderRefusedException {
        residency.beginMove(to);
        inMove = true;
    }

    /** Keeps a process that is away from moving, until {@link #endMove}. Returns null if it is at home or moving. */
    public synchronized @Nullable Away beginReconnect() {
        return residency.beginReconnect() ? away : null;
    }

    /** Returns whether the thread of a move works on the process. Only that thread may then release its resources. */
    synchronized boolean isInMove() {
        return inMove;
    }

    /**
     * Commits the move: from now on, the live copy is on the target node. Updates node and {@link #away} in one step,
     * so that callers never see only one of the two changes.
     *
     * @param next objects for the process while it is away; null if the process is now at home
     */
    public synchronized void commit(@Nullable Away next) {
        residency.commit();
        nextSettingsCheckNanos = System.nanoTime();
        setAway(next);
    }

    /** Keeps other processes from writing these files while this process is away. */
    public synchronized void preventWrites(ReadLeases files) {
        allowWrites();
        readLeases = files;
    }

    /** Also protects the file of a mapping that the process makes while it is away. Returns whether this succeeded. */
    public synchronized boolean preventWritesTo(Vma mapping) {
        return readLeases != null && readLeases.add(pid(), mapping);
    }

    /** Lets other processes write the files that the process has unmapped while it is away. */
    public synchronized void preventWritesOnlyTo(List<Vma> mappings) {
        if (readLeases != null) {
            readLeases.retain(mappings);
        }
    }

    /** Lets other processes write the files again, because this process is at home or has ended. */
    public synchronized void allowWrites() {
        if (readLeases != null) {
            readLeases.close();
        }
        readLeases = null;
        writerReported = false;
    }

    /**
     * Brings the process home if necessary. The reasons are a waiting signal for one of its threads, or another process
     * that waits to write a mapped file or has changed the deputy's settings.
     */
    void bringHomeIfNeeded() {
        bringHomeForWriter();
        bringHomeForSignal();
        bringHomeForSettings();
    }

    private void bringHomeForSettings() {
        Away current = awayForSettingsCheck();
        if (current == null || !settingsWatch.findsChange()) { // reads many files, so it runs without the lock
            return;
        }
        synchronized (this) {
            if (!current.equals(awayForSettingsCheck())) {
                return;
            }
            nextSettingsCheckNanos = System.nanoTime() + SETTINGS_RETRY_NANOS;
        }
        current.link().requestHomecoming(HomecomingCause.of("its limits or its scheduling were changed at home"));
    }

    /** Returns null if no check is due. No check is due during a move: a homecoming changes the deputy's limits. */
    private synchronized @Nullable Away awayForSettingsCheck() {
        boolean isDue =
                residency.state() == ResidencyMachine.State.AWAY && System.nanoTime() - nextSettingsCheckNanos >= 0;
        return isDue ? away : null;
    }

    private void bringHomeForSignal() {
        Away current;
        boolean waiting;
        synchronized (this) {
            current = away;
            waiting = signals != null && signals.arePending();
            signals = waiting ? null : signals; // waiting signals are reported only once
        }
        if (current != null && waiting) {
            current.link().requestHomecoming(HomecomingCause.of("a signal is waiting for one of its threads"));
        }
    }

    /**
     * Brings the process home if another process waits to write a file that this process maps. Reports this only once.
     */
    private void bringHomeForWriter() {
        Away current;
        Optional<String> file;
        synchronized (this) {
            current = away;
            file = readLeases == null || writerReported || current == null
                    ? Optional.empty()
                    : readLeases.fileWithWaitingWriter();
            writerReported |= file.isPresent();
        }
        if (current != null && file.isPresent()) {
            current.link().requestHomecoming(HomecomingCause.of("another process is waiting to write " + file.get()));
        }
    }

    /**
     * Ends the move, whether it succeeded or failed. Then handles the events that the host of the live copy reported
     * during the move.
     */
    public void endMove() {
        Set<ResidencyMachine.HostMessage> events;
        Away current;
        synchronized (this) {
            inMove = false;
            events = residency.endMove();
            current = away;
        }
        if (current != null) {
            events.forEach(current.link()::reportEvent);
        }
    }

    /**
     * Records an event that a host reported. Returns true if the event must be handled now. During a move, the result
     * is false, and {@link #endMove} handles the event later. Events from a former host are ignored.
     */
    synchronized boolean recordEvent(HostLink link, ResidencyMachine.HostMessage event) {
        return away != null && away.link() == link && residency.receive(event);
    }

    /** Returns whether the program waits for a homecoming that has not begun. */
    public synchronized boolean needsHome() {
        return residency.needsHome();
    }

    synchronized void markLost() {
        residency.markLost();
    }

    synchronized void markEnded() {
        residency.markEnded();
    }

    public synchronized ResidencyMachine.State state() {
        return residency.state();
    }

    public synchronized String node() {
        return residency.node();
    }

    public synchronized @Nullable Away away() {
        return away;
    }

    public synchronized void setAway(@Nullable Away value) {
        away = value;
        signals = value == null ? null : new ThreadSignals(pid());
        if (value == null) {
            residency.forgetStream();
            allowWrites();
        }
    }

    /** Returns the processor features that the program's environment keeps it from using, as last read at home. */
    public synchronized CpuFeatures withheld() {
        return withheld;
    }

    public synchronized void setWithheld(CpuFeatures features) {
        withheld = features;
    }

    synchronized ProcessTerms terms() {
        return terms;
    }

    synchronized void setTerms(ProcessTerms next) {
        terms = next;
    }

    /**
     * Returns the resources that the process used on other nodes and that the home node's kernel has not counted. This
     * value outlasts execve(2), but not a restart of the runtime. For the copy in the program's memory it is the other
     * way round.
     */
    public synchronized ProcessUsage usedAway() {
        return usedAway;
    }

    public synchronized void usedAway(ProcessUsage usage) {
        usedAway = usage;
    }

    /** Frees the memory that large forwarded calls have needed. */
    void shrinkBuffers() {
        Away current = away();
        if (current != null) {
            current.loop().shrinkBuffers();
        }
    }

    /** Applies the limit on processor time to a process at home that has used a part of this time on other nodes. */
    void enforceProcessorLimit() {
        long awayNanos = usedAway().total().clockNanos();
        if (awayNanos > 0 && state() == ResidencyMachine.State.AT_HOME) {
            ResourceLimits.enforceProcessorTime(pid(), awayNanos);
        }
    }

    /** Saves the command line before the process leaves home, because the deputy shows a different command line. */
    public synchronized void saveCommand(String commandLine) {
        command = commandLine;
    }

    public synchronized void recordMove(MoveCost cost) {
        moves++;
        lastMove = cost;
    }

    synchronized void recordHomecoming(String cause) {
        homecomings++;
        homecomingCause = cause;
    }

    public synchronized ProcessStatus snapshot() {
        Residency place = switch (residency.state()) {
            case AT_HOME, ENDED -> Residency.AT_HOME;
            case DEPARTING, MOVING_ON -> Residency.DEPARTING;
            case AWAY, RECONNECTING -> Residency.AWAY;
            case RETURNING -> Residency.RETURNING;
            case LOST -> Residency.LOST;
        };
        return new ProcessStatus(
                key,
                uid,
                residency.node(),
                place,
                residency.epoch(),
                moves,
                forwardedCalls.get(),
                homecomings,
                Optional.ofNullable(homecomingCause),
                Optional.ofNullable(lastMove),
                terms,
                command);
    }
}
