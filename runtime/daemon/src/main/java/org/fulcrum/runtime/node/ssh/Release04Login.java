package org.fulcrum.runtime.node.ssh;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.Query;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.wire.FlatJobOrder;

/**
 * Sends requests to a login node of release 0.4, which has one call per kind. Never change these calls, and add none.
 */
public record Release04Login(Calls calls) {
    /** Sends a call, and waits for its value. */
    public interface Calls {
        /** Returns the value of the answer. */
        JsonElement ask(String call, Map<String, ?> fields) throws OperatorException;
    }

    /** Returns the result of a request. The node is empty for a request to the site. */
    public JsonElement resultOf(String node, Request<?> request) throws OperatorException {
        return switch (request) {
            case ProcessRequest.ExplainProcess r
            when r.to().isPresent() ->
                calls.ask(
                        "explain",
                        Map.of("process", key(node, r.pid()), "to", r.to().get().word()));
            case ProcessRequest.MigrateProcess r ->
                calls.ask(
                        "migrate",
                        Map.of(
                                "process",
                                key(node, r.pid()),
                                "to",
                                r.to().word(),
                                "allowCpuMismatch",
                                r.order().allowsCpuMismatch()));
            case ProcessRequest.CancelMove r -> calls.ask("cancel", Map.of("process", key(node, r.pid())));
            case ProcessRequest.ChangeTerms r -> calls.ask("terms", terms(key(node, r.pid()), r.change()));
            case NodeRequest.ChangeAvailability r ->
                calls.ask("standing", Map.of("node", node, "order", r.order(), "reason", r.reason()));
            case NodeRequest.PlanDrain _ -> calls.ask("drain-plan", Map.of("node", node));
            case NodeRequest.DismissLoss r -> calls.ask("dismiss", Map.of("node", r.node()));
            case NodeRequest.ShowAccess _ -> calls.ask("access", Map.of());
            case PolicyRequest.ChangePolicy r -> calls.ask("policy", Map.of("changes", r.changes()));
            case PolicyRequest.OrderSite r -> calls.ask("site", Map.of("site", r.site(), "order", r.order()));
            case JobOrder<?> r ->
                calls.ask(
                        "job-order",
                        Map.of(
                                "order",
                                FlatJobOrder.of(r)
                                        .orElseThrow(Release04Login::tooOld)
                                        .encode()));
            case PartStep<?> r
            when r.isStored() && r.action() instanceof JobAction.Cancel ->
                calls.ask("job-cancel-resume", Map.of("node", node, "job", r.job()));
            case JobRequest.Overview _ -> calls.ask("jobs", Map.of("node", node));
            case JobRequest.Readiness _ -> calls.ask("job-survey", Map.of("node", node));
            case JobRequest.SurveySlurm r -> calls.ask("slurm", Map.of("node", node, "of", r.node()));
            case JobRequest.Free r -> calls.ask("job-free", Map.of("node", node, "job", r.subject()));
            case JobRequest.Drain(DrainOptions options, String reason) ->
                calls.ask(
                        "job-drain",
                        Map.of(
                                "node",
                                node,
                                "reason",
                                reason,
                                "deadlineSeconds",
                                options.deadlineSeconds(),
                                "hibernate",
                                options.hibernates()));
            case Query.PlanSwitchOff(JobRequest.PlanJobDrain r) ->
                calls.ask(
                        "job-drain-plan",
                        Map.of("node", node, "hibernate", r.options().hibernates(), "rebootOrder", r.rebootOrder()));
            case Query.ShowSwitchOff _ -> calls.ask("job-drain-state", Map.of("node", node));
            case RebootRequest.PreviewReboot r -> calls.ask("reboot-problems", fields(r.order()));
            case Query.ProgressAfter(RebootRequest.StartReboot r) -> calls.ask("reboot", fields(r.order()));
            case Query.ProgressAfter(RebootRequest.ShowReboot _) -> calls.ask("reboot-status", Map.of());
            case Query.ProgressAfter(RebootRequest.CancelReboot _) -> calls.ask("reboot-cancel", Map.of());
            case Query.AllPartners _ -> calls.ask("partners", Map.of());
            case Query.Events q -> calls.ask("events", Map.of("since", q.since()));
            case Query.NodeSamples q -> calls.ask("node-samples", Map.of("node", q.node()));
            case Query.ClusterSamples _ -> calls.ask("cluster-samples", Map.of());
            case Query.PastAt q -> {
                JsonObject past = new JsonObject();
                past.add("snapshot", calls.ask("snapshot-at", Map.of("time", q.time())));
                past.add("jobs", calls.ask("jobs-at", Map.of("time", q.time())));
                yield past;
            }
            default -> throw tooOld();
        };
    }

    private static OperatorException tooOld() {
        return new OperatorException(
                "other-release", "the release of the login node is too old for this request; upgrade it");
    }

    private static String key(String home, int pid) {
        return new ProcessKey(home, pid).toString();
    }

    private static Map<String, Object> terms(String process, ProcessTerms.Change change) {
        Map<String, Object> fields = new HashMap<>(Map.of("process", process));
        change.kind().ifPresent(kind -> fields.put("class", kind.word()));
        change.automatic().ifPresent(on -> fields.put("auto", on));
        change.otherSites().ifPresent(on -> fields.put("others", on));
        return fields;
    }

    private static Map<String, Object> fields(RebootOrder order) {
        return Map.of("order", ApiJson.writeText(order));
    }
}
