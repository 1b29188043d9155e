package org.fulcrum.runtime.slurm.node;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmQueue;
import org.fulcrum.runtime.slurm.SlurmSettings;

/** One set of the controller's answers about the whole cluster. Immutable. */
record SlurmFacts(Instant takenAt, SlurmSettings settings, List<SlurmNode> nodes, SlurmQueue queue) {
    /** An overview of all nodes lists about this many jobs, so that it fits into one answer. */
    private static final int MAX_JOBS = 8192;

    private static final int MIN_JOBS_PER_NODE = 1;

    /**
     * Returns the part that a reader may see. The name of a job can reveal as much as an argument.
     *
     * @param only the name of one node, or empty for all nodes
     */
    SlurmOverview overview(Visibility view, String only, String failure) {
        boolean isOperator = view.reader().role().includes(Role.OPERATOR);
        boolean hidesJobs = !isOperator && settings.hides("jobs");
        IntPredicate isVisible = uid ->
                view.seesProgramsOf(uid) && (!hidesJobs || uid == view.reader().uid());
        Map<String, List<SlurmQueue.Entry>> jobsByNode = new HashMap<>();
        queue.allocated().stream()
                .filter(job -> isVisible.test(job.uid()))
                .sorted(Comparator.comparingLong(
                                (SlurmQueue.Entry job) -> job.endSeconds() == 0 ? Long.MAX_VALUE : job.endSeconds())
                        .reversed())
                .forEach(job -> job.nodes()
                        .forEach(node -> jobsByNode
                                .computeIfAbsent(node, _ -> new ArrayList<>())
                                .add(job)));
        List<SlurmNode> shown = nodes.stream()
                .filter(node -> isOperator || !settings.hides("nodes"))
                .filter(node -> only.isEmpty() || node.name().equals(SlurmOverview.slurmName(only)))
                .toList();
        int maxJobs = Math.max(MIN_JOBS_PER_NODE, MAX_JOBS / Math.max(1, shown.size()));
        Map<String, SlurmOverview.Node> byName = new HashMap<>();
        for (SlurmNode node : shown) {
            List<SlurmQueue.Entry> jobs = jobsByNode.getOrDefault(node.name(), List.of());
            byName.put(
                    node.name(),
                    new SlurmOverview.Node(
                            node.describeState(),
                            node.reason(),
                            node.processors(),
                            node.allocatedProcessors(),
                            node.memoryBytes(),
                            node.memoryBytes() - node.freeBytes(),
                            jobs.size(),
                            jobs.stream()
                                    .limit(maxJobs)
                                    .map(job -> job(job, view))
                                    .toList()));
        }
        long waiting = queue.waitingByUser().entrySet().stream()
                .filter(ofUser -> isVisible.test(ofUser.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return new SlurmOverview(takenAt, failure, waiting, byName);
    }

    private static SlurmOverview.Job job(SlurmQueue.Entry job, Visibility view) {
        return new SlurmOverview.Job(
                job.id(),
                job.handle(),
                view.reader().seesArgumentsOf(job.uid()) ? job.name() : "",
                job.user(),
                job.state(),
                job.nodes().size(),
                job.processors(),
                job.endSeconds() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(job.endSeconds())));
    }
}
