package org.fulcrum.runtime.node.requests;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.part.PartOrders;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.node.jobs.JobJson;
import org.fulcrum.runtime.node.jobs.JobRow;

/**
 * Sends the orders of a command to single parts, with the options that only the command has. Thread-safe.
 *
 * @param found has a row for each part that gets an order
 */
record CommandOrders(JobAccess site, FoundJob found, RequestFields fields) implements PartOrders {
    /** A signal waits at most this time for the end of a move. */
    private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long KILL_PAUSE_NANOS = 250_000_000;

    static JobRequest.Move move(String id, int pid, String to, RequestFields fields) {
        return new JobRequest.Move(id, pid, to, fields.flag("nohup"), fields.flag("allowCpuMismatch"));
    }

    /** A node with the empty name asks about a move to any node. */
    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return Answers.onNewThread(() -> JobJson.GSON.fromJson(
                site.ask(job.home(), new JobRequest.Explain(move(job.id(), job.pid(), to.word(), fields))),
                Verdict.class));
    }

    @Override
    public CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return site.order(job.home(), new JobRequest.Hibernate(job.id(), job.pid(), nohup));
    }

    /** The report of a stored job has no home, so any storing node takes the order. */
    @Override
    public CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        try {
            return site.order(
                    job.home().isEmpty() ? site.storingNode() : job.home(),
                    new JobRequest.Resume(job.id(), to.word(), acceptsChangedFiles, fields.flag("allowCpuMismatch")));
        } catch (OperatorException noNode) {
            return CompletableFuture.failedFuture(noNode);
        }
    }

    /** If the job is moving, follows the job to its next place. */
    @Override
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return Answers.onNewThread(() -> signalWithRetries(found.rowOf(job), signal));
    }

    private int signalWithRetries(JobRow known, int signal) throws OperatorException {
        long deadline = System.nanoTime() + KILL_TIMEOUT_NANOS;
        for (JobRow job = known; ; job = site.knownJob(known.id())) {
            boolean isLastTry = System.nanoTime() - deadline >= 0;
            try {
                return signalOnce(job, signal);
            } catch (OperatorException refused) {
                if (isLastTry || !Set.of(Jobs.BUSY_CODE, "not-stored").contains(refused.code())) {
                    throw refused;
                }
            }
            LockSupport.parkNanos(KILL_PAUSE_NANOS);
        }
    }

    private int signalOnce(JobRow job, int signal) throws OperatorException {
        if (job.state().equals(JobRow.STORED)) {
            return site.ask(site.storingNode(), new JobRequest.KillStored(job.id(), signal))
                    .getAsInt();
        }
        FoundJob.requireLiving(job);
        return site.ask(job.home(), new JobRequest.Kill(job.id(), job.pid(), signal))
                .getAsInt();
    }

    @Override
    public CompletableFuture<Boolean> hasEnded(JobKey job) {
        return Answers.onNewThread(() -> site.knownJob(job.id()).ended() != null);
    }
}
