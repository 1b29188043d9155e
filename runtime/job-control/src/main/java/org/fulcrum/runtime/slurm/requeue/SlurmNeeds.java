package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.node.SlurmWatch;

/**
 * Finds what Slurm and the handovers still need this machine for. Only {@link #allocations} and its callers ask the
 * controller. Thread-safe.
 */
public final class SlurmNeeds {
    private final JobController controller;
    private final SlurmWatch watch;
    private final Recent<List<SlurmJob>> allocations = new Recent<>(this::readAllocations);

    /** Uses the handovers that a controller knows. */
    public SlurmNeeds(JobController controller, SlurmWatch watch) {
        this.controller = controller;
        this.watch = watch;
    }

    /** Returns the need of a job with an open handover. */
    public static Optional<NodeNeed> ofHandover(JobStatus status) {
        return Requeue.in(status)
                .map(requeue -> requeue.describeWait()
                        .map(wait -> new NodeNeed(NodeNeed.Kind.JOB, status.id(), wait.text(), !requeue.isStuck()))
                        .orElse(NodeNeed.moving(status.id())));
    }

    /**
     * Returns what Slurm still has on this node, besides the given jobs of Fulcrum.
     *
     * @param hasLeft tests Slurm's id of a job; the allocation of a stored part lasts until all parts are stored
     */
    public List<NodeNeed> others(List<Job> known, Predicate<String> hasLeft) {
        if (!watch.isPresent()) {
            return SlurmController.hasLocalStep()
                    ? List.of(new NodeNeed(
                            NodeNeed.Kind.JOB,
                            "",
                            "Slurm runs a job here, but Fulcrum cannot ask Slurm; see `fulcrum doctor`"))
                    : List.of();
        }
        Set<String> ids = Stream.concat(
                        known.stream(),
                        controller.snapshot().stream()
                                .flatMap(status -> Requeue.in(status).stream())
                                .map(Requeue::job))
                .map(Job::slurmId)
                .collect(Collectors.toSet());
        List<NodeNeed> needs = new ArrayList<>();
        watch.jobs().stream()
                .filter(job ->
                        !ids.contains(job.id()) && !job.processes("step_*").isEmpty())
                .forEach(job -> needs.add(new NodeNeed(
                        NodeNeed.Kind.JOB,
                        Job.SLURM_PREFIX + job.id(),
                        hasLeft.test(job.id())
                                ? "has left this node, but its allocation has not ended yet"
                                : "runs without Fulcrum on this node; wait for its end, or cancel it")));
        if (!needs.isEmpty() || !ids.stream().allMatch(String::isEmpty)) {
            return needs;
        }
        if (watch.node().map(SlurmNode::hasJobs).orElse(true)) {
            watch.refreshSoon();
            return List.of(new NodeNeed(
                    NodeNeed.Kind.JOB,
                    "",
                    watch.node().isEmpty()
                            ? "Slurm's controller has not answered yet"
                            : "Slurm still has an allocation on this node"));
        }
        return SlurmController.hasLocalProcess("fulcrum-epilog")
                ? List.of(new NodeNeed(NodeNeed.Kind.JOB, "", "the Epilog of a job that has left has not ended", true))
                : List.of();
    }

    /**
     * Returns the allocations that may have no process on this node, as those of salloc, besides the given jobs of
     * Fulcrum.
     */
    public List<NodeNeed> allocationsWithoutScript(
            List<Job> known, Predicate<String> hasLeft, IntFunction<String> userNames) throws IOException {
        return allocations(Duration.ZERO).stream()
                .filter(job -> !hasLeft.test(job.id()))
                .filter(job -> !job.isBatch() || job.demands().nodeCount() > 1)
                .filter(job -> known.stream().noneMatch(own -> own.slurmId().equals(job.id())))
                .map(job -> new NodeNeed(
                        NodeNeed.Kind.JOB,
                        Job.SLURM_PREFIX + job.id(),
                        "belongs to " + userNames.apply(job.owner().uid()) + ", and "
                                + (job.isBatch() ? "has several nodes, but no job network" : "is interactive")
                                + "; wait for its end, or cancel it"))
                .toList();
    }

    /** Returns the jobs that have an allocation on this node. */
    public List<SlurmJob> allocations(Duration maxAge) throws IOException {
        return allocations.get(maxAge);
    }

    private List<SlurmJob> readAllocations() throws IOException {
        Optional<SlurmNode> node = watch.node();
        return node.isEmpty()
                ? List.of()
                : SlurmController.INSTALLED.jobs(
                        "--states=RUNNING,SUSPENDED", "--nodelist=" + node.get().name());
    }

    /** Returns the need of a node on which Slurm may start jobs. A drain of the jobs ends this need. */
    public Optional<NodeNeed> ofOpenNode(boolean areJobsLeaving) {
        return watch.node()
                .filter(node -> !node.isDrained())
                .map(_ ->
                        new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm may still start jobs on this node", areJobsLeaving));
    }

    /** Returns the processes in the allocations of this node. The needs name their jobs. */
    public Set<Integer> processes() {
        return watch.jobs().stream()
                .flatMap(job -> job.processes("step_*").stream())
                .collect(Collectors.toSet());
    }
}
