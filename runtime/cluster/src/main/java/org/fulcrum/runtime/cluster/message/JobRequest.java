package org.fulcrum.runtime.cluster.message;

import java.util.List;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.security.Caller;

/** A question or an order about jobs, for one node. */
public sealed interface JobRequest {
    /** Returns the request that carries an order out for one part. The order needs the permission of that request. */
    static JobRequest forPart(JobOrder<?> order, JobKey part) {
        String id = part.id();
        int pid = part.pid();
        return switch (order) {
            case JobOrder.Explain o ->
                new Explain(new Move(id, pid, o.to(), o.nohup(), o.allowsCpuMismatch(), o.resetsConnections()));
            case JobOrder.Migrate o ->
                new Migrate(
                        new Move(id, pid, o.to(), o.nohup(), o.allowsCpuMismatch(), o.resetsConnections()),
                        o.pauseMillis());
            case JobOrder.Hibernate o -> new Hibernate(id, pid, o.nohup(), o.resetsConnections());
            case JobOrder.Checkpoint _ -> new Checkpoint(id, pid);
            case JobOrder.Resume o -> new Resume(id, o.to(), o.acceptsChangedFiles(), o.allowsCpuMismatch());
            case JobOrder.Signal o -> pid == 0 ? new KillStored(id, o.signal()) : new Kill(id, pid, o.signal());
            case JobOrder.Cancel _ -> pid == 0 ? new CancelResume(id) : new CancelHandover(id, pid);
        };
    }

    /** Returns whether the answer may take longer than the timeout of a question. */
    default boolean isSlow() {
        return this instanceof Lead
                || this instanceof Explain
                || this instanceof Migrate
                || this instanceof DrainPlan
                || this instanceof Readiness
                || this instanceof Resolve
                || this instanceof OfStorage
                || this instanceof Reboot;
    }

    /**
     * A move of a job. It fails if the job has a new home by now.
     *
     * @param pid the first process of the job on the asked node
     * @param to a node or {@code best}; may be empty in an examination
     */
    record Move(String job, int pid, String to, boolean nohup, boolean allowsCpuMismatch, boolean resetsConnections) {}

    /**
     * The options of a drain that gives all jobs new homes.
     *
     * @param deadlineSeconds time until the switch-off; 0 for none
     * @param hibernates stores the jobs for which no node has room
     * @param onlyCloses lets the jobs stay for now
     * @param keepSeconds max time for which a stored Slurm job keeps its nodes
     */
    record DrainOptions(
            int deadlineSeconds,
            boolean nohup,
            boolean hibernates,
            boolean onlyCloses,
            int keepSeconds,
            boolean resetsConnections) {
        /** Closes a node, and moves no job. */
        public static final DrainOptions CLOSE = new DrainOptions(0, false, false, true, 0, false);

        /** Creates the options of a drain after which the node may stay closed. */
        public DrainOptions(int deadlineSeconds, boolean nohup, boolean hibernates) {
            this(deadlineSeconds, nohup, hibernates, false, 0, false);
        }
    }

    /** Lists the job with an id, or all jobs if the id is empty. */
    record ListJobs(String job) implements JobRequest {}

    /** Returns the id of the job of a process. */
    record Identify(int pid) implements JobRequest {}

    /** Lets the node lead an order. The node then sends the requests for single parts. */
    record Lead(JobOrder<?> order) implements JobRequest {}

    /** Examines a move. */
    record Explain(Move move) implements JobRequest {}

    /** Moves a job. The wanted pause is 0 for that of the policy. */
    record Migrate(Move move, int pauseMillis) implements JobRequest {}

    /** Signals a job. {@code pid} is its first process. */
    record Kill(String job, int pid, int signal) implements JobRequest {}

    /** Resumes or discards the copy of a job whose move is in doubt. */
    record Resolve(String job, boolean resumes) implements JobRequest {}

    /** Lets all jobs leave the node. */
    record Drain(DrainOptions options, String reason) implements JobRequest {}

    /** Returns the preview of a drain. {@code rebootOrder} has the nodes of a planned rolling reboot, or is empty. */
    record DrainPlan(DrainOptions options, List<String> rebootOrder) implements JobRequest {}

    /** Returns the progress of the drain. */
    record DrainState() implements JobRequest {}

