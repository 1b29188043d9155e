package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.agent.WatchedThread;
import org.fulcrum.runtime.linux.inventory.Containers;
import org.fulcrum.runtime.linux.inventory.CopyChecks;
import org.fulcrum.runtime.linux.inventory.HostNames;
import org.fulcrum.runtime.linux.inventory.IdentityChecks;
import org.fulcrum.runtime.linux.inventory.JobFindings;
import org.fulcrum.runtime.linux.inventory.JobInventory;
import org.fulcrum.runtime.linux.inventory.JobScope;
import org.fulcrum.runtime.linux.inventory.MemberChecks;
import org.fulcrum.runtime.linux.inventory.MemoryNeed;
import org.fulcrum.runtime.linux.inventory.PidFiles;
import org.fulcrum.runtime.linux.inventory.ScratchListing;
import org.fulcrum.runtime.linux.inventory.SystemVObjects;
import org.fulcrum.runtime.linux.job.ProcessId;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;
import org.fulcrum.runtime.platform.job.JobFile;
import org.fulcrum.runtime.platform.job.JobUser;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.Relay;
import org.fulcrum.runtime.platform.job.ScratchEntry;
import org.fulcrum.runtime.platform.job.Segment;
import org.fulcrum.runtime.precopy.WriteSampler;
import org.fulcrum.runtime.slurm.JobGroups;

/**
 * Examines a job and a possible new home, before the freeze and again after it. Fails if a file server of the job does
 * not answer for 10 s. Used by one thread.
 */
final class JobExamination implements AutoCloseable {
    /** Files have coarse times, and a caller creates the job's output and script just before the job. */
    private static final long START_TOLERANCE_MILLIS = 2_000;

    /** A running job changes while it is examined. A blocker counts only if this many examinations find it. */
    private static final int ATTEMPTS = 3;

    private static final int MAX_PROCESSES = 4_096;

    /** Rough time in the pause for listing and creating one scratch entry, without its bytes. */
    private static final double ENTRY_MILLIS = 0.2;

    private static final WatchedThread.Limits LIMITS =
            new WatchedThread.Limits(Duration.ofSeconds(10), Duration.ofMinutes(5));

    /** The transfer may take any time, and one fsync(2) may have to write much. */
    private static final WatchedThread.Limits TRANSFER_LIMITS =
            new WatchedThread.Limits(Duration.ofSeconds(60), Duration.ofDays(1));

    /** The examinations that were given up, and whose threads still wait. Each further one would add a thread. */
    private static final Set<JobExamination> STUCK = ConcurrentHashMap.newKeySet();

    private final JobContext context;
    private final Job job;
    private final JobMoves.Options options;
    private final Optional<JobLink> target;
    private final Agent root;
    private final UserAgent agent;
    private final FileSources sources;
    private final JobScratch scratch;
    private final WatchedThread thread;

    /**
     * The result of one examination. Must be closed soon.
     *
     * @param files the source of each of the inventory's files
     * @param relays the relays that the job has from earlier moves
     */
    record Result(
            JobInventory inventory,
            List<ScratchEntry> scratch,
            List<JobFile> files,
            List<ContainerFiles> containers,
            SystemVObjects systemV,
            List<Relay> relays)
            implements AutoCloseable {
        List<Reason> reasons() {
            return inventory.findings().reasons();
        }

        /** Returns the size of the files that must be copied, or of those among them that are memory. */
        long fileBytes(boolean onlyMemory) {
            return systemV.segments().stream().mapToLong(Segment::usedBytes).sum()
                    + containers.stream()
                            .flatMap(container -> container.entries().stream())
                            .mapToLong(ScratchEntry::usedBytes)
                            .sum()
                    + scratch.stream()
                            .filter(entry ->
                                    entry.hasContent() && (!onlyMemory || FileCalls.isIn(entry.path(), "/dev/shm")))
                            .mapToLong(ScratchEntry::usedBytes)
                            .sum()
                    + inventory.files().stream()
                            .filter(file -> onlyMemory
                                    ? files.get(file.index()) instanceof JobFile.Memory
                                    : files.get(file.index()).isCopied())
                            .mapToLong(file -> file.status().usedBytes())
                            .sum();
        }

        @Override
        public void close() {
            containers.forEach(ContainerFiles::close);
            inventory.close();
        }
    }

    JobExamination(JobContext context, Job job, JobMoves.Options options, Optional<JobLink> target) throws IOException {
        this.context = context;
        this.job = job;
        this.options = options;
        this.target = target;
        if (STUCK.stream().anyMatch(earlier -> earlier.job.id().equals(job.id()))) {
            throw new IOException(
                    "an earlier access to its files has not ended; check the servers of its file systems, and try again");
        }
        JobUser user = MemberChecks.userOf(job.firstPid());
        if (user.uid() != job.uid()) {
            throw new IOException("its first process now belongs to another user");
        }
        root = Agent.start(context.programs());
        try {
            agent = new UserAgent(root.fork(0, 0, SIGCHLD), user, job.keeperPid());
        } catch (RuntimeException e) {
            root.close();
            throw e;
        }
        sources = new FileSources(agent, context.moves().hashes(), target);
        scratch = new JobScratch(context, job, agent);
        thread = new WatchedThread(
                "examine " + job.id(), () -> target.filter(JobLink::isWaiting).isPresent());
    }

