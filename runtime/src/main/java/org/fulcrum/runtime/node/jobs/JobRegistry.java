package org.fulcrum.runtime.node.jobs;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.proc.ExitWatch;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.node.archive.JobSource;
import org.fulcrum.runtime.node.requeue.LocalJobs;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.runtime.slurm.JobGroups;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of this node, from their start or arrival to their end or departure. Thread-safe. Never calls
 * {@link JobMoves} while holding its lock.
 */
final class JobRegistry implements JobSource, AutoCloseable {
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

    /** Gets a job whose first process has ended, and runs the recording of that end, perhaps later. */
    private final BiConsumer<Job, Runnable> beforeEnd;

    private final JobMembers members = new JobMembers();
    private final ExitWatch exits = new ExitWatch();
    private final SecureRandom random = new SecureRandom();
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();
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
            BiConsumer<Job, Runnable> beforeEnd) {
        this.table = new JobTable(stateDirectory);
        this.moves = moves;
        this.boot = boot;
        this.userNames = userNames;
        this.onLoss = onLoss;
        this.beforeEnd = beforeEnd;
        inherited = table.all().stream().filter(JobEntry::isRunning).toList();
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
                        .anyMatch(job ->
                                job.keeperPid() != 0 || job.isPart() || job.uid() != uid || isClaimed(job.id()))) {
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
            table.put(JobEntry.running(job, boot, Map.of()));
            for (Job part : inner) {
                members.track(job.id(), members.forget(part.id()));
                runningEntry(part)
                        .ifPresent(
                                entry -> table.put(entry.closed(JobEntry.Stage.MERGED, job.id(), OptionalInt.empty())));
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
            table.put(JobEntry.running(job, boot, Map.of()));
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
            table.put(JobEntry.running(job, boot, Map.of()).closed(JobEntry.Stage.LEFT, newHome, OptionalInt.empty()));
        }
        table.sync();
    }

    private void watch(Job job) {
        Consumer<OptionalInt> onExit = status -> beforeEnd.accept(job, () -> end(job, status, false));
        if (!exits.add(job.firstPid(), job.firstStartTicks(), onExit)) {
            onExit.accept(OptionalInt.empty());
        }
        unsynced.set(true);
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
            table.put(entry.get().closed(isLost ? JobEntry.Stage.LOST : JobEntry.Stage.ENDED, "", status));
        }
        unsynced.set(true);
        if (isLost) {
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
            table.put(entry.get().closed(JobEntry.Stage.LOST, "", OptionalInt.empty()));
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
                    table.put(JobEntry.running(job, boot, orphans));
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
            table.put(JobEntry.running(entry.job().withUser(name), boot, entry.orphans()));
            unsynced.set(true);
        });
    }

    Set<Integer> members(Job job) {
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

    Optional<Job> jobOf(int pid) {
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

    LocalJobs.Fate fateOf(Job job) {
        Optional<JobEntry> entry = entry(job.id());
        if (entry.filter(found -> found.job().epoch() > job.epoch()).isPresent()) {
            return LocalJobs.Fate.HAS_LEFT;
        }
        if (entry.filter(found -> found.stage() == JobEntry.Stage.LEFT).isPresent()) {
            return entry.get().successor().equals(Job.STORAGE) ? LocalJobs.Fate.IS_STORED : LocalJobs.Fate.HAS_LEFT;
        }
        return entry.filter(JobEntry::isRunning).isPresent() ? LocalJobs.Fate.RUNS_HERE : LocalJobs.Fate.HAS_ENDED;
    }

    /** Reserves a job for one move or signal. Returns false if the job is reserved already, or no longer runs here. */
    boolean claim(Job job) {
        if (!claimed.add(job.id())) {
            return false;
        }
        if (runningEntry(job).isEmpty()) {
            release(job);
            return false;
        }
        return true;
    }

    void release(Job job) {
        claimed.remove(job.id());
    }

    boolean isClaimed(String id) {
        return claimed.contains(id);
    }

    Set<String> claimedIds() {
        return Set.copyOf(claimed);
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
