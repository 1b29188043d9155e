package org.fulcrum.runtime.jobmanager;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.archive.JobSource;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.RunningJob;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ExitWatch;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.runtime.slurm.JobGroups;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of this node, from their start or arrival to their end or departure. Thread-safe. Never calls
 * {@link JobMoves} while holding its lock.
 */
final class JobRegistry implements JobSource, JobProcesses, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobRegistry.class);
    private static final String ID_LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";
    private static final int ID_LENGTH = 12;
    private static final int MAX_ID_TRIES = 1_000;
    private static final int POLL_MILLIS = 1_000;

    /** Time between two searches for members, as a multiple of the time of one search. */
    private static final long SLEEP_PER_WORK = 200;

    private final JobTable table;
    private final JobMoves moves;
    private final String boot;
    private final IntFunction<String> userNames;
    private final Consumer<Job> onLoss;

    private final JobController controller;

    private final JobMembers members = new JobMembers();
    private final ExitWatch exits = new ExitWatch();
    private final SecureRandom random = new SecureRandom();
    private final AtomicBoolean unsynced = new AtomicBoolean();
    private final Thread watcher = Thread.ofPlatform().daemon().name("jobs").unstarted(this::run);
    private final List<JobEntry> inherited;
    private volatile boolean closed;

    JobRegistry(
            Path stateDirectory,
            JobMoves moves,
            String boot,
            IntFunction<String> userNames,
            Consumer<Job> onLoss,
            JobController controller) {
        this.table = new JobTable(stateDirectory);
        this.moves = moves;
        this.boot = boot;
        this.userNames = userNames;
        this.onLoss = onLoss;
        this.controller = controller;
        inherited = table.all().stream().filter(JobEntry::isRunning).toList();
        inherited.forEach(entry -> controller.noteRunning(entry.job()));
        inherited.stream()
                .filter(entry -> entry.boot().equals(boot))
                .forEach(entry -> members.track(entry.job().id(), entry.orphans()));
    }

    /** Takes over the jobs of the previous runtime, and starts to watch all jobs. */
    void start() {
        for (JobEntry entry : inherited) {
            if (entry.boot().equals(boot)) {
                watch(entry.job());
            } else {
                end(entry.job(), OptionalInt.empty(), true);
            }
        }
        watcher.start();
    }

    /**
     * Returns the job of a process. If the process has no job, it becomes the first process of a new job. Jobs among
     * its descendants become a part of the new job.
     */
    Job findOrCreate(int pid, String name, String command) throws OperatorException {
        Optional<Job> existing = jobOf(pid);
        if (existing.isPresent()) {
            return existing.get();
        }
        long startTicks = ProcFs.startTime(pid).orElseThrow(() -> ManagedProcesses.unknownProcess(pid));
        int uid = ProcFs.realId(pid, "Uid").orElseThrow(() -> ManagedProcesses.unknownProcess(pid));
        Set<Integer> tree = JobMembers.withDescendants(List.of(pid));
        List<Job> inner = running().stream()
                .filter(job -> job.firstPid() != pid && tree.contains(job.firstPid()))
                .toList();
        if (tree.contains((int) ProcessHandle.current().pid())
                || tree.stream().anyMatch(moves::owns)
                || !ProcFs.realId(pid, "Tgid").equals(Optional.of(pid))
                || inner.stream()
                        .anyMatch(job -> job.keeperPid() != 0
                                || job.isPart()
                                || job.uid() != uid
                                || controller.status(job.id()).has(JobOperation.ORDER))) {
            throw new OperatorException(
                    "not-manageable",
                    "process " + pid + " cannot become a job: it is a thread, or its tree contains the daemon,"
                            + " a moved job or a job of another user; adopt its children instead");
        }
        // In this order, a delay between the two clocks makes the job older. A younger job would miss its first files.
        long startedMillis = System.currentTimeMillis()
                - Clocks.now().boot() / 1_000_000
                + startTicks * 1000 / ProcFs.TICKS_PER_SECOND;
        String slurmId = JobGroups.of(pid).map(JobGroups::id).orElse("");
        return add(
                new Job(
                        newId(),
                        name,
                        command,
                        uid,
                        userNames.apply(uid),
                        startedMillis,
                        1,
                        pid,
                        startTicks,
                        0,
                        slurmId),
                inner);
    }

    Job add(Job job, List<Job> inner) {
        synchronized (this) {
            // The ranks of one mpirun register at the same time.
            for (Job other : running()) {
                if (other.firstPid() == job.firstPid() && other.firstStartTicks() == job.firstStartTicks()) {
                    return other;
                }
            }
            members.track(job.id(), Map.of());
            store(JobEntry.running(job, boot, Map.of()));
            for (Job part : inner) {
                members.track(job.id(), members.forget(part.id()));
                runningEntry(part)
                        .ifPresent(entry -> store(entry.closed(JobEntry.Stage.MERGED, job.id(), OptionalInt.empty())));
            }
        }
        // Each process gets the mark before its children are listed, so no new child is missed.
        JobMark mark = JobMark.ofJob(job.id());
        List<Integer> roots = new ArrayList<>(List.of(job.firstPid()));
        roots.addAll(members.known(job));
        JobMembers.visitWithDescendants(roots, mark::applyTo);
        watch(job);
        return job;
    }

    /** Avoids the marks of all known jobs, because the daemons of an ended job may still run. */
    String newId() {
        Set<JobMark> used =
                entries().stream().map(entry -> JobMark.ofJob(entry.job().id())).collect(Collectors.toSet());
        return Stream.generate(this::randomId)
                .limit(MAX_ID_TRIES)
                .filter(id -> !used.contains(JobMark.ofJob(id)))
                .findFirst()
                .orElseGet(this::randomId);
    }

    private String randomId() {
        byte[] bits = new byte[ID_LENGTH];
        random.nextBytes(bits);
        StringBuilder id = new StringBuilder("j-");
        for (byte b : bits) {
            id.append(ID_LETTERS.charAt(Byte.toUnsignedInt(b) % ID_LETTERS.length()));
        }
        return id.toString();
    }

    void arrived(Job job) {
        synchronized (this) {
            if (table.get(job.id())
                    .filter(entry -> entry.job().epoch() >= job.epoch())
                    .isPresent()) {
                return;
            }
            store(JobEntry.running(job, boot, Map.of()));
        }
        watch(job);
        Thread.startVirtualThread(table::sync); // the job is still frozen, and must not wait for the disk
        LOG.info(LogEvent.JOB_ARRIVED, "job {} of {} now has its home on this node", job.label(), job.user());
    }

    void left(Job job, String newHome) {
        synchronized (this) {
            if (table.get(job.id())
                    .filter(entry -> entry.job().epoch() > job.epoch()
                            || (entry.job().epoch() == job.epoch() && entry.stage() == JobEntry.Stage.LEFT))
                    .isPresent()) {
                return;
            }
            store(JobEntry.running(job, boot, Map.of()).closed(JobEntry.Stage.LEFT, newHome, OptionalInt.empty()));
        }
        table.sync();
    }

    private void watch(Job job) {
        Consumer<OptionalInt> onExit = status -> exited(job, status);
        if (!exits.add(job.firstPid(), job.firstStartTicks(), onExit)) {
            onExit.accept(OptionalInt.empty());
        }
        unsynced.set(true);
        exits.wake();
    }

    /** The caller must hold the lock, so that the controller gets the changes in their order. */
    private void store(JobEntry entry) {
        table.put(entry);
        if (entry.isRunning()) {
            controller.noteRunning(entry.job());
        } else {
            controller.noteGone(entry.job());
        }
    }

    /** A requeue ends the processes of a protected job too, so Slurm must confirm its end. */
    private void exited(Job job, OptionalInt status) {
        boolean isDeferred = job.isOfSlurm()
                && job.isProtected()
                && job.keeperPid() > 0
                && controller.observe(job, running -> running.with(RunningJob.Mark.EXITED, true));
        if (!isDeferred) {
            end(job, status, false);
        }
    }

    @Override
    public void recordEnd(Job job) {
        end(job, OptionalInt.empty(), false);
        exits.wake();
    }

    private void end(Job job, OptionalInt kernelStatus, boolean rebooted) {
        members.forget(job.id());
        boolean hasMoved = job.keeperPid() != 0;
        OptionalInt status = hasMoved && runningEntry(job).isPresent() ? keeperStatus(job, rebooted) : kernelStatus;
        boolean isLost = status.isEmpty() && (rebooted || hasMoved);
        if (isLost
                && job.isProtected()
                && runningEntry(job).isPresent()
                && moves.checkpoints().restarts(job)) {
            left(job, Job.STORAGE);
            return;
        }
        synchronized (this) {
            Optional<JobEntry> entry = runningEntry(job);
            if (entry.isEmpty()) {
                return;
            }
            store(entry.get().closed(isLost ? JobEntry.Stage.LOST : JobEntry.Stage.ENDED, "", status));
        }
        unsynced.set(true);
        // A protected job may have restarted and ended without this part. Only its first part knows whether it is lost.
        if (isLost && (job.position() == 0 || !job.isProtected())) {
            onLoss.accept(job);
        }
    }

    /** Records that a running part is lost with another part. */
    void lose(Job job) {
        synchronized (this) {
            Optional<JobEntry> entry = runningEntry(job);
            if (entry.isEmpty()) {
                return;
            }
            store(entry.get().closed(JobEntry.Stage.LOST, "", OptionalInt.empty()));
        }
        unsynced.set(true);
        onLoss.accept(job);
    }

    /** The keeper stores the status while the first process is a zombie. Waits at most 30 s for that. */
    private OptionalInt keeperStatus(Job job, boolean rebooted) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!rebooted
                && moves.waitStatus(job).isEmpty()
                && ProcFs.startTime(job.firstPid()).equals(Optional.of(job.firstStartTicks()))
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(5_000_000);
        }
        return moves.waitStatus(job);
    }

    private Optional<JobEntry> runningEntry(Job job) {
        return table.get(job.id())
                .filter(entry -> entry.isRunning() && entry.job().epoch() == job.epoch());
    }

    private void run() {
        try (exits) {
            long searchNanos = System.nanoTime();
            while (!closed) {
                try {
                    exits.await(unsynced.get() || !running().isEmpty() ? POLL_MILLIS : -1);
                    long startNanos = System.nanoTime();
                    if (!closed && startNanos - searchNanos >= 0) {
                        storeOrphans();
                        searchNanos = startNanos
                                + Math.clamp(
                                        SLEEP_PER_WORK * (System.nanoTime() - startNanos),
                                        POLL_MILLIS * 1_000_000L,
                                        TimeUnit.SECONDS.toNanos(10));
                        addMissingUserNames();
                        if (unsynced.getAndSet(false)) {
                            table.sync();
                        }
                    }
                } catch (RuntimeException failed) {
                    LOG.error(LogEvent.INTERNAL_ERROR, "checking the jobs failed, trying again in 1 s", failed);
                    LockSupport.parkNanos(POLL_MILLIS * 1_000_000L);
                }
            }
        }
    }

    /** Searches for members, so that this runtime and the next one recognize orphans without the variable. */
    void storeOrphans() {
        List<Job> jobs = running().stream().filter(job -> job.keeperPid() == 0).toList();
        members.of(jobs);
        for (Job job : jobs) {
            Map<Integer, Long> orphans = members.orphans(job);
            synchronized (this) {
                if (runningEntry(job)
                        .filter(entry -> !entry.orphans().equals(orphans))
                        .isPresent()) {
                    store(JobEntry.running(job, boot, orphans));
                    unsynced.set(true);
                }
            }
        }
    }

    /** A job may start before the lookup of its user has answered. Nodes that know the name would refuse this job. */
    private void addMissingUserNames() {
        for (Job job : running()) {
            if (job.user().equals(Account.unknown(job.uid()).name())) {
                setUserName(job, userNames.apply(job.uid()));
            }
        }
    }

    private synchronized void setUserName(Job job, String name) {
        runningEntry(job).filter(entry -> !entry.job().user().equals(name)).ifPresent(entry -> {
            store(JobEntry.running(entry.job().withUser(name), boot, entry.orphans()));
            unsynced.set(true);
        });
    }

    @Override
    public Set<Integer> members(Job job) {
        Set<Integer> found = new LinkedHashSet<>(members.of(job));
        if (moves.jobOfStub(job.firstPid()).isPresent()) {
            found.remove(job.firstPid());
        }
        return found;
    }

    @Override
    public Map<String, Set<Integer>> members(List<Job> jobs) {
        return members.of(jobs);
    }

    @Override
    public Optional<Job> jobOf(int pid) {
        return members.jobOf(pid, running());
    }

    /**
     * Returns the id of the job for a member or a stub. If no other process has the pid now, a former first process
     * counts too.
     */
    Optional<String> identify(int pid) {
        Optional<Long> start = ProcFs.startTime(pid);
        return moves.jobOfStub(pid)
                .or(() -> jobOf(pid).map(Job::id))
                .or(() -> entries().reversed().stream()
                        .map(JobEntry::job)
                        .filter(job ->
                                job.firstPid() == pid && start.orElse(job.firstStartTicks()) == job.firstStartTicks())
                        .map(Job::id)
                        .findFirst());
    }

    @Override
    public List<Job> running() {
        return table.running();
    }

    List<JobEntry> entries() {
        return table.all();
    }

    Optional<JobEntry> entry(String id) {
        return table.get(id);
    }

    @Override
    public Fate fateOf(Job job) {
        Optional<JobEntry> entry = entry(job.id());
        if (entry.filter(found -> found.job().epoch() > job.epoch()).isPresent()) {
            return Fate.HAS_LEFT;
        }
        if (entry.filter(found -> found.stage() == JobEntry.Stage.LEFT).isPresent()) {
            return entry.get().successor().equals(Job.STORAGE) ? Fate.IS_STORED : Fate.HAS_LEFT;
        }
        return entry.filter(JobEntry::isRunning).isPresent() ? Fate.RUNS_HERE : Fate.HAS_ENDED;
    }

    @Override
    public Map<Job, JobSize> sizes(List<Job> jobs) {
        return members.sizes(jobs);
    }

    @Override
    public boolean isAlive(Job job) {
        return ProcFs.isAlive(job.firstPid(), job.firstStartTicks());
    }

    @Override
    public boolean awaitsSignal(Job job) {
        return ProcFs.text(job.firstPid(), "syscall").orElse("").startsWith(Nr.RT_SIGTIMEDWAIT + " ");
    }

    @Override
    public void signalFirst(Job job, int signal) {
        new ProcessId(job.firstPid(), job.firstStartTicks()).signal(signal);
    }

    /** Waits up to 2 s for a write of the table, which the next registry would not see. */
    @Override
    public void close() {
        closed = true;
        exits.wake();
        try {
            watcher.join(2_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
