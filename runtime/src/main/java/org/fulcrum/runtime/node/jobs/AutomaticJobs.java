package org.fulcrum.runtime.node.jobs;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.balance.JobAutomation;
import org.fulcrum.runtime.move.job.Job;
import org.fulcrum.runtime.move.job.JobMoves;
import org.fulcrum.runtime.scheduling.JobSteering;

/** The jobs of this node, as its balance sees them. */
record AutomaticJobs(String self, JobMover mover, Predicate<String> hasSameRelease) implements JobSteering.Jobs {
    @Override
    public boolean canGoTo(String node) {
        return hasSameRelease.test(node);
    }

    @Override
    public List<JobSteering.Candidate> candidates(JobAutomation automation) {
        List<Job> jobs = mover.registry().running().stream()
                .filter(job -> !job.isOfSlurm() && automation.allows(JobStarts.hasBestHome(job)))
                .toList();
        Map<String, Set<Integer>> members = mover.registry().members(jobs);
        return jobs.stream()
                .map(job ->
                        new JobSteering.Candidate(job.id(), job.firstPid(), members.getOrDefault(job.id(), Set.of())))
                .toList();
    }

    @Override
    public MoveResult move(String id, String node, String reason) throws OperatorException {
        Optional<Job> job =
                mover.registry().entry(id).filter(JobEntry::isRunning).map(JobEntry::job);
        return job.isEmpty()
                ? new MoveResult.Ended()
                : mover.move(new JobMover.Order(
                        job.get(),
                        node,
                        new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.LOAD),
                        self,
                        JobMover.Origin.BALANCE,
                        reason));
    }
}
