package org.fulcrum.views.kit.data;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.readiness.ObstacleKind;

/**
 * A job that cannot leave its node. Does not use JavaFX.
 *
 * @param name the name with the user, for use in a sentence
 * @param title the obstacle in a few words; equal for all jobs with this kind of obstacle
 * @param text the whole reason
 * @param remedy empty if only the reason has one
 * @param end the end of the job's time in Slurm
 */
public record BlockedJob(String name, String title, String text, String remedy, Optional<Instant> end) {
    private static final String NO_NETWORK = "it has several nodes, but no job network";

    /** Returns the jobs of a node that are known to be unable to leave. */
    public static List<BlockedJob> on(SnapshotIndex cluster, String node) {
        return Stream.concat(
                        cluster.jobs().groupsAt(node).stream().flatMap(job -> ofPart(cluster, job).stream()),
                        cluster.slurm().unmanagedOn(node).stream().map(job -> unmanaged(cluster, job)))
                .toList();
    }

    /** Returns the obstacle of a running job, or of any of its parts. */
    public static Optional<BlockedJob> of(SnapshotIndex cluster, JobEntry job) {
        return of(cluster, job, job.reportedParts());
    }

    /** Returns what keeps one part on its node. Under Slurm, a part can only leave together with the others. */
    public static Optional<BlockedJob> ofPart(SnapshotIndex cluster, JobEntry part) {
        return of(cluster, part, part.job().slurmId().isEmpty() ? List.of(part) : part.reportedParts());
    }

    private static Optional<BlockedJob> of(SnapshotIndex cluster, JobEntry job, List<JobEntry> parts) {
        Optional<SlurmOverview.Job> inSlurm = cluster.slurm().jobOf(job);
        Optional<Instant> end = inSlurm.flatMap(SlurmOverview.Job::end);
        // A node does not ask Slurm's controller in these examinations, so it does not know the job's other nodes.
        if (!job.hasParts() && inSlurm.filter(found -> found.nodeCount() > 1).isPresent()) {
            return Optional.of(of(job.wholeName(), ObstacleKind.NO_JOB_NETWORK, NO_NETWORK, end));
        }
        return parts.stream()
                .filter(part -> !part.isStored()
                        && !part.hasEnded()
                        && !part.job().obstacle().isEmpty())
                .findFirst()
                .map(part -> {
                    String text = NodeWords.of(part.job().obstacle());
                    return cluster.jobs()
                            .obstacleKind(part)
                            .map(kind -> of(job.wholeName(), kind, text, end))
                            .orElseGet(() -> new BlockedJob(job.wholeName(), "other obstacle", text, "", end));
                });
    }

    private static BlockedJob of(String name, ObstacleKind kind, String text, Optional<Instant> end) {
        return new BlockedJob(name, kind.title(), text, kind.remedy(), end);
    }

    private static BlockedJob unmanaged(SnapshotIndex cluster, SlurmOverview.Job job) {
        return cluster.slurm()
                .managed(job)
                .flatMap(first -> of(cluster, first))
                .orElseGet(() -> new BlockedJob(
                        Formats.jobOf(SlurmText.name(job), job.user()),
                        "not managed by Fulcrum",
                        "it runs without Fulcrum's proxy",
                        "wait for its end, or cancel it",
                        job.end()));
    }
}
