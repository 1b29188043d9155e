package org.fulcrum.runtime.api.request;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.readiness.NodeReadiness;

/**
 * A request for the job manager of a node.
 *
 * @param <R> the type of the result
 */
public sealed interface JobRequest<R> extends NodeRequest<R>
        permits JobOrder, PartStep, RebootRequest, JobRequest.OfNode {
    /**
     * A request about the node and its jobs, other than an order for one job or a step of a reboot.
     *
     * @param <R> the type of the result
     */
    sealed interface OfNode<R> extends JobRequest<R> {}

    /** Lists the job with an id, or all jobs if the id is empty. */
    record ListJobs(String job) implements OfNode<JsonText> {}

    /** Lists the stored job with an id, or all stored jobs if the id is empty. */
    record ListStored(String job) implements OfNode<JsonText>, SlowRequest {}

    /** Returns the id of the job of a process. */
    record Identify(int pid) implements OfNode<String> {}

    /** Lists the jobs as a console needs them. */
    record Overview() implements OfNode<HomeJobs> {}

    /** Surveys the jobs of the node. All nodes mount the file systems of {@code sharedDirectories}. */
    record Readiness(List<String> sharedDirectories) implements OfNode<NodeReadiness>, SlowRequest {}

    /** Resumes or discards the copy of a job whose move is in doubt. Returns where the copy was. */
    record Resolve(String job, boolean resumes) implements OfNode<String>, SlowRequest {}

    /** Lets all jobs leave the node. */
    record Drain(DrainOptions options, String reason) implements OfNode<NodeAvailability> {}

    /** Returns the preview of a drain. {@code rebootOrder} has the nodes of a planned rolling reboot, or is empty. */
    record PlanJobDrain(DrainOptions options, List<String> rebootOrder) implements OfNode<JsonText>, SlowRequest {}

    /** Returns the progress of the drain. */
    record DrainState() implements OfNode<JsonText> {}

    /** Lists the processes of users that Fulcrum does not manage. */
    record Unmanaged() implements OfNode<List<String>> {}

    /** Frees a job from the streams of a drained node. The subject is that of a {@code NodeNeed}. */
    record Free(String subject) implements OfNode<String> {}

    /**
     * Returns how the node sees the checkpoint directory. With {@code reseals}, it first seals all jobs with its newest
     * key.
     */
    record CheckStore(boolean reseals) implements OfNode<JsonText>, SlowRequest {}

    /**
     * Returns Slurm's nodes and jobs as a console needs them: one node completely, or all nodes if the name is empty.
     */
    record SurveySlurm(String node) implements OfNode<SlurmOverview> {}

    /** Lists the plans that make room for waiting Slurm jobs. With {@code asksPlanner}, any node can answer. */
    record ListRooms(boolean asksPlanner) implements OfNode<List<RoomDecision>> {}

    /** Returns the node's settings for time limits and defragmentation, by their keys. */
    record ShowScheduleSettings() implements OfNode<Map<String, String>> {}

    /** Carries out the recommended plan for a waiting Slurm job. */
    record MakeRoom(String job, boolean asksPlanner) implements OfNode<RoomDecision>, SlowRequest {}

    /** Migrates a Slurm job of the asked node for such a plan. A trial only checks the migration. */
    record MoveForRoom(String slurmId, String to, String reason, boolean isTrial)
            implements OfNode<MoveResult>, SlowRequest {}

    /** Sends a host the limits of a Slurm job. The answer has the usage of its guests. */
    record SlurmLimits(String job, JsonText limits) implements OfNode<JsonText> {}

    /** Lets a node of a Slurm job ask Slurm about it: the job may be preempted or requeued, or its parts may resume. */
    record Preempt(String slurmId) implements OfNode<String> {}

    /**
     * Asks the home of the first part of a Slurm job for an allocation without the caller's node.
     *
     * @param to the node that replaces the caller's, or the storage
     * @param placeholder the id of the job in Slurm that holds the room there; empty without one
     * @param keepSeconds see {@link DrainOptions}
     */
    record HandOver(
            String job, Destination to, String placeholder, MoveCause cause, int keepSeconds, boolean resetsConnections)
            implements OfNode<MoveResult>, SlowRequest {}

    /** Stores the further parts of a Slurm job that run on the asked node. */
    record StoreParts(String slurmId, MoveCause cause, boolean resetsConnections)
            implements OfNode<MoveResult>, SlowRequest {}
}
