package org.fulcrum.runtime.slurm.room;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.RoomPlan;

/**
 * A plan, with the names that its orders need.
 *
 * @param waitingId the id in Slurm of the waiting job; for an array, that of the record with its waiting tasks
 * @param nodes the room, by Slurm's names
 */
record RoomOffer(RoomPlan plan, long plannedSeconds, String waitingId, List<String> nodes, List<Step> steps) {
    /** One migration, between nodes with their names in Fulcrum. */
    record Step(String handle, String slurmId, String from, String to) {}

    String promise() {
        return RoomTexts.promise(plan, plannedSeconds);
    }

    JobRequest.MoveForRoom order(Step step, boolean isTrial) {
        return new JobRequest.MoveForRoom(
                step.slurmId, step.to, "makes room for job " + plan.job().id(), isTrial);
    }

    RoomDecision describe(RoomDecision.State state, String outcome, Optional<Long> startSeconds) {
        long expected = plan.job().expectedStart();
        return new RoomDecision(
                plan.job().id(),
                Instant.ofEpochSecond(plannedSeconds),
                state,
                promise(),
                steps.stream()
                        .map(step -> new RoomDecision.Move(step.handle, step.from, step.to))
                        .toList(),
                Optional.of(expected).filter(time -> time != QueueState.NEVER).map(Instant::ofEpochSecond),
                startSeconds.map(Instant::ofEpochSecond),
                outcome);
    }
}
