package org.fulcrum.runtime.reboot;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Sends the requests of a rolling reboot to the nodes of the site. Thread-safe. */
record RebootRequests(Membership membership) {

    private static final long TIMEOUT_SECONDS = 25;
    private static final int MAX_AT_ONCE = 64;

    private NodeRequests requests() {
        return membership.controlPlane().requests();
    }

    /** Returns this node and the other nodes of the site that are present. */
    Set<String> nodes() {
        return Stream.concat(
                        Stream.of(membership.name()),
                        membership.otherNodesOfSite().stream().map(MemberTable.Row::name))
                .collect(Collectors.toSet());
    }

    CompletableFuture<String> send(String node, JobRequest.Reboot.Step step, String json, Caller caller) {
        return requests()
                .askAboutJobs(node, new JobRequest.Reboot(step, json), caller)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns the answers of those nodes that give one. */
    private Map<String, String> sendToEach(Collection<String> names, JobRequest.Reboot.Step step, String json) {
        Set<String> present = nodes();
        Map<String, String> answers = new ConcurrentHashMap<>();
        names.stream()
                .filter(present::contains)
                .gather(Gatherers.windowFixed(MAX_AT_ONCE))
                .forEach(batch -> CompletableFuture.allOf(batch.stream()
                                .map(node -> send(node, step, json, Caller.runtimeOf(membership.name()))
                                        .thenAccept(answer -> answers.put(node, answer))
                                        .exceptionally(_ -> null))
                                .toArray(CompletableFuture<?>[]::new))
                        .join());
        return answers;
    }

    /** {@code forecast} is empty, {@link Probe#FOR_MOVING} or {@link Probe#FOR_STORING}. */
    Map<String, Probe> probe(Collection<String> names, String forecast) {
        return sendToEach(names, JobRequest.Reboot.Step.PROBE, forecast).entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, answer -> PackedJson.GSON.fromJson(answer.getValue(), Probe.class)));
    }

    /** Gives other nodes the plan. Returns why it must stop, if one of them knows a cause. */
    String copy(RebootPlan plan, Collection<String> names) {
        return sendToEach(
                        names.stream()
                                .filter(name -> !name.equals(membership.name()))
                                .toList(),
                        JobRequest.Reboot.Step.COPY,
                        PackedJson.pack(plan.summary()))
                .values()
                .stream()
                .map(answer -> PackedJson.GSON.fromJson(answer, String.class))
                .filter(stop -> !stop.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Sends an order in the name of the administrator. */
    CompletableFuture<?> order(RebootPlan plan, RebootSteps.Order order) {
        Caller caller = new Caller(plan.by(), Role.ADMIN, membership.name(), 0);
        RebootPlan.Node node = order.node();
        CompletableFuture<?> answer = switch (order.kind()) {
            case DRAIN, DRAIN_WITHOUT_STORING ->
                requests()
                        .drainJobs(
                                node.name(),
                                new JobRequest.Drain(
                                        new JobRequest.DrainOptions(
                                                0, false, plan.hibernates() && order.kind() == RebootSteps.Kind.DRAIN),
                                        plan.reason()),
                                caller);
            case RESTART -> send(node.name(), JobRequest.Reboot.Step.RESTART, node.boot(), caller);
            case CHECK -> send(node.name(), JobRequest.Reboot.Step.CHECK, "", caller);
            case RESTORE ->
                switch (node.before()) {
                    case OPEN -> requests().changeAvailability(node.name(), NodeAvailability.Order.OPEN, "", caller);
                    case CORDONED ->
                        requests()
                                .changeAvailability(
                                        node.name(), NodeAvailability.Order.CORDON, node.reasonBefore(), caller);
                    case DRAINING, DRAINED ->
                        requests()
                                .drainJobs(
                                        node.name(),
                                        new JobRequest.Drain(
                                                new JobRequest.DrainOptions(0, false, plan.hibernates()),
                                                node.reasonBefore()),
                                        caller);
                };
        };
        return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
