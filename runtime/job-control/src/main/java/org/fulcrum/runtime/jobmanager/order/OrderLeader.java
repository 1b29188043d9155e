package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;

/** Turns an order into the requests for the parts of its job. A job without parts is its only part. Thread-safe. */
public record OrderLeader(JobAccess site, PartTransfers.Sender severalParts) {
    /** Carries an order out, and waits for its result. */
    public <R> R carryOut(JobOrder<R> order) throws OperatorException {
        return order.resultType()
                .cast(
                        switch (order) {
                            case JobOrder.Explain o -> explain(o);
                            case JobOrder.Migrate _, JobOrder.Checkpoint _ ->
                                Answers.await(site.order(order.job().home(), JobRequest.forPart(order, order.job())));
                            case JobOrder.Hibernate o -> hibernate(o, FoundJob.of(o.job(), o.isForAllParts(), site));
                            case JobOrder.Resume o -> resume(o, FoundJob.of(o.job(), o.isForAllParts(), site));
                            case JobOrder.Signal o -> new PartSignals(site, o).send();
                            case JobOrder.Cancel o -> new PartCancellation(site, o).send();
                        });
    }

    /** Returns one verdict for simultaneous moves of all parts. Each finding names its part. */
    private Verdict explain(JobOrder.Explain order) throws OperatorException {
        FoundJob job = FoundJob.of(order.job(), order.isForAllParts(), site);
        for (JobRow part : job.rows()) {
            FoundJob.requireLiving(part);
        }
        job.requireAllParts("");
        return Answers.await(job.rows().stream()
                .map(part -> Answers.onNewThread(() -> {
                    Verdict verdict = JobJson.GSON.fromJson(
                            site.ask(part.home(), JobRequest.forPart(order, part.key())), Verdict.class);
                    return job.rows().size() == 1 ? verdict : withName(verdict, FoundJob.nameOf(part));
                }))
                .reduce((a, b) -> a.thenCombine(b, OrderLeader::sum))
                .orElseThrow());
    }

    private static Verdict withName(Verdict verdict, String part) {
        return new Verdict(
                verdict.possible(),
                verdict.reasons().stream()
                        .map(reason -> reason.withText("part " + part + ": " + reason.text()))
                        .toList(),
                verdict.estimatedBytes(),
                verdict.estimatedPauseMillis(),
                verdict.estimatedTotalMillis());
    }

    private static Verdict sum(Verdict a, Verdict b) {
        return Verdict.of(
                        Stream.concat(a.reasons().stream(), b.reasons().stream())
                                .toList(),
                        a.estimatedBytes() + b.estimatedBytes(),
                        Math.max(a.estimatedPauseMillis(), b.estimatedPauseMillis()))
                .withTotalMillis(Math.max(a.estimatedTotalMillis(), b.estimatedTotalMillis()));
    }

    private MoveResult hibernate(JobOrder.Hibernate order, FoundJob job) throws OperatorException {
        List<JobKey> parts = job.partsToStore().stream().map(JobRow::key).toList();
        if (parts.isEmpty()) {
            throw new OperatorException(JobRow.STORED, "job " + job.first().knownId() + " is stored already");
        }
        return transfer(order, job, parts);
    }

    /** A stored part has no home, so any storing node takes its request. */
    private MoveResult resume(JobOrder.Resume order, FoundJob job) throws OperatorException {
        List<JobRow> parts = job.partsToResume();
        String node = site.storingNode();
        return transfer(
                order,
                job,
                parts.stream().map(part -> new JobKey(part.id(), node, 0)).toList());
    }

    private MoveResult transfer(JobOrder.Transfer order, FoundJob job, List<JobKey> parts) throws OperatorException {
        PartTransfer transfer = new PartTransfer(
                order, site.caller(), job.rows().stream().map(JobRow::id).toList(), parts);
        if (job.orderedRows().size() == 1) {
            return transfer.send(site::order);
        }
        site.caller().requireControlOf("job " + job.first().id(), job.first().uid());
        return severalParts.send(transfer);
    }
}
