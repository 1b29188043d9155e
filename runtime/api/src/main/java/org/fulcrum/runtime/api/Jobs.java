package org.fulcrum.runtime.api;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;

/**
 * Queries and orders for whole jobs of the local site. Implementations are thread-safe. No method blocks, and each
 * future may fail with {@link OperatorException}.
 */
public interface Jobs {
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
    CompletableFuture<HomeJobs> ofNode(String node);

    /** Sends an order to its leader. The default methods below are short forms for a single part. */
    <R> CompletableFuture<R> send(JobOrder<R> order);

    /** Checks whether a job can get a new home. The node {@link MoveCost#STORAGE} stands for a hibernation. */
    default CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return send(new JobOrder.Explain(job, false, to.word(), false, false, false));
    }

    /** Gives a job a new home. */
    default CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return send(new JobOrder.Migrate(job, to.word(), false, false, 0, false));
    }

    /** Stores a job in the checkpoint directory. With {@code nohup}, the job loses the streams of its caller. */
    default CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return send(new JobOrder.Hibernate(job, false, nohup, false));
    }

    /** Lets a stored job continue on a node. A job of Slurm takes only {@link Destination.Best}. */
    default CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        return send(new JobOrder.Resume(job, false, to.word(), acceptsChangedFiles, false));
    }

    /** Cancels the move or the handover of a job that has processes, and returns its target. */
    default CompletableFuture<String> cancel(JobKey job) {
        return send(new JobOrder.Cancel(job, false));
    }

    /** Cancels the resume of a job on a node, and returns the name of that node. */
    CompletableFuture<String> cancelResume(String node, String id);

    /** Sends a signal to the processes of a job, and returns their number. */
    default CompletableFuture<Integer> signal(JobKey job, int signal) {
        return send(new JobOrder.Signal(job, false, signal));
    }

    /**
     * Returns the preview of {@link #drain}. {@code rebootOrder} has the nodes of a planned rolling reboot, or is
     * empty. Requires the role operator.
     */
    CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder);

    /**
     * Orders a node to send its guests away, and to give its jobs new homes. Requires the role operator.
     *
     * @param deadlineSeconds time until the switch-off; 0 for none
     * @param hibernates stores the jobs for which no node has room
     */
    CompletableFuture<NodeAvailability> drain(String node, String reason, int deadlineSeconds, boolean hibernates);

    /** Returns the progress of {@link #drain}. Requires the role operator. */
    CompletableFuture<SwitchOffState> drainState(String node);

    /**
     * Frees one job from the terminals and pipes of a node that is being drained. The job's input ends, and its output
     * continues in a file. Requires the role operator.
     *
     * @param subject as in {@code NodeNeed}
     */
    CompletableFuture<String> free(String node, String subject);

    /**
     * Returns Slurm's nodes and jobs. The asked node shares the answers of the controller among all consoles.
     *
     * @param asked a node of Slurm; all consoles must choose the same one
     * @param node a node whose jobs are wanted completely; empty for all nodes
     */
    CompletableFuture<SlurmOverview> slurm(String asked, String node);
}
