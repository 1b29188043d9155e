package org.fulcrum.views.kit.data;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.SlurmOverview;

/** Relates Slurm's nodes and jobs to those of Fulcrum. Immutable. */
public final class SlurmIndex {
    private final Optional<SlurmOverview> overview;
    private final Map<String, JobEntry> managed = new HashMap<>();
    private final long unmanagedCount;

    SlurmIndex(Optional<SlurmOverview> overview, JobIndex jobs, Set<String> downNodes) {
        this.overview = overview;
        jobs.wholeJobs().stream()
                .filter(job -> overview.isPresent() && !job.job().slurmId().isEmpty())
                .forEach(job -> managed.merge(job.job().slurmId(), job, (a, b) -> a.hasEnded() ? b : a));
        unmanagedCount = overview.stream()
                .flatMap(known -> known.nodes().entrySet().stream())
                .filter(node -> !downNodes.contains(node.getKey()))
                .flatMap(node -> node.getValue().jobs().stream())
                .map(SlurmOverview.Job::id)
                .filter(id -> !managed.containsKey(id))
                .distinct()
                .count();
    }

    /** Returns the node that all consoles ask about Slurm: its first node with fresh news. */
    static Optional<String> askedNode(ClusterSnapshot snapshot, Map<String, HomeJobs> reports) {
        return snapshot.nodes().stream()
                .filter(node -> node.ageMillis() < Freshness.STALE_MILLIS)
                .map(NodeSnapshot::name)
                .filter(name -> Optional.ofNullable(reports.get(name))
                        .filter(report -> report.traits().isOfSlurm())
                        .isPresent())
                .min(Comparator.naturalOrder());
    }

    /** Returns the latest overview; empty without Slurm. */
    public Optional<SlurmOverview> overview() {
        return overview;
    }

    /** Returns a node as Slurm sees it. */
    public Optional<SlurmOverview.Node> node(String name) {
        return overview.flatMap(known -> known.node(name));
    }

    /** Returns the job of Fulcrum that a job of Slurm has on a node. Slurm's answer may be older than a move. */
    public Optional<JobEntry> managed(SlurmOverview.Job job, String node) {
        return Optional.ofNullable(managed.get(job.id()))
                .filter(entry -> job.nodeCount() == 1
                        || entry.reportedParts().stream()
                                .anyMatch(part -> part.home().equals(node)));
    }

    /** Returns the job of Fulcrum that a Slurm job has on any node. */
    public Optional<JobEntry> managed(SlurmOverview.Job job) {
        return Optional.ofNullable(managed.get(job.id())).filter(entry -> !entry.hasEnded());
    }

    /**
     * Returns the number of listed jobs that Fulcrum manages on none of their nodes, without those of nodes that are
     * down.
     */
    public long unmanagedCount() {
        return unmanagedCount;
    }

    /** Returns the length of Slurm's queue; 0 without Slurm. */
    public long waitingJobs() {
        return overview.map(SlurmOverview::waitingJobs).orElse(0L);
    }

    /** Returns the listed jobs of a node that Fulcrum does not manage there. */
    public List<SlurmOverview.Job> unmanagedOn(String name) {
        return node(name).stream()
                .flatMap(node -> node.jobs().stream())
                .filter(job -> managed(job, name).isEmpty())
                .toList();
    }

    /** Returns the end of a job's time. */
    public Optional<Instant> endOf(JobEntry entry) {
        return jobOf(entry).flatMap(SlurmOverview.Job::end);
    }

    /** Returns a running job as Slurm sees it. */
    public Optional<SlurmOverview.Job> jobOf(JobEntry entry) {
        return node(entry.home()).stream()
                .flatMap(node -> node.jobs().stream())
                .filter(job -> job.id().equals(entry.job().slurmId()))
                .findFirst();
    }
}
