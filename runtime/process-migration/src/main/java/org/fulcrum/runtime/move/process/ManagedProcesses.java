package org.fulcrum.runtime.move.process;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.Privileges;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.move.rules.Finding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The managed processes of this node and their descendants, from registration to end. Thread-safe. */
public final class ManagedProcesses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedProcesses.class);
    private static final long POLL_INTERVAL_MILLIS = 500;
    private static final long MAX_POLL_INTERVAL_MILLIS = 2_000;

    /** After this many polls without any managed process, further orphans are unlikely, and the polls become rare. */
    private static final int MAX_EMPTY_POLLS = 10;

    private static final Duration REST = Duration.ofSeconds(15);

    /** Time between two polls, as a multiple of the time of one poll. So many processes are polled less often. */
    private static final long SLEEP_PER_WORK = 10;

    private static final long SHRINK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOST_LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final String nodeName;
    private final Journal journal;
    private final Mailboxes mailboxes;
    private final Runnable onChange;
    private final Consumer<ProcessKey> onNewDescendant;
    private final Map<Integer, ManagedProcess> processes = new ConcurrentHashMap<>();
    private final Map<Integer, Long> lostSince = new ConcurrentHashMap<>();
    private final AtomicLong forwardedCalls = new AtomicLong();
    private final AtomicLong lostCount = new AtomicLong();
    private final DescendantSearch descendantSearch;
    private final Thread watchThread;
    private volatile IntPredicate isOrphanOfJob = _ -> false;

    /**
     * Creates an empty set, and starts the thread that finds descendants and ended processes.
     *
     * @param onChange runs when a process is added, ends, is lost, or gets new terms
     * @param onOffspring receives each descendant that becomes managed
     */
    public ManagedProcesses(
            String nodeName,
            Journal journal,
            Mailboxes mailboxes,
            Runnable onChange,
            Consumer<ProcessKey> onOffspring) {
        this.nodeName = nodeName;
        this.journal = journal;
        this.mailboxes = mailboxes;
        this.onChange = onChange;
        this.onNewDescendant = onOffspring;
        descendantSearch = new DescendantSearch(
                pid -> ManagedMarker.isMarked(pid, nodeName) || isOrphanOfJob.test(pid), this::inheritedTerms);
        watchThread = Thread.ofPlatform().daemon().name("children and ends").start(this::watchProcesses);
    }

    /** Sets the test for further orphans that must be managed, although they lack the {@link ManagedMarker}. */
    public void manageOrphans(IntPredicate test) {
        isOrphanOfJob = test;
    }

    /**
     * Starts to manage a process, or changes its terms.
     *
     * @param callerUid user id of the caller: root or the owner
     * @param change changes to the terms that the process already has or inherits; ignored if only root may make them
     */
    public ProcessKey register(int pid, int callerUid, ProcessTerms.Change change) throws OperatorException {
        long start = ProcFs.startTime(pid).orElseThrow(() -> unknownProcess(pid));
        int uid = ProcFs.realId(pid, "Uid").orElseThrow(() -> unknownProcess(pid));
        int gid = ProcFs.realId(pid, "Gid").orElseThrow(() -> unknownProcess(pid));
        if (callerUid != 0 && callerUid != uid) {
            throw new OperatorException("not-yours", "process " + pid + " belongs to another user");
        }
        if (callerUid != 0 && Privileges.exceedOwner(pid, uid)) {
            throw new OperatorException(
                    Finding.PRIVILEGED.code(),
                    "process " + pid + " has more rights than its user; ask an administrator to adopt it");
        }
        if (pid == 1 || pid == ProcessHandle.current().pid()) {
            throw new OperatorException(
                    "not-manageable", "process " + pid + " cannot be managed, because this node needs it");
        }
        ProcessKey key = new ProcessKey(nodeName, pid);
        ProcessTerms terms = inheritedTerms(pid);
        boolean allowed = callerUid == 0 || change.rootOnlyReason(terms).isEmpty();
        addOrUpdate(new ManagedProcess(key, start, uid, gid, allowed ? terms.with(change) : terms));
        return key;
    }

    /**
     * Adds a process or updates its terms. Synchronized, because the watch thread may find a child while the child
     * registers itself.
     */
    private synchronized void addOrUpdate(ManagedProcess process) {
        ManagedProcess existing = processes.get(process.pid());
        if (existing != null && existing.exists() && existing.terms().equals(process.terms())) {
            return;
        }
        journal.terms(process.pid(), process.terms());
        if (existing != null && existing.exists()) {
            existing.setTerms(process.terms());
        } else {
            journal.recordHome(process, process.epoch());
            processes.put(process.pid(), process);
            notifyAll();
        }
        onChange.run();
    }

    /**
     * Returns the terms of a managed process. For other processes, returns those of the nearest managed ancestor, or
     * else those in the environment.
     */
    private ProcessTerms inheritedTerms(int pid) {
        Optional<Integer> next = Optional.of(pid);
        while (next.isPresent()) {
            ManagedProcess ancestor = processes.get(next.get());
            if (ancestor != null && ancestor.exists()) {
                return ancestor.terms();
            }
            next = ProcFs.parent(next.get());
        }
        return ProcessTerms.DEFAULT.with(ManagedMarker.terms(pid));
    }

    /**
     * Changes the terms of a process and saves them. Synchronized, so that the saved terms are always the latest.
     *
     * @param callerUid user id of the caller: root or the owner
     */
    public synchronized ProcessTerms changeTerms(int pid, int callerUid, ProcessTerms.Change change)
            throws OperatorException {
        ManagedProcess process = get(pid);
        Optional<String> onlyRoot = change.rootOnlyReason(process.terms());
        if (callerUid != 0 && onlyRoot.isPresent()) {
            throw new OperatorException("not-root", "process " + process.key() + ": " + onlyRoot.get());
        }
        ProcessTerms next = process.terms().with(change);
        try {
            journal.terms(pid, next);
        } catch (UncheckedIOException e) {
            throw new OperatorException("not-kept", "node " + nodeName + " cannot save the terms: " + e.getMessage());
        }
        process.setTerms(next);
        onChange.run();
        return next;
    }

    /** Starts to manage a process of the journal. A process that already waits for its host keeps its figures. */
    public synchronized ManagedProcess takeOver(Journal.Entry entry) {
        ManagedProcess known = processes.get(entry.pid());
        if (known != null && known.startTicks() == entry.startTicks() && known.state() == State.RECONNECTING) {
            return known;
        }
        ProcessKey key = new ProcessKey(nodeName, entry.pid());
        ManagedProcess process = new ManagedProcess(key, entry, journal.terms(entry.pid()));
        processes.put(entry.pid(), process);
        notifyAll();
        return process;
    }

    /**
     * Records and manages a new deputy. Synchronized, because the watch thread would record it as a process at home.
     */
    public synchronized void addDeputy(Journal.Entry entry) {
        journal.forget(entry.pid());
        journal.record(entry);
        ManagedProcess unusedProcess = takeOver(entry);
    }

    /** Returns the error for a pid that no process has. */
    public static OperatorException unknownProcess(int pid) {
        return new OperatorException("unknown-process", "there is no process " + pid + " on this node");
    }

    /** Returns a managed process. */
    public ManagedProcess get(int pid) throws OperatorException {
        ManagedProcess process = processes.get(pid);
        if (process == null || process.state() == State.ENDED) {
            throw new OperatorException(
                    "unknown-process",
                    "process " + pid + " of " + nodeName + " is not managed; to manage it, run `fulcrum adopt " + pid
                            + "` there");
        }
        return process;
    }

    /** Returns whether a process is managed and has more rights than its owner. */
    public boolean isPrivileged(int pid) {
        ManagedProcess process = processes.get(pid);
        return process != null && process.isPrivileged();
    }

    /** Returns all managed processes, including those that were lost in the last 5 min. */
    public Collection<ManagedProcess> all() {
        return processes.values();
    }

    /** Returns the number of processes that are away or leaving. */
    public long awayCount() {
        return all().stream()
                .map(ManagedProcess::state)
                .filter(State::needsHost)
                .count();
    }

    /** Returns the number of forwarded calls of all processes, including those that have ended. */
    public long forwardedCalls() {
        return forwardedCalls.addAndGet(
                all().stream().mapToLong(ManagedProcess::takeNewCalls).sum());
    }

    public long lostCount() {
        return lostCount.get();
    }

    /** Returns the process whose body is at the other end of a link. */
    Optional<ManagedProcess> findByLink(HostLink link) {
        return processes.values().stream()
                .filter(p -> {
                    ManagedProcess.Away away = p.away();
                    return away != null && away.link() == link;
                })
                .findFirst();
    }

    /** Returns a description of each process that has not ended, sorted by pid. */
    public List<ProcessStatus> snapshot() {
        TreeMap<Integer, ProcessStatus> sorted = new TreeMap<>();
        processes.forEach((pid, p) -> {
            if (p.state() != State.ENDED) {
                sorted.put(pid, p.snapshot());
            }
        });
        return List.copyOf(sorted.values());
    }

    /** Removes a process that has ended, at home or away. A lost process is not removed here, but after 5 min. */
    public void removeEnded(ManagedProcess process) {
        if (process.state() == State.LOST) {
            return;
        }
        process.markEnded();
        journal.forget(process.pid());
        ManagedProcess.Away away = process.away();
        process.setAway(null);
        if (away != null) {
            away.link().release();
            stopServing(away);
        }
        forwardedCalls.addAndGet(process.takeNewCalls());
        processes.remove(process.pid(), process);
        mailboxes.removeEnded(new ProcessId(process.pid(), process.startTicks()), process.uid());
        onChange.run();
    }

    /**
     * Marks a process as lost, because its only live copy is gone. Kills the deputy, so that the parent process
     * receives an exit status and does not wait forever.
     */
    public synchronized void markLost(ManagedProcess process, String node, String cause) {
        if (process.state() == State.LOST) {
            return;
        }
        LOG.error(LogEvent.PROGRAM_LOST, "{} is lost; it was on {}: {}", process.key(), node, cause);
        process.markLost();
        lostCount.incrementAndGet();
        journal.forget(process.pid());
        ManagedProcess.Away away = process.away();
        process.setAway(null);
        lostSince.put(process.pid(), System.nanoTime());
        Signals.send(process.pid(), SIGKILL);
        mailboxes.removeEnded(new ProcessId(process.pid(), process.startTicks()), process.uid());
        if (away != null) {
            away.link().release();
            stopServing(away);
        }
        onChange.run();
    }

    /** Stops the deputy's loop on a new thread, because the caller's thread may be the loop itself. */
    private static void stopServing(ManagedProcess.Away away) {
        Thread.ofPlatform().daemon().start(() -> {
            away.loop().stop();
            away.deputy().close();
        });
    }

    private void manageChild(int child, ProcessTerms terms) {
        try {
            registerIfUnknown(child, terms).ifPresent(onNewDescendant);
        } catch (OperatorException gone) {
            LOG.debug("cannot manage child {}: {}", child, gone.getMessage());
        }
    }

    /**
     * Starts to manage a child. Returns empty if the child has registered itself meanwhile; then it keeps its own
     * terms.
     */
    private synchronized Optional<ProcessKey> registerIfUnknown(int child, ProcessTerms terms)
            throws OperatorException {
        ManagedProcess known = processes.get(child);
        return known != null && known.exists() ? Optional.empty() : Optional.of(register(child, 0, terms.asChange()));
    }

    /** Returns the state of one process; empty if it is not managed. */
    public Optional<ProcessStatus> snapshotOf(int pid) {
        return Optional.ofNullable(processes.get(pid))
                .filter(process -> process.state() != State.ENDED)
                .map(ManagedProcess::snapshot);
    }

    private void watchProcesses() {
        long shrunkNanos = System.nanoTime();
        long emptyPolls = 0;
        try (ProcessEnds ends = new ProcessEnds()) {
            while (!Thread.currentThread().isInterrupted()) {
                long startNanos = System.nanoTime();
                forEachProcess(this::forgetIfEnded);
                runLogged(() -> descendantSearch.poll(processes.values()).forEach(this::manageChild));
                forEachProcess(p -> watchIfAtHome(p, ends));
                forEachProcess(ManagedProcess::bringHomeIfNeeded);
                forEachProcess(ManagedProcess::enforceProcessorLimit);
                if (startNanos - shrunkNanos > SHRINK_INTERVAL_NANOS) {
                    shrunkNanos = startNanos;
                    forEachProcess(ManagedProcess::shrinkBuffers);
                }
                long workMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                long sleepMillis =
                        Math.clamp(SLEEP_PER_WORK * workMillis, POLL_INTERVAL_MILLIS, MAX_POLL_INTERVAL_MILLIS);
                ends.reportFor(Duration.ofMillis(sleepMillis), this::noteEnd);
                emptyPolls = processes.isEmpty() && !descendantSearch.hasCandidates() ? emptyPolls + 1 : 0;
                if (emptyPolls > MAX_EMPTY_POLLS) {
                    awaitProcess();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A host reports the end of a process that is away. */
    private static void watchIfAtHome(ManagedProcess process, ProcessEnds ends) {
        if (process.state() == State.AT_HOME) {
            ends.watch(new ProcessId(process.pid(), process.startTicks()));
        }
    }

    private void noteEnd(ProcessId ended) {
        runLogged(() -> Optional.ofNullable(processes.get(ended.pid())).ifPresent(this::forgetIfEnded));
    }

    private synchronized void awaitProcess() throws InterruptedException {
        long endNanos = System.nanoTime() + REST.toNanos();
        while (processes.isEmpty() && endNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
    }

    private void forEachProcess(Consumer<ManagedProcess> check) {
        processes.values().forEach(p -> runLogged(() -> check.accept(p)));
    }

    private static void runLogged(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | Error e) {
            LOG.warn(LogEvent.INTERNAL_ERROR, "checking a managed process failed, trying again at the next poll", e);
        }
    }

    private void forgetIfEnded(ManagedProcess p) {
        if (p.state() == State.LOST) {
            long since = lostSince.getOrDefault(p.pid(), 0L);
            if (System.nanoTime() - since > LOST_LIFETIME_NANOS) {
                processes.remove(p.pid(), p);
                lostSince.remove(p.pid());
            }
        } else if (p.away() == null && !p.isInMove() && !p.exists()) {
            removeEnded(p);
        }
    }

    @Override
    public void close() {
        watchThread.interrupt();
    }
}