    /** Lists the processes of users that Fulcrum does not manage. */
    record Unmanaged() implements JobRequest {}

    /** Surveys the jobs of the node. All nodes mount the file systems of {@code sharedDirectories}. */
    record Readiness(List<String> sharedDirectories) implements JobRequest {}

    /** Lists the jobs as a console needs them. */
    record Overview() implements JobRequest {}

    /** Frees a job from the streams of a drained node. The subject is that of a {@code NodeNeed}. */
    record Free(String subject) implements JobRequest {}

    /** Sends a host the limits of a Slurm job. The answer has the usage of its guests. */
    record SlurmLimits(String job, String json) implements JobRequest {}

    /** Cancels the handover of a Slurm job while it waits for Slurm. {@code pid} is the job's first process. */
    record CancelHandover(String job, int pid) implements JobRequest {}

    /** Lets a node of a Slurm job ask Slurm about it: the job may be preempted or requeued, or its parts may resume. */
    record Preempt(String slurmId) implements JobRequest {}

    /**
     * Returns Slurm's nodes and jobs as a console needs them: one node completely, or all nodes if the name is empty.
     */
    record SurveySlurm(String node) implements JobRequest {}

    /** A part of a rolling reboot. The package {@code reboot} defines the JSON of each step. */
    record Reboot(Step step, String json) implements JobRequest {
        /** The kinds of requests. The order is part of the wire format. */
        public enum Step {
            /** Lets the node lead a rolling reboot. */
            ORDER,
            /** Returns why the nodes of an order cannot be rebooted. */
            PREVIEW,
            /** Returns the latest rolling reboot. */
            STATUS,
            /** Stops the rolling reboot after the present nodes. */
            CANCEL,
            /** Gives the node a copy of the leader's plan. */
            COPY,
            /** Returns the state of the node. */
            PROBE,
            /** Runs the node's {@code reboot.command}. */
            RESTART,
            /** Starts the node's {@code reboot.check}. */
            CHECK,
            /** Reserves the node in Slurm, from the end of the jobs that cannot leave. */
            RESERVE,
            /** Lets the stored jobs start elsewhere that keep a node which is out of service. */
            RELEASE
        }
    }

    /** A request that needs the checkpoint directory. Any node can answer those that are about a stored job. */
    sealed interface OfStorage extends JobRequest {}

    /** Stores a job. {@code pid} is its first process. */
    record Hibernate(String job, int pid, boolean nohup, boolean resetsConnections) implements OfStorage {}

    /** Writes a checkpoint of a protected job. {@code pid} is its first process. */
    record Checkpoint(String job, int pid) implements OfStorage {}

    /**
     * Asks the home of the first part of a Slurm job for an allocation without the caller's node.
     *
     * @param to the node that replaces the caller's, or the name of the storage
     * @param placeholder the id of the job in Slurm that holds the room there; empty without one
     * @param keepSeconds see {@link DrainOptions}
     */
    record HandOver(
            String job, String to, String placeholder, MoveCause cause, int keepSeconds, boolean resetsConnections)
            implements OfStorage {}

    /** Stores the further parts of a Slurm job that run on the asked node. */
    record StoreParts(String slurmId, MoveCause cause, boolean resetsConnections) implements OfStorage {}

    /** Lists the stored job with an id, or all stored jobs if the id is empty. */
    record ListStored(String job) implements OfStorage {}

    /** Lets a stored job continue on a node, or on the {@code best} one. */
    record Resume(String job, String to, boolean acceptsChangedFiles, boolean allowsCpuMismatch) implements OfStorage {}

    /** Cancels the resume of a job on the asked node. */
    record CancelResume(String job) implements OfStorage {}

    /** Ends a stored job with a signal. */
    record KillStored(String job, int signal) implements OfStorage {}

    /**
     * Returns how the node sees the checkpoint directory. With {@code reseals}, it first seals all jobs with its newest
     * key.
     */
    record CheckStore(boolean reseals) implements OfStorage {}

    /** Answers requests about jobs. Runs on virtual threads, and may block. */
    @FunctionalInterface
    interface Handler {
        /** Carries out a request whose caller has the necessary role. */
        ControlMessage.Answer answer(ControlMessage.JobControlQuestion question, Caller caller)
                throws OperatorException;
    }
}
