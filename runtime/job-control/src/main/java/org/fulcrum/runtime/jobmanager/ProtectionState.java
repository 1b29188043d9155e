package org.fulcrum.runtime.jobmanager;

import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/**
 * The protection of one job at one moment, as its home node knows it. Does no I/O.
 *
 * @param status empty if the job has no guard
 * @param failure why the latest checkpoint has failed; empty after a success
 */
record ProtectionState(Optional<JobCheckpoints.Status> status, String failure) {

    /** Returns why a checkpoint has failed, as its user must read it. */
    static String causeOf(MoveResult failure) {
        Reason reason = switch (failure) {
            case MoveResult.Refused refused -> refused.reasons().getFirst();
            case MoveResult.RolledBack back -> back.reason();
            default -> Obstacle.UNPROTECTED.blocker(failure.describe());
        };
        return Obstacle.STREAM.causes(reason)
                ? "it uses a terminal, pipe or local file of its caller; redirect its streams to /dev/null and to shared files,"
                        + " and close the other inherited descriptors that `fulcrum explain` lists"
                : reason.text();
    }

    private boolean isUsable() {
        return status.filter(JobCheckpoints.Status::isUsable).isPresent();
    }

    /** Returns the time of the latest checkpoint, which may be unusable; 0 for none. */
    long latestMillis() {
        return status.map(JobCheckpoints.Status::millis).orElse(0L);
    }

    /** Returns why the job has no usable checkpoint. Empty while the job only waits for its first one. */
    Optional<String> loss() {
        return Optional.of(
                        failure.isEmpty()
                                ? status.map(JobCheckpoints.Status::cause).orElse("")
                                : failure)
                .filter(cause -> !cause.isEmpty() && !isUsable());
    }

    /** Returns why the job has no checkpoint, or only an old one, although its user wants them. */
    Optional<String> problem() {
        return loss().map(ReasonMarks::ofLostProtection)
                .or(() -> Optional.of("its latest checkpoint has failed: " + failure)
                        .filter(_ -> !failure.isEmpty()));
    }

    /** Returns the usable checkpoint. */
    Optional<JobRow.Checkpoint> checkpoint() {
        return status.filter(found -> found.isUsable() && found.millis() != 0)
                .map(found -> new JobRow.Checkpoint(JobListing.time(found.millis()), found.bytes()));
    }
}
