package org.fulcrum.runtime.node.requests;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.wire.FlatJobOrder;

/**
 * Answers a console of release 0.4, which has one call per method of {@link Operator}. The fields are those of the
 * verbs with the same names. Never change these calls, and add none.
 */
final class Release04Calls {
    private Release04Calls() {}

    static CompletableFuture<?> answer(String call, Operator operator, RequestFields fields, String self)
            throws OperatorException {
        return switch (call) {
            case "explain" -> operator.explain(fields.process("process", self), Destination.parse(fields.text("to")));
            case "migrate" ->
                operator.move(
                        fields.process("process", self),
                        Destination.parse(fields.text("to")),
                        LocalVerbs.moveOrder(fields));
            case "cancel" -> operator.cancel(fields.process("process", self));
            case "terms" -> operator.changeTerms(fields.process("process", self), LocalVerbs.termsChange(fields));
            case "standing" ->
                operator.orderNode(
                        fields.text("node"),
                        NodeVerbs.order(fields.text("order")),
                        fields.optionalText("reason").orElse(""));
            case "drain-plan" -> operator.drainPlan(fields.text("node"));
            case "policy" -> operator.changePolicy(fields.textMap("changes"));
            case "site" -> operator.orderSite(fields.text("site"), NodeVerbs.siteOrder(fields.text("order")));
            case "dismiss" -> operator.dismissLoss(fields.text("node"));
            case "access" -> operator.access();
            case "partners" -> operator.partners();
            case "jobs" -> operator.jobs().ofNode(fields.text("node"));
            case "job-order" ->
                operator.jobs()
                        .send(FlatJobOrder.decode(fields.optionalText("order").orElse("")));
            case "slurm" ->
                operator.jobs()
                        .slurm(fields.text("node"), fields.optionalText("of").orElse(""));
            case "reboot-status" -> operator.reboots().latest();
            case "reboot-problems" -> operator.reboots().problems(NodeVerbs.rebootOrder(fields));
            case "reboot" -> operator.reboots().order(NodeVerbs.rebootOrder(fields));
            case "reboot-cancel" -> operator.reboots().cancel();
            case "job-cancel-resume" -> operator.jobs().cancelResume(fields.text("node"), fields.text("job"));
            case "job-drain-plan" ->
                operator.jobs().planDrain(fields.text("node"), fields.flag("hibernate"), fields.texts("rebootOrder"));
            case "job-drain" ->
                operator.jobs()
                        .drain(
                                fields.text("node"),
                                fields.optionalText("reason").orElse(""),
                                fields.numberOrZero("deadlineSeconds"),
                                fields.flag("hibernate"));
            case "job-drain-state" -> operator.jobs().drainState(fields.text("node"));
            case "job-survey" -> operator.survey(fields.text("node"));
            case "job-free" -> operator.jobs().free(fields.text("node"), fields.text("job"));
            case "node-samples" -> operator.archive().nodeSamples(fields.text("node"));
            case "cluster-samples" -> operator.archive().clusterSamples();
            case "snapshot-at" -> operator.archive().pastAt(fields.time("time")).thenApply(PastCluster::snapshot);
            case "jobs-at" -> operator.archive().pastAt(fields.time("time")).thenApply(PastCluster::jobs);
            default -> throw new OperatorException("unknown-verb", "no such call: " + call);
        };
    }
}
