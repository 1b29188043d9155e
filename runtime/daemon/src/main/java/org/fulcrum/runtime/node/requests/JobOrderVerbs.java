package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.jobmanager.order.FoundJob;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Turns the requests of commands for one job into orders, and sends them to their leaders. */
record JobOrderVerbs(
        SiteJobAccess site, JobArgument name, RequestFields fields, MoveReply reply, WaitingCommands commands) {

    private <R> CompletableFuture<R> send(JobKey job, boolean isForAllParts, JobAction<R> action) {
        return reply.operator().jobs().send(new JobOrder<>(job, isForAllParts, action));
    }

    private JobOptions options() throws OperatorException {
        return new JobOptions(
                fields.flag("nohup"),
                fields.flag("allowCpuMismatch"),
                fields.flag("resetConnections"),
                fields.flag("force"),
                MoveReply.pauseMillis(fields));
    }

    /** This node leads if no home has the job's processes. */
    private JobKey keyOf(JobRow job) {
        return job.isLiving() ? job.key() : new JobKey(job.id(), site.self(), 0);
    }

    JsonObject explain() throws OperatorException {
        JobKey job = keyOf(site.knownJob(name.id()));
        Optional<Destination> to =
                fields.optionalText("to").filter(word -> !word.isEmpty()).map(Destination::parse);
        return LocalReplies.ok(
                "verdict",
                SnapshotJson.verdict(
                        LocalReplies.awaitEnd(send(job, name.isWholeJob(), new JobAction.Explain(to, options())))));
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
        return order(job, job.key(), false, new JobAction.Migrate(Destination.parse(fields.text("to")), options()));
    }

    /**
     * Stores all parts, also if the request names only one. A stored job is a success, so a script can repeat the
     * order.
     */
    JsonObject hibernate() throws OperatorException, IOException {
        FoundJob job = FoundJob.withParts(site.knownJob(Job.wholeId(name.id())), site);
        if (!job.partsToStore().isEmpty()) {
            return order(job.first(), keyOf(job.first()), true, new JobAction.Hibernate(options()));
        }
        JsonObject answer = LocalReplies.ok("job", new JsonPrimitive(job.first().id()));
        answer.addProperty("accepted", true);
        return answer;
    }

    JsonObject checkpoint() throws OperatorException, IOException {
        JobRow job = site.knownJob(name.id());
        FoundJob.requireLiving(job);
        return order(job, job.key(), false, new JobAction.Checkpoint());
    }

    /** Checks the job here too, because a caller that does not wait may miss the leader's refusal. */
    JsonObject resume() throws OperatorException, IOException {
        FoundJob job = name.find();
        List<JobRow> unusedParts = job.partsToResume();
        int minutes = fields.numberOrZero("minutes");
        JobRow.Stored image = job.first().stored();
        if (minutes != 0 || image != null && image.expires() != null) {
            return resubmit(job.first(), minutes);
        }
        return order(
                job.first(),
                keyOf(job.first()),
                name.isWholeJob(),
                new JobAction.Resume(Destination.parse(fields.text("to")), options()));
    }

    private JsonObject resubmit(JobRow job, int minutes) throws OperatorException {
        if (!fields.text("to").equals("best")) {
            throw new OperatorException(
                    "bad-request", "Slurm chooses the node of job " + job.knownId() + "; resume it without a node");
        }
        if (options().allowsCpuMismatch()) {
            throw new OperatorException(
                    "bad-request",
                    "Slurm chooses the node of job " + job.knownId() + "; resume it without --allow-cpu-mismatch");
        }
        String id = LocalReplies.awaitEnd(
                send(keyOf(job), true, new JobAction.Resubmit(minutes, options().acceptsChangedFiles())));
        JsonObject answer = LocalReplies.ok("queuedAs", new JsonPrimitive(id));
        answer.addProperty("accepted", true);
        return withNames(answer, job);
    }

    JsonObject update() throws OperatorException {
        JobRow job = site.knownJob(Job.wholeId(name.id()));
        FoundJob.requireLiving(job);
        String effect = LocalReplies.awaitEnd(send(
                job.key(),
                false,
                new JobAction.Update(
                        fields.numberOrZero("totalMinutes"),
                        fields.optionalText("timeout")
                                .filter(word -> !word.isEmpty())
                                .map("store"::equals))));
        JsonObject update = withNames(new JsonObject(), job);
        update.addProperty("text", "job " + job.knownId() + " " + effect);
        return LocalReplies.ok("update", update);
    }

    /** Sends an order, and waits for its result. A caller inside the job gets no progress, because it cannot read. */
    private JsonObject order(JobRow job, JobKey key, boolean isForAllParts, JobAction<MoveResult> action)
            throws OperatorException, IOException {
        boolean isCheckpoint = action instanceof JobAction.Checkpoint;
        JsonObject resumed =
                LocalReplies.frozenMove(true, isCheckpoint ? "has restarted from this checkpoint" : "has resumed");
        JsonObject overtaken = LocalReplies.frozenMove(
                false,
                (isCheckpoint ? "has moved" : "has restarted") + " before this order was carried out; try again");
        try (WaitingCommands.Command command = commands.add(
                name.callerPid(),
                new WaitingCommands.Order(
                        Job.wholeId(job.id()),
                        isCheckpoint,
                        withNames(resumed, job).toString(),
                        withNames(overtaken, job).toString()))) {
            return withNames(
                    reply.silentWhile(command::isInJob)
                            .await(move -> move.job().equals(Optional.of(job.id())), send(key, isForAllParts, action)),
                    job);
        }
    }

    private JsonObject withNames(JsonObject answer, JobRow job) throws OperatorException {
        answer.addProperty("job", name.label(job));
        if (job.slurm() != null) {
            answer.addProperty("slurmId", job.slurm().id());
        }
        return answer;
    }

    JsonObject kill() throws OperatorException {
        JobKey job = keyOf(site.knownJob(name.id()));
        int count = LocalReplies.awaitEnd(
                send(job, name.isWholeJob(), new JobAction.Signal(fields.numberOrZero("signal"))));
        JsonObject answer = LocalReplies.ok("processes", new JsonPrimitive(count));
        answer.addProperty("job", job.id());
        return answer;
    }

    JsonObject cancel() throws OperatorException {
        JobKey job = keyOf(site.knownJob(name.id()));
        return LocalReplies.ok(
                "to", new JsonPrimitive(LocalReplies.awaitEnd(send(job, name.isWholeJob(), new JobAction.Cancel()))));
    }
}
