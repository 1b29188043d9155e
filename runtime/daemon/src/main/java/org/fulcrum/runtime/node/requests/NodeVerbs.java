package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.input.node.NodeIndex;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.reboot.NodeReboots;
import org.fulcrum.runtime.security.Caller;

/**
 * Handles the requests about nodes at the local socket: {@code node-names}, {@code standing}, {@code drain-plan},
 * {@code policy}, {@code site}, {@code best-nodes} and {@code reboot}.
 */
final class NodeVerbs {
    private NodeVerbs() {}

    /** Returns the address of each member. Unlike a snapshot, this answer waits for no other node. */
    static JsonObject addresses(ClusterOperator.MemberParts member) {
        JsonObject answer = LocalReplies.ok("addresses", JobJson.GSON.toJsonTree(addressByName(member)));
        answer.add("siteNodes", JobJson.GSON.toJsonTree(siteNodes(member)));
        return answer;
    }

    /** Returns the index for names that the C programs have passed on as typed. */
    static NodeIndex index(ClusterOperator.MemberParts member) {
        NodeIndex index = new NodeIndex();
        addressByName(member).forEach(index::add);
        siteNodes(member).forEach(index::addToSite);
        return index;
    }

    private static Map<String, String> addressByName(ClusterOperator.MemberParts member) {
        return member.clusterState().rows().stream()
                .collect(Collectors.toMap(
                        MemberTable.Row::name,
                        row -> row.report().observer() ? "" : row.report().address()));
    }

    private static List<String> siteNodes(ClusterOperator.MemberParts member) {
        String site = member.membership().partnerSites().site();
        return member.clusterState().rows().stream()
                .filter(row -> !row.report().observer() && row.report().site().equals(site))
                .map(MemberTable.Row::name)
                .toList();
    }

    static JsonObject standing(Operator operator, RequestFields fields) throws OperatorException {

        return LocalReplies.ok(
                "standing",
                SnapshotJson.availability(LocalReplies.await(operator.orderNode(
                        fields.text("node"),
                        order(fields.text("order")),
                        fields.optionalText("reason").orElse("")))));
    }

    static JsonObject plan(Operator operator, RequestFields fields) throws OperatorException {
        return LocalReplies.ok("plan", SnapshotJson.plan(LocalReplies.await(operator.drainPlan(fields.text("node")))));
    }

    /** Returns the policy. If the request contains changes, the policy is changed first. */
    static JsonObject policy(Operator operator, RequestFields fields) throws OperatorException {
        Map<String, String> changes = fields.textMap("changes");
        if (changes.isEmpty()) {
            return LocalReplies.ok(
                    "policy", SnapshotJson.policy(operator.snapshot().policy()));
        }

        return LocalReplies.ok("policy", SnapshotJson.policy(LocalReplies.await(operator.changePolicy(changes))));
    }

    /** Detaches another site, or attaches the other site again. */
    static JsonObject site(Operator operator, RequestFields fields) throws OperatorException {

        return LocalReplies.ok(
                "policy",
                SnapshotJson.policy(
                        LocalReplies.await(operator.orderSite(fields.text("site"), siteOrder(fields.text("order"))))));
    }

    /**
     * Returns the best nodes for the processes of a job, as a text such as {@code n1:4 n2:2}. A C component parses this
     * text, so the format is simple.
     */
    static JsonObject bestNodes(ClusterOperator.MemberParts member, RequestFields fields, int callerPid)
            throws OperatorException {
        ClusterOperator.NodeParts node = member.nodeParts()
                .orElseThrow(() ->
                        new OperatorException("no-node", "this member is an observer; ask a node that runs processes"));
        int processes = fields.optionalText("processes")
                        .filter(text -> !text.equals("0"))
                        .isPresent()
                ? fields.number("processes")
                : 0;
        return LocalReplies.ok(
                "hosts",
                new JsonPrimitive(
                        node.jobHosts().select(processes, node.slurm().allowedNodes(callerPid)).entrySet().stream()
                                .map(host -> host.getKey() + ":" + host.getValue())
                                .collect(Collectors.joining(" "))));
    }

    /** Passes a request about a rolling reboot to the runtime of this node, which checks and audits it. */
    static JsonObject reboot(ClusterOperator.MemberParts member, RequestFields fields, Caller caller)
            throws OperatorException {
        RebootRequest<?> request = switch (fields.text("step")) {
            case "order" -> new RebootRequest.StartReboot(rebootOrder(fields));
            case "preview" -> new RebootRequest.PreviewReboot(rebootOrder(fields));
            case "status" -> new RebootRequest.ShowReboot(true);
            case "cancel" -> new RebootRequest.CancelReboot(true);
            case "release" -> new RebootRequest.ReleaseRooms(fields.textOrEmpty("order"));
            default ->
                throw new OperatorException(
                        "bad-request", "\"step\" must be order, preview, status, cancel or release");
        };
        if (member.nodeParts().isEmpty()) {
            throw new OperatorException("no-node", "this member is an observer; ask a node that runs processes");
        }
        return LocalReplies.withResult(
                "reboot", LocalReplies.awaitEnd(member.requests().send(member.self(), request, caller)));
    }

    static RebootOrder rebootOrder(RequestFields fields) throws OperatorException {
        return NodeReboots.orderIn(fields.optionalText("order").orElse(""));
    }

    static SiteOrder siteOrder(String word) throws OperatorException {
        try {
            return SiteOrder.valueOf(word.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw new OperatorException("bad-request", "\"order\" must be detach or attach");
        }
    }

    static NodeAvailability.Order order(String word) throws OperatorException {
        try {
            return NodeAvailability.Order.valueOf(word.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException unknown) {
            throw new OperatorException("bad-request", "\"order\" must be cordon, drain or open");
        }
    }
}
