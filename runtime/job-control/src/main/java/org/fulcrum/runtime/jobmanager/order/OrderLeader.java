package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;

/** Turns an order into the requests for the parts of its job. A job without parts is its only part. Thread-safe. */
public record OrderLeader(JobAccess site, PartTransfers.Sender severalParts) {
    /** Carries an order out, and waits for its result. */
    public <R> R carryOut(JobOrder<R> order) throws OperatorException {
        JobKey key = order.job();
        boolean all = order.isForAllParts();
        return order.cast(
                switch (order.action()) {
                    case JobAction.Resubmit a -> site.ask(site.storingNode(), PartStep.ofStored(key.id(), a));
                    case JobAction.Migrate _, JobAction.Checkpoint _, JobAction.Update _ ->
                        site.ask(key.home(), order.forPart(key));
                    case JobAction.Explain a -> explain(new JobOrder<>(key, all, a));
                    case JobAction.Hibernate a -> hibernate(new JobOrder<>(key, all, a), FoundJob.of(key, all, site));
                    case JobAction.Resume a -> resume(new JobOrder<>(key, all, a), FoundJob.of(key, all, site));
                    case JobAction.Signal a -> new PartSignals(site, new JobOrder<>(key, all, a)).send();
                    case JobAction.Cancel a -> new PartCancellation(site, new JobOrder<>(key, all, a)).send();
                });
    }

    /** Returns one verdict for simultaneous moves of all parts. Each finding names its part. */
    private Verdict explain(JobOrder<Verdict> order) throws OperatorException {
        FoundJob job = FoundJob.of(order.job(), order.isForAllParts(), site);
        for (JobRow part : job.rows()) {
            FoundJob.requireLiving(part);
        }
        job.requireAllParts("");
        return Answers.await(job.rows().stream()
                .map(part -> Answers.onNewThread(() -> {
                    Verdict verdict = site.ask(part.home(), order.forPart(part.key()));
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

    private MoveResult hibernate(JobOrder<MoveResult> order, FoundJob job) throws OperatorException {
        List<JobKey> parts = job.partsToStore().stream().map(JobRow::key).toList();
        if (parts.isEmpty()) {
            throw new OperatorException(JobRow.STORED, "job " + job.first().knownId() + " is stored already");
        }
        return transfer(order, job, parts);
    }

    /** A stored part has no home, so any storing node takes its request. */
    private MoveResult resume(JobOrder<MoveResult> order, FoundJob job) throws OperatorException {
        List<JobRow> parts = job.partsToResume();
        String node = site.storingNode();
        return transfer(
                order,
                job,
                parts.stream().map(part -> new JobKey(part.id(), node, 0)).toList());
    }

    private MoveResult transfer(JobOrder<MoveResult> order, FoundJob job, List<JobKey> parts) throws OperatorException {
        PartTransfer transfer = new PartTransfer(
                order, site.caller(), job.rows().stream().map(JobRow::id).toList(), parts);
        if (job.orderedRows().size() == 1) {
            return transfer.send(site::send);
        }
        site.caller().requireControlOf("job " + job.first().id(), job.first().uid());
        return severalParts.send(transfer);
    }
}
