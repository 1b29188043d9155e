package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.FileTarget;
import org.fulcrum.runtime.job.examination.JobExaminer;
import org.fulcrum.runtime.job.examination.MemoryNeed;
import org.fulcrum.runtime.job.examination.QuietMoment;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.agent.WatchedThread;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.precopy.WriteSampler;

/**
 * Examines a job and a possible new home, before the freeze and again after it. Fails if a file server of the job does
 * not answer for 10 s. Used by one thread.
 */
public final class JobPreflight implements AutoCloseable {

    private static final int MAX_PROCESSES = 4_096;

    /** Rough time in the pause for listing and creating one scratch entry, without its bytes. */
    private static final double ENTRY_MILLIS = 0.2;

    static final WatchedThread.Limits LIMITS = new WatchedThread.Limits(Duration.ofSeconds(10), Duration.ofMinutes(5));

    /** The transfer may take any time, and one fsync(2) may have to write much. */
    private static final WatchedThread.Limits TRANSFER_LIMITS =
            new WatchedThread.Limits(Duration.ofSeconds(60), Duration.ofDays(1));

    /** The examinations that were given up, and whose threads still wait. Each further one would add a thread. */
    private static final Set<JobPreflight> STUCK = ConcurrentHashMap.newKeySet();

    private final JobContext context;
    private final Job job;
    private final JobMoves.Options options;
    private final Optional<JobDestination> target;
    private final BatchSystem batchSystem;
    private final JobExaminer examiner;
    private final WatchedThread thread;
    private final QuietMoment quietMoment = new QuietMoment();
    private long largeFileBytes;
    private boolean hasSharedLocks;
    private MemoryNeed sharing = new MemoryNeed(Set.of(), 0, 0);

    /** Starts the agents. Without a destination, all files outside the scratch directories count as shared. */
    public JobPreflight(JobContext context, Job job, JobMoves.Options options, Optional<JobDestination> target)
            throws IOException {
        this.context = context;
        this.job = job;
        this.options = options;
        this.target = target;
        if (STUCK.stream().anyMatch(earlier -> earlier.job.id().equals(job.id()))) {
            throw new IOException(
                    "an earlier access to its files has not ended; check the servers of its file systems, and try again");
        }
        batchSystem = context.home().batchSystemOf(job);
        List<String> scratch = context.home().scratchDirectories();
        examiner = new JobExaminer(
                nodeOf(context, job),
                job,
                batchSystem,
                options.nohup(),
                options.resetOccasion(),
                target.isPresent() ? target.get() : FileTarget.unknown(scratch));
        thread = new WatchedThread(
                "examine " + job.id(),
                () -> target.filter(JobDestination::isWaiting).isPresent());
    }

    static JobExaminer.Node nodeOf(JobContext context, Job job) {
        return new JobExaminer.Node(
                context.programs(),
                context.moves().hashes(),
                context.home().scratchDirectories(),
                context.home().resetPeers(),
                context.home().waitingCommands(),
                () -> context.neighbours().of(job),
                () -> context.pumps().snapshot(job.id()),
                Optional.of(context.moves().mailboxes()),
                context.networkOf(job).map(network -> network),
                context.neighbours().sharesScratch(job));
    }

    static Optional<Reason> sizeBlocker(Set<Integer> members) {
        return Optional.of(Obstacle.PROCESS.blocker("the job has more than " + MAX_PROCESSES + " processes"))
                .filter(_ -> members.size() > MAX_PROCESSES);
    }

    JobMoves.Options options() {
        return options;
    }

    Agent root() {
        return examiner.root();
    }

    UserAgent agent() {
        return examiner.agent();
    }

    static boolean isBusy(Reason reason) {
        return Obstacle.BUSY.causes(reason);
    }

    /**
     * Examines the running job.
     *
     * @param waitsForHashes before a move, it pays to wait for the hashes of files
     * @param measures whether to measure how fast the job writes, which takes 0.2 s
     */
    public Verdict verdict(boolean waitsForHashes, boolean measures) throws IOException {
        return thread.call(LIMITS, () -> findVerdict(waitsForHashes, measures), _ -> {});
    }

