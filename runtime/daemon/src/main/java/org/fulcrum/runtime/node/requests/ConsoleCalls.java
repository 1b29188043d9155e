package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.readiness.SurveyOperator;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.member.socket.ApiJson;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.wire.JobOrderCodec;

/**
 * Handles the request {@code console}, with which a console at the local socket calls the methods of {@link Operator}.
 * The fields are those of the verbs with the same names. The answer is the complete value, as {@link ApiJson} writes
 * it.
 */
final class ConsoleCalls {
    private ConsoleCalls() {}

    static JsonObject answer(SurveyOperator operator, RequestFields fields, String self) throws OperatorException {
        String call = fields.text("call");
        CompletableFuture<?> pending = switch (call) {
            case "snapshot" -> CompletableFuture.completedFuture(operator.snapshot());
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
                        .send(JobOrderCodec.decode(fields.optionalText("order").orElse("")));
            case "slurm" ->
                operator.jobs()
                        .slurm(fields.text("node"), fields.optionalText("of").orElse(""));
            case "reboot-status" -> operator.reboots().latest();
            case "reboot-problems" -> operator.reboots().problems(rebootOrder(fields));
            case "reboot" -> operator.reboots().order(rebootOrder(fields));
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
            case "events" -> operator.archive().events(fields.time("since"));
            case "node-samples" -> operator.archive().nodeSamples(fields.text("node"));
            case "cluster-samples" -> operator.archive().clusterSamples();
            case "snapshot-at" -> operator.archive().snapshotAt(fields.time("time"));
            case "jobs-at" -> operator.archive().jobsAt(fields.time("time"));
            default -> throw new OperatorException("unknown-verb", "no such call: " + call);
        };
        // Each step of a move has its own timeout, so the wait needs none.
        return LocalReplies.ok("value", ApiJson.write(LocalReplies.awaitEnd(pending)));
    }


    private static RebootOrder rebootOrder(RequestFields fields) throws OperatorException {
        return NodeReboots.orderIn(fields.optionalText("order").orElse(""));
    }
}
