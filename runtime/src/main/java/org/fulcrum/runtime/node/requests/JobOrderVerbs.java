package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.part.PartOrders;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.node.jobs.JobRow;

/** Handles the requests that explain, move, store, resume or signal one job. */
record JobOrderVerbs(JobAccess site, JobArgument name, RequestFields fields, MoveReply reply) {

    private PartOrders orders(FoundJob job) {
        return new CommandOrders(site, job, fields);
    }

    JsonObject explain() throws OperatorException {
        FoundJob job = name.find();
        return LocalReplies.ok(
                "verdict",
                SnapshotJson.verdict(
                        LocalReplies.awaitEnd(job.explain(orders(job), Destination.parse(fields.textOrEmpty("to"))))));
    }

    JsonObject migrate() throws OperatorException, IOException {
        JobRow job = site.knownJob(name.id());
        FoundJob.requireLiving(job);
        if (job.parts().size() > 1 && name.isWholeJob()) {
            throw new OperatorException(
                    "has-parts",
                    "job " + job.id() + " has " + job.parts().size() + " parts, which move one by one; name one, as in "
                            + job.id() + "/" + job.parts().getLast().name());
        }
        return await(
                job,
                site.order(
                        job.home(),
                        new JobRequest.Migrate(
                                CommandOrders.move(job.id(), job.pid(), fields.text("to"), fields),
                                MoveReply.pauseMillis(fields))));
    }

    /**
     * Stores all parts, also if the request names only one. A stored job is a success, so a script can repeat the
     * order.
     */
    JsonObject hibernate() throws OperatorException, IOException {
        FoundJob job = FoundJob.withParts(site.knownJob(Job.wholeId(name.id())), site);
        Optional<CompletableFuture<MoveResult>> result = job.hibernate(orders(job), fields.flag("nohup"));
        if (result.isPresent()) {
            return await(job.first(), result.get());
        }
        JsonObject answer = LocalReplies.ok("job", new JsonPrimitive(job.first().id()));
        answer.addProperty("accepted", true);
        return answer;
    }

    JsonObject checkpoint() throws OperatorException, IOException {
        JobRow job = site.knownJob(name.id());
        FoundJob.requireLiving(job);
        return await(job, site.order(job.home(), new JobRequest.Checkpoint(job.id(), job.pid())));
    }

    JsonObject resume() throws OperatorException, IOException {
        FoundJob job = name.find();
        return await(job.first(), job.resume(orders(job), Destination.parse(fields.text("to")), fields.flag("force")));
    }

    private JsonObject await(JobRow job, CompletableFuture<MoveResult> result) throws OperatorException, IOException {
        JsonObject answer = reply.await(move -> move.job().equals(Optional.of(job.id())), result);
        answer.addProperty("job", name.label(job));
        return answer;
    }

    JsonObject kill() throws OperatorException {
        FoundJob job = name.find();
        int count = LocalReplies.awaitEnd(job.signal(orders(job), fields.numberOrZero("signal")));
        JsonObject answer = LocalReplies.ok("processes", new JsonPrimitive(count));
        answer.addProperty("job", job.first().id());
        return answer;
    }
}
