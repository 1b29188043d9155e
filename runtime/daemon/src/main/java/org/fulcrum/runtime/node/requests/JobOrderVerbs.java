package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.order.FoundJob;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Turns the requests of commands for one job into orders, and sends them to their leaders. */
record JobOrderVerbs(SiteJobAccess site, JobArgument name, RequestFields fields, MoveReply reply) {

    private <R> CompletableFuture<R> send(JobOrder<R> order) {
        return reply.operator().jobs().send(order);
    }

    /** This node leads if no home has the job's processes. */
    private JobKey keyOf(JobRow job) {
        return job.isLiving() ? job.key() : new JobKey(job.id(), site.self(), 0);
    }

    JsonObject explain() throws OperatorException {
        JobOrder.Explain order = new JobOrder.Explain(
                keyOf(site.knownJob(name.id())),
                name.isWholeJob(),
                fields.textOrEmpty("to"),
                fields.flag("nohup"),
                fields.flag("allowCpuMismatch"),
                fields.flag("resetConnections"));
        return LocalReplies.ok("verdict", SnapshotJson.verdict(LocalReplies.awaitEnd(send(order))));
    }

    JsonObject migrate() throws OperatorException, IOException {
        JobRow job = site.knownJob(name.id());
        FoundJob.requireLiving(job);
        if (job.parts().size() > 1 && name.isWholeJob()) {
            throw new OperatorException(
                    "has-parts",
                    "job " + job.knownId() + " has " + job.parts().size()
                            + " parts, which move one by one; name one, as in " + job.knownId() + "/"
                            + job.parts().getLast().name());
        }
        return await(
                job,
                send(new JobOrder.Migrate(
                        job.key(),
                        fields.text("to"),
                        fields.flag("nohup"),
                        fields.flag("allowCpuMismatch"),
                        MoveReply.pauseMillis(fields),
                        fields.flag("resetConnections"))));
    }

    /**
     * Stores all parts, also if the request names only one. A stored job is a success, so a script can repeat the
     * order.
     */
    JsonObject hibernate() throws OperatorException, IOException {
        FoundJob job = FoundJob.withParts(site.knownJob(Job.wholeId(name.id())), site);
        if (!job.partsToStore().isEmpty()) {
            return await(
                    job.first(),
                    send(new JobOrder.Hibernate(
                            keyOf(job.first()), true, fields.flag("nohup"), fields.flag("resetConnections"))));
        }
        JsonObject answer = LocalReplies.ok("job", new JsonPrimitive(job.first().id()));
        answer.addProperty("accepted", true);
        return answer;
    }

    JsonObject checkpoint() throws OperatorException, IOException {
        JobRow job = site.knownJob(name.id());
        FoundJob.requireLiving(job);
        return await(job, send(new JobOrder.Checkpoint(job.key())));
    }

    /** Checks the job here too, because a caller that does not wait may miss the leader's refusal. */
    JsonObject resume() throws OperatorException, IOException {
        FoundJob job = name.find();
        List<JobRow> unusedParts = job.partsToResume();
        return await(
                job.first(),
                send(new JobOrder.Resume(
                        keyOf(job.first()),
                        name.isWholeJob(),
                        fields.text("to"),
                        fields.flag("force"),
                        fields.flag("allowCpuMismatch"))));
    }

    private JsonObject await(JobRow job, CompletableFuture<MoveResult> result) throws OperatorException, IOException {
        JsonObject answer = reply.await(move -> move.job().equals(Optional.of(job.id())), result);
        answer.addProperty("job", name.label(job));
        if (job.slurm() != null) {
            answer.addProperty("slurmId", job.slurm().id());
        }
        return answer;
    }

    JsonObject kill() throws OperatorException {
        JobKey job = keyOf(site.knownJob(name.id()));
        int count =
                LocalReplies.awaitEnd(send(new JobOrder.Signal(job, name.isWholeJob(), fields.numberOrZero("signal"))));
        JsonObject answer = LocalReplies.ok("processes", new JsonPrimitive(count));
        answer.addProperty("job", job.id());
        return answer;
    }

    JsonObject cancel() throws OperatorException {
        JobOrder.Cancel order = new JobOrder.Cancel(keyOf(site.knownJob(name.id())), name.isWholeJob());
        return LocalReplies.ok("to", new JsonPrimitive(LocalReplies.awaitEnd(send(order))));
    }
}
