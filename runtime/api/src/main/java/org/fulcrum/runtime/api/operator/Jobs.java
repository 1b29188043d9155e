package org.fulcrum.runtime.api.operator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RequestSender;

/**
 * Queries and orders for whole jobs of the local site. Implementations are thread-safe. No method blocks, and each
 * future may fail with {@link OperatorException}.
 */
public interface Jobs extends RequestSender {
    /** Code of the warning that a job would still need its old home for a terminal or a pipe. */
    String STREAM_CODE = "job-stream";

    /** Code of the finding that a file has changed while its job was stored. */
    String CHANGED_FILE_CODE = "job-changed-file";

    /** Fulcrum never deletes a stored job. After this time, it reports the job. */
    Duration OVERDUE_AGE = Duration.ofDays(30);

    /** The code of a finding that passes: the job is moving, or is in a short-lived state. */
    String BUSY_CODE = "job-busy";

    /**
     * Returns whether a finding warns of a difference that may change the result of a job. A stream is relayed, or
     * freed on purpose. A busy job is at worst refused. Warnings with other prefixes are about the cost of a move.
     */
    static boolean warnsOfDifference(Reason finding) {
        return finding.severity() == Reason.Severity.WARNING
                && finding.code().startsWith("job-")
                && !finding.code().equals(STREAM_CODE)
                && !finding.code().equals(BUSY_CODE);
    }

    /** Returns the jobs of one node that the user may see. */
    default CompletableFuture<HomeJobs> ofNode(String node) {
        return sendTo(node, new JobRequest.Overview());
    }

    /** Sends an order to its leader. The next three methods are short forms for a single part. */
    default <R> CompletableFuture<R> send(JobOrder<R> order) {
        return sendTo(order.job().home(), order);
    }

    /** Checks whether a job can get a new home, or can be stored. */
    default CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return send(new JobOrder<>(job, false, new JobAction.Explain(Optional.of(to), JobOptions.NONE)));
    }

    /** Gives a job a new home. */
    default CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return send(new JobOrder<>(job, false, new JobAction.Migrate(to, JobOptions.NONE)));
    }

    /** Cancels the move or the handover of a job that has processes, and returns its target. */
    default CompletableFuture<String> cancel(JobKey job) {
        return send(new JobOrder<>(job, false, new JobAction.Cancel()));
    }

    /** Cancels the resume of a job on a node, and returns the name of that node. */
    default CompletableFuture<String> cancelResume(String node, String id) {
        return sendTo(node, PartStep.ofStored(id, new JobAction.Cancel()));
    }

    /**
     * Returns the preview of {@link #drain}. {@code rebootOrder} has the nodes of a planned rolling reboot, or is
     * empty. Requires the role operator.
     */
    default CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder) {
        return sendTo(
                node,
                new Query.PlanSwitchOff(
                        new JobRequest.PlanJobDrain(DrainOptions.hibernating(hibernates), rebootOrder)));
    }

    /**
     * Orders a node to send its guests away, and to give its jobs new homes. Requires the role operator.
     *
     * @param deadlineSeconds time until the switch-off; 0 for none
     * @param hibernates stores the jobs for which no node has room
     */
    default CompletableFuture<NodeAvailability> drain(
            String node, String reason, int deadlineSeconds, boolean hibernates) {
        return sendTo(
                node,
                new JobRequest.Drain(
                        DrainOptions.hibernating(hibernates).withDeadlineSeconds(deadlineSeconds), reason));
    }

    /** Returns the progress of {@link #drain}. Requires the role operator. */
    default CompletableFuture<SwitchOffState> drainState(String node) {
        return sendTo(node, new Query.ShowSwitchOff());
    }

    /**
     * Frees one job from the terminals and pipes of a node that is being drained. The job's input ends, and its output
     * continues in a file. Requires the role operator.
     *
     * @param subject as in {@code NodeNeed}
     */
    default CompletableFuture<String> free(String node, String subject) {
        return sendTo(node, new JobRequest.Free(subject));
    }

    /**
     * Returns Slurm's nodes and jobs. The asked node shares the answers of the controller among all consoles.
     *
     * @param asked a node of Slurm; all consoles must choose the same one
     * @param node a node whose jobs are wanted completely; empty for all nodes
     */
    default CompletableFuture<SlurmOverview> slurm(String asked, String node) {
        return sendTo(asked, new JobRequest.SurveySlurm(node));
    }

    /** Returns the plans that make room for waiting Slurm jobs, the latest first. Any node of Slurm can be asked. */
    default CompletableFuture<List<RoomDecision>> rooms(String asked) {
        return sendTo(asked, new JobRequest.ListRooms(true));
    }

    /** Carries out the recommended plan for a waiting Slurm job. */
    default CompletableFuture<RoomDecision> makeRoom(String asked, String job) {
        return sendTo(asked, new JobRequest.MakeRoom(job, true));
    }
}
