package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.examination.FileTarget;
import org.fulcrum.runtime.job.examination.JobExaminer;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.agent.WatchedThread;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.platform.JobUser;

/**
 * Makes the checks of {@link JobPreflight} that need no other node. Needs no daemon, writes no file, and neither stops
 * nor traces a process.
 *
 * @param isAway tests whether a member runs on another node
 */
public record JobInspection(
        JobExaminer.Node node, Job job, BatchSystem batchSystem, Supplier<Set<Integer>> members, IntPredicate isAway) {
    /** The ids of the jobs whose inspection still waits for a file server. Each further one would add a thread. */
    private static final Set<String> STUCK = ConcurrentHashMap.newKeySet();

    /** Prepares the inspection of a job that the daemon manages. */
    public static JobInspection of(JobContext context, Job job) {
        return new JobInspection(
                JobPreflight.nodeOf(context, job),
                job,
                context.home().batchSystemOf(job),
                () -> context.home().members(job),
                pid -> context.managed(pid)
                        .filter(process -> process.state().needsHost())
                        .isPresent());
    }

    /** Returns the blockers and warnings. Fails if a file server of the job does not answer for 10 s. */
    public List<Reason> findings(FileTarget target) throws IOException {
        return watch(() -> find(target));
    }

    /** Returns why the job's user cannot open one of some files on this node. Fails like {@link #findings}. */
    public Optional<String> openingObstacle(List<FileOpening> files) throws IOException {
        return watch(() -> {
            JobUser first = MemberChecks.userOf(job.firstPid());
            try (UserAgent agent = new UserAgent(
                    Agent.start(node.programs()), new JobUser(job.uid(), first.gid(), first.groups()), 0)) {
                return files.stream()
                        .flatMap(file -> file.obstacle(agent).stream())
                        .findFirst();
            } catch (RuntimeException e) {
                throw new IOException("cannot check the files of job " + job.label() + ": " + Failures.describe(e), e);
            }
        });
    }

    private <T> T watch(WatchedThread.Work<T> work) throws IOException {
        if (STUCK.contains(job.id())) {
            throw new IOException(
                    "an earlier access to its files has not ended; check the servers of its file systems");
        }
        try (WatchedThread thread = new WatchedThread("inspect " + job.id(), () -> false)) {
            try {
                return thread.call(JobPreflight.LIMITS, work, _ -> {});
            } finally {
                if (thread.isGivenUp()) {
                    STUCK.add(job.id());
                    thread.cleanUp(JobPreflight.LIMITS, () -> STUCK.remove(job.id()));
                }
            }
        }
    }

    private List<Reason> find(FileTarget target) throws IOException {
        Set<Integer> pids = members.get();
        List<Reason> reasons = new ArrayList<>();
        pids.stream()
                .filter(pid -> !isAway.test(pid))
                .forEach(pid -> reasons.addAll(Preflight.examineMember(pid).reasons()));
        JobPreflight.sizeBlocker(pids).ifPresent(reasons::add);
        try (JobExaminer examiner = new JobExaminer(node, job, batchSystem, false, ResetRules.Occasion.MOVE, target);
                Examination result = examiner.examineRepeatedly(members, false)) {
            reasons.addAll(result.reasons());
        }
        return reasons;
    }
}
