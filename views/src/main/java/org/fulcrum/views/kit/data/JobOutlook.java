package org.fulcrum.views.kit.data;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.api.job.JobSnapshot;

/**
 * The future of a job whose node does not respond or has died. Does not use JavaFX.
 *
 * @param continues whether the job has continued from a checkpoint, or will do so
 */
public record JobOutlook(boolean continues, String text) {
    /** Returns whether a job of an outage runs again, on any node. */
    public static boolean runsAgain(SnapshotIndex cluster, OutageText.Unit job) {
        return cluster.jobs()
                .job(job.jobId())
                .filter(found -> !found.hasEnded() && !found.isStored())
                .isPresent();
    }

    /** Returns the outlook for one job of an outage. */
    public static JobOutlook of(SnapshotIndex cluster, NodeLoss loss, OutageText.Unit job, ZoneId zone) {
        Optional<JobEntry> again = cluster.jobs().job(job.jobId()).filter(found -> !found.hasEnded());
        if (again.isPresent()) {
            return new JobOutlook(
                    true,
                    again.get().isStored()
                            ? "is stored, and waits for its restart"
                            : "runs on " + again.get().home());
        }
        Optional<HomeJobs.Restart> restart = cluster.jobs().restartOf(job.jobId());
        if (restart.isPresent()) {
            long millis = Duration.between(
                            cluster.snapshot().takenAt(), restart.get().earliest())
                    .toMillis();
            return new JobOutlook(
                    true,
                    "restarts " + (millis < 1_000 ? "now" : "in " + Estimates.millis((double) millis))
                            + " from its checkpoint of "
                            + Estimates.time(
                                    restart.get().checkpoint(),
                                    cluster.snapshot().takenAt(),
                                    zone));
        }
        if (!loss.back()
                && cluster.jobs()
                        .lastReport(job.jobId(), loss.node())
                        .flatMap(JobSnapshot::checkpoints)
                        .flatMap(JobSnapshot.Checkpoints::latest)
                        .isPresent()) {
            return new JobOutlook(true, "restarts when its lease has ended");
        }
        boolean isLost = loss.programs().stream()
                .anyMatch(program -> program.job().map(JobName::id).equals(Optional.of(job.jobId())));
        return new JobOutlook(false, isLost ? "is lost" : "no known checkpoint: lost if the node has died");
    }
}