    Agent root() {
        return root;
    }

    UserAgent agent() {
        return agent;
    }

    static boolean isBusy(Reason reason) {
        return reason.code().equals(Obstacle.BUSY.code());
    }

    /**
     * Examines the running job.
     *
     * @param waitsForHashes before a move, it pays to wait for the hashes of files
     * @param measures whether to measure how fast the job writes, which takes 0.2 s
     */
    Verdict verdict(boolean waitsForHashes, boolean measures) throws IOException {
        return thread.call(LIMITS, () -> findVerdict(waitsForHashes, measures), _ -> {});
    }

    /** Sends the frozen job. Fails if a file server does not answer for 60 s. */
    void transfer(JobSender sender, StreamSocket pages, List<Relay> relays, LongConsumer progress) throws IOException {
        boolean unusedSent = thread.call(
                TRANSFER_LIMITS,
                () -> {
                    sender.send(pages, relays, bytes -> {
                        thread.noteProgress();
                        progress.accept(bytes);
                    });
                    return true;
                },
                _ -> {});
    }

    /** Closes a result. That may wait for a file server too. */
    void release(Result result) {
        thread.cleanUp(LIMITS, result::close);
    }

    private Verdict findVerdict(boolean waitsForHashes, boolean measures) throws IOException {
        Set<Integer> members = context.home().members(job);
        List<Reason> reasons = new ArrayList<>();
        long bytes = 0;
        for (int pid : members) {
            Preflight.Findings findings = Preflight.examineMember(pid);
            Optional<ManagedProcess> away =
                    context.managed(pid).filter(process -> process.state().needsHost());
            reasons.addAll(away.isPresent() ? List.of() : findings.reasons());
            bytes += away.flatMap(process -> process.snapshot().lastMove())
                    .map(MoveCost::bytes)
                    .orElse(findings.bytes());
        }
        if (members.size() > MAX_PROCESSES) {
            reasons.add(Obstacle.PROCESS.blocker("the job has more than " + MAX_PROCESSES + " processes"));
        }
        List<Reason> answer = offer(members, bytes);
        reasons.addAll(answer);
        boolean isAccepted = Verdict.of(answer, 0, 0).possible();
        Optional<JobFindings> earlier = Optional.empty();
        int entries = 0;
        for (int attempt = 1; isAccepted && attempt <= ATTEMPTS; attempt++) {
            try (Result result = examine(context.home().members(job), waitsForHashes && attempt == 1, false)) {
                earlier.ifPresent(result.inventory().findings()::retainBlockersOf);
                earlier = Optional.of(result.inventory().findings());
                if (attempt == ATTEMPTS || Verdict.of(result.reasons(), 0, 0).possible()) {
                    checkIdentity(result);
                    result.reasons().stream().map(JobExamination::beforeFreeze).forEach(reasons::add);
                    reasons.addAll(checkMemory(members, bytes, result.fileBytes(true)));
                    bytes += result.fileBytes(false);
                    entries = result.scratch().size();
                    break;
                }
            }
        }
        MemoryUse memory = measures && isAccepted ? WriteSampler.measure(members) : WriteSampler.assume(members);
        // Shared memory counts in each process. The examination has counted it once, as a file.
        MemoryUse live = new MemoryUse(
                Math.min(bytes, memory.liveBytes()),
                memory.hotBytes(),
                memory.bytesPerSecond(),
                0,
                memory.scanMillis() + entries * ENTRY_MILLIS,
                memory.threads());
        return context.estimate()
                .verdict(
                        reasons.stream().distinct().toList(),
                        live.plus(MemoryUse.frozen(bytes - live.bytes(), 0)),
                        members.size(),
                        Optional.empty(),
                        context.activities().complete(options.timing()));
    }

    /** Only a freeze shows whether a short-lived state has passed. */
    private static Reason beforeFreeze(Reason finding) {
        return isBusy(finding)
                ? Reason.warning(finding.code(), "the move is refused if this state lasts: " + finding.text())
                : finding;
    }

    /** Adds the warnings that are too expensive for the pause. */
    private void checkIdentity(Result result) throws IOException {
        JobInventory inventory = result.inventory();
        HostNames hostNames = HostNames.ofNode();
        hostNames.check(inventory);
        new PidFiles(agent, inventory, hostNames, job.startedMillis() - START_TOLERANCE_MILLIS, !job.isOfSlurm())
                .check(result.scratch());
        IdentityChecks.checkKeys(agent, inventory.findings());
    }