    /**
     * Writes the frozen job to its destination. Fails if a file server does not answer for 60 s. A hibernation waits as
     * long as an agent does.
     */
    void transfer(FrozenJob frozen, List<Relay> relays, LongConsumer progress) throws IOException {
        boolean isHibernation =
                target.orElseThrow().isStorage() && !target.orElseThrow().staysOnNode();
        boolean unusedSent = thread.call(
                isHibernation
                        ? new WatchedThread.Limits(context.programs().timeout(), TRANSFER_LIMITS.total())
                        : TRANSFER_LIMITS,
                () -> {
                    frozen.flush(target.orElseThrow().leavesJobAtHome());
                    target.orElseThrow().receive(frozen, relays, bytes -> {
                        thread.noteProgress();
                        progress.accept(bytes);
                    });
                    return true;
                },
                _ -> {});
    }

    /** Closes a result. That may wait for a file server too. */
    void release(Examination result) {
        thread.cleanUp(LIMITS, result::close);
    }

    private Verdict findVerdict(boolean waitsForHashes, boolean measures) throws IOException {
        Set<Integer> members = context.home().members(job);
        List<Reason> reasons = new ArrayList<>();
        long bytes = 0;
        StayingRanks stayingRanks = new StayingRanks(context, target.map(JobDestination::name));
        for (int pid : members) {
            Preflight.Findings findings = Preflight.examineMember(pid);
            Optional<ManagedProcess> away =
                    context.managed(pid).filter(process -> process.state().needsHost());
            reasons.addAll(away.isPresent() ? List.of() : findings.reasons());
            bytes += away.filter(_ -> !stayingRanks.contains(pid))
                    .flatMap(process -> process.snapshot().lastMove())
                    .map(MoveCost::bytes)
                    .orElse(findings.bytes());
        }
        sizeBlocker(members).ifPresent(reasons::add);
        sharing = target.isPresent() || measures ? MemoryNeed.of(members) : sharing;
        sharing.warning().ifPresent(reasons::add);
        bytes = Math.max(0, bytes - sharing.savedBytes());
        List<Reason> answer = offer(members, bytes);
        reasons.addAll(answer);
        boolean isAccepted = Verdict.of(answer, 0, 0).possible();
        int entries = 0;
        if (isAccepted) {
            try (Examination result =
                    examiner.examineRepeatedly(() -> context.home().members(job), waitsForHashes)) {
                result.reasons().stream().map(JobPreflight::beforeFreeze).forEach(reasons::add);
                reasons.addAll(target.isPresent() ? target.get().check(result) : List.of());
                reasons.addAll(offerWithFiles(members, bytes, result));
                quietMoment.follow(result.inventory());
                bytes += result.fileBytes(false);
                entries = result.scratch().size();
                hasSharedLocks = result.hasSharedLocks();
                largeFileBytes = SharedCopies.largeFiles(result).stream()
                                .mapToLong(file -> file.status().usedBytes())
                                .sum()
                        + ScratchCopies.largeEntries(result).stream()
                                .mapToLong(ScratchEntry::usedBytes)
                                .sum();
            }
        }
        MemoryUse memory = measures && isAccepted ? WriteSampler.measure(members) : WriteSampler.assume(members);
        // Shared memory counts in each process. The examination has counted it once, as a file.
        MemoryUse live = new MemoryUse(
                Math.min(bytes, memory.liveBytes() + largeFileBytes),
                memory.hotBytes(),
                memory.bytesPerSecond(),
                0,
                memory.scanMillis() + entries * ENTRY_MILLIS,
                memory.threads());
        return context.estimate()
                .verdict(
                        MoveEstimate.Subject.JOB,
                        reasons.stream().distinct().toList(),
                        live.plus(MemoryUse.frozen(bytes - live.bytes(), 0)),
                        members.size(),
                        target.filter(place -> !place.isStorage()).map(JobDestination::name),
                        context.activities().complete(options.timing()));
    }

