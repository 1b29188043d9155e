package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.scheduling.JobSteering;

/** The jobs of this node, as its balance sees them. */
record AutomaticJobs(String self, JobRegistry registry, JobMover mover, Predicate<String> hasSameRelease)
        implements JobSteering.Jobs {
    @Override
    public boolean canGoTo(String node) {
        return hasSameRelease.test(node);
    }

    @Override
    public List<JobSteering.Candidate> candidates() {
        List<Job> jobs =
                registry.running().stream().filter(job -> !job.isOfSlurm()).toList();
        Map<String, Set<Integer>> members = registry.members(jobs);
        return jobs.stream()
                .map(job -> new JobSteering.Candidate(
                        job.id(), job.firstPid(), members.getOrDefault(job.id(), Set.of()), JobStarts.hasBestHome(job)))
                .toList();
    }

    @Override
    public MoveResult move(String id, String node, String reason, MoveTiming timing) throws OperatorException {
        Optional<Job> job = running(id);
        return job.isEmpty()
                ? new MoveResult.Ended()
                : mover.move(new JobMover.Order(
                        job.get(),
                        node,
                        new JobMoves.Options(false, false, timing, MoveCause.LOAD),
                        self,
                        JobMover.Origin.AUTOMATIC,
                        reason));
    }

    private Optional<Job> running(String id) {
        return registry.entry(id).filter(JobEntry::isRunning).map(JobEntry::job);
    }
}