    /** Checks the job's limit. Asks the target again, because the first offer has lacked the files in memory. */
    private List<Reason> checkMemory(Set<Integer> members, long processBytes, long fileBytes) throws IOException {
        List<Reason> reasons = new ArrayList<>();
        MemoryNeed.of(members, fileBytes).finding(memoryLimit()).ifPresent(reasons::add);
        if (fileBytes > 0) {
            offer(members, processBytes + fileBytes).stream()
                    .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                    .forEach(reasons::add);
        }
        return reasons;
    }

    /** Returns a blocker if the job has grown, so that its copy would exceed its limit. */
    Optional<Reason> memoryBlocker(Set<Integer> members, Result result) {
        return job.isOfSlurm()
                ? MemoryNeed.of(members, result.fileBytes(true)).blocker(memoryLimit())
                : Optional.empty();
    }

    /** Returns 0 for no limit. Only a job of Slurm keeps a limit at a new home; other jobs with limits cannot move. */
    private long memoryLimit() {
        return JobGroups.of(job.firstPid()).map(JobGroups::limitBytes).orElse(0L);
    }

    /** Asks the target whether it accepts the job with this much memory. */
    List<Reason> offer(Set<Integer> members, long bytes) throws IOException {
        if (target.isEmpty()) {
            return List.of();
        }
        CpuFeatures all = context.settings().cpu();
        CpuFeatures withheld = members.stream()
                .filter(pid -> ProcessId.of(pid).isAlive())
                .map(pid -> context.managed(pid)
                        .filter(process -> process.away() != null)
                        .map(ManagedProcess::withheld)
                        .orElseGet(() -> WithheldCpuVariable.read(pid)))
                .reduce(all, CpuFeatures::and);
        Reservation.Cpu cpu =
                new Reservation.Cpu(all.without(withheld).words(), withheld.words(), options.allowsCpuMismatch());
        return target.get()
                .ask(new JobMessage.Offer(context.self(), job, agent.user(), cpu, bytes), JobMessage.Answer.class)
                .reasons();
    }

    /** The caller must pass the result to {@link #release}. */
    Result examineRunning(Set<Integer> members) throws IOException {
        return thread.call(LIMITS, () -> examine(members, false, false), Result::close);
    }

    /** The caller must pass the result to {@link #release}. */
    Result examineFrozen(Set<Integer> members) throws IOException {
        return thread.call(LIMITS, () -> examine(members, false, true), Result::close);
    }

    /** Returns the scratch entries of a result that the job has named. */
    List<String> namedPaths(Result result) {
        return scratch.namedPaths(result.scratch());
    }

    private Result examine(Set<Integer> members, boolean waitsForHashes, boolean isFrozen) throws IOException {
        int model = job.keeperPid() == 0 ? JobUnits.parent() : job.keeperPid();
        Pumps.Snapshot pumps = context.pumps().snapshot(job.id());
        JobScope scope = new JobScope(
                job.firstPid(),
                agent.user(),
                model,
                sources.scratchDirectories(context.home().scratchDirectories()),
                options.nohup(),
                job.outputName(),
                job.id() + "-" + job.epoch() + "-",
                pumps.contentByPipe(),
                isFrozen);
        JobInventory inventory = JobInventory.of(members, scope);
        List<ContainerFiles> containers = new ArrayList<>();
        try {
            for (Containers.Found found : inventory.containers()) {
                NodeTies.checkNamespaceLimit(root, agent.user(), found.firstPid(), inventory.findings());
                containers.add(new ContainerFiles(root, agent.user(), found));
                containers.getLast().list();
            }
            if (!job.isOfSlurm()) { // the new allocation has the same limits
                NodeTies.checkControlGroups(root, members, inventory.findings());
            }
            long sinceMillis = job.keeperPid() == 0 ? job.startedMillis() - START_TOLERANCE_MILLIS : 0;
            SystemVObjects systemV = new SystemVObjects(agent, inventory, members, sinceMillis);
            ScratchListing listing = scratch.list(inventory, sinceMillis);
            sources.checkTemporaryDirectories(members, inventory);
            sources.compare(inventory, waitsForHashes);
            List<JobFile> files = inventory.files().stream()
                    .map(file -> containers.stream().anyMatch(container -> container.owns(file))
                            ? new JobFile.InContainer()
                            : sources.sourceOf(file, inventory, listing))
                    .toList();
            new CopyChecks(agent, inventory, files).check(listing.entries());
            if (target.isPresent() && !isFrozen) {
                JobScratch.checkRoom(target.get(), inventory, listing.entries(), files);
            }
            return new Result(inventory, listing.entries(), files, containers, systemV, pumps.relays());
        } catch (IOException | RuntimeException e) {
            containers.forEach(ContainerFiles::close);
            inventory.close();
            throw e;
        }
    }

    @Override
    public void close() {
        if (thread.isGivenUp()) {
            STUCK.add(this);
        }
        thread.cleanUp(LIMITS, () -> {
            STUCK.remove(this);
            agent.close();
            root.close();
        });
        thread.close();
    }
}