    /** Only a freeze shows whether a short-lived state has passed. */
    private static Reason beforeFreeze(Reason finding) {
        return isBusy(finding)
                ? Reason.warning(finding.code(), "the move is refused if this state lasts: " + finding.text())
                : finding;
    }

    /** Asks the destination again, because the first offer has lacked the files. */
    private List<Reason> offerWithFiles(Set<Integer> members, long processBytes, Examination found) throws IOException {
        long fileBytes = fileBytes(found);
        return fileBytes == 0
                ? List.of()
                : offer(members, processBytes + fileBytes).stream()
                        .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                        .toList();
    }

    /**
     * Returns the size of the files for which the destination must promise room. A node needs memory for some of them.
     */
    long fileBytes(Examination found) {
        return found.fileBytes(target.filter(JobDestination::isStorage).isEmpty());
    }

    /** Returns a blocker if the copy of a captured job would exceed the job's limit. */
    Optional<Reason> memoryBlocker(FrozenJob frozen) {
        return sharing.blocker(
                frozen.memoryBytes() + frozen.examination().fileBytes(true), batchSystem.memoryLimitBytes());
    }

    /** Returns the size of the files that can be copied while the job runs, at the last {@link #verdict}. */
    long largeFileBytes() {
        return largeFileBytes;
    }

    /** Returns whether the job had locks on shared files at the last {@link #verdict}. */
    boolean hasSharedLocks() {
        return hasSharedLocks;
    }

    /** Returns the processes that must get their memory from their parents, and so cannot be copied while they run. */
    Set<Integer> heirs() {
        return sharing.heirs();
    }

    /** Asks the target whether it accepts the job with this much memory. */
    List<Reason> offer(Set<Integer> members, long bytes) throws IOException {
        if (target.isEmpty()) {
            return List.of();
        }
        CpuFeatures all = context.settings().cpu();
        CpuFeatures withheld = members.stream()
                .filter(pid -> ProcessId.of(pid).isAlive() && !ApptainerProcesses.isHelper(pid))
                .map(pid -> context.managed(pid)
                        .filter(process -> process.away() != null)
                        .map(ManagedProcess::withheld)
                        .orElseGet(() -> WithheldCpuVariable.read(pid)))
                .reduce(all, CpuFeatures::and);
        Reservation.Cpu cpu =
                new Reservation.Cpu(all.without(withheld).words(), withheld.words(), options.allowsCpuMismatch());
        return target.get().offer(job, agent().user(), cpu, bytes);
    }

    /** The caller must pass the result to {@link #release}. */
    Examination examineRunning(Set<Integer> members) throws IOException {
        return thread.call(LIMITS, () -> examiner.examine(members, false, false), Examination::close);
    }

    /** The caller must pass the result to {@link #release}. */
    Examination examineFrozen(Set<Integer> members, Map<Integer, Registers> mainThreads) throws IOException {
        Examination found = thread.call(LIMITS, () -> examiner.examine(members, false, true), Examination::close);
        quietMoment.follow(found.inventory());
        try {
            examiner.checkThreads(found, mainThreads);
        } catch (RuntimeException e) {
            release(found);
            throw e;
        }
        return found;
    }

    /** Waits until the states of the latest examination allow a freeze. */
    void awaitMoment(MoveProgress progress) throws JobRefused, MoveFailed {
        quietMoment.await(progress);
    }

    /** Returns the scratch entries of a result that the job has named. */
    List<String> namedPaths(Examination result) {
        return examiner.namedPaths(result);
    }

    @Override
    public void close() {
        if (thread.isGivenUp()) {
            STUCK.add(this);
        }
        thread.cleanUp(LIMITS, () -> {
            STUCK.remove(this);
            examiner.close();
        });
        thread.close();
    }
}
