package org.fulcrum.runtime.reboot;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Sends the requests of a rolling reboot to the nodes of the site. Thread-safe. */
record RebootRequests(RebootSite site) {

    private static final int MAX_AT_ONCE = 64;
    private static final int MAX_COPIES = 16;

    /** Returns this node and the other nodes of the site that are present. */
    Set<String> nodes() {
        return Stream.concat(Stream.of(site.self()), site.otherNodes().keySet().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the answers of those nodes that give one. */
    private <R> Map<String, R> sendToEach(Collection<String> names, RebootRequest<R> request) {
        Set<String> present = nodes();
        Map<String, R> answers = new ConcurrentHashMap<>();
        names.stream()
                .filter(present::contains)
                .gather(Gatherers.windowFixed(MAX_AT_ONCE))
                .forEach(batch -> CompletableFuture.allOf(batch.stream()
                                .map(node -> site.send(node, request, Caller.runtimeOf(site.self()))
                                        .thenAccept(answer -> answers.put(node, answer))
                                        .exceptionally(_ -> null))
                                .toArray(CompletableFuture<?>[]::new))
                        .join());
        return answers;
    }

    /** Returns the present nodes whose release can take over a reboot. */
    Set<String> possibleLeaders() {
        return nodes().stream().filter(site::canLead).collect(Collectors.toSet());
    }

    Map<String, Probe> probe(Map<String, RebootRequest.Question> questions) {
        Map<String, Probe> probes = new HashMap<>();
        questions.keySet().stream()
                .collect(Collectors.groupingBy(name -> Objects.requireNonNull(questions.get(name))))
                .forEach((question, names) -> sendToEach(names, new RebootRequest.ProbeNode(question))
                        .forEach((name, json) -> probes.put(name, PackedJson.GSON.fromJson(json.text(), Probe.class))));
        return probes;
    }

    /** Returns the plan that a node has, if the node answers. The node asks no other node. */
    Optional<RebootPlan> planOf(String node) {
        return plansOf(List.of(node)).stream().findFirst();
    }

    private List<RebootPlan> plansOf(Collection<String> names) {
        return sendToEach(names, new RebootRequest.ShowReboot(false)).values().stream()
                .flatMap(json ->
                        Optional.ofNullable(PackedJson.GSON
                                        .fromJson(json.text(), NodeReboots.Status.class)
                                        .plan())
                                .stream())
                .toList();
    }

    /** Returns the copies of the nodes that are likely to have the latest one: standbys, and then closed nodes. */
    List<RebootPlan> copiesOf(RebootPlan plan) {
        return plansOf(site.otherNodes().entrySet().stream()
                .filter(node -> !node.getKey().equals(plan.leader()))
                .sorted(Comparator.comparing((Map.Entry<String, Boolean> node) ->
                                !plan.standbys().contains(node.getKey()))
                        .thenComparing(Map.Entry::getValue))
                .limit(MAX_COPIES)
                .map(Map.Entry::getKey)
                .toList());
    }

    /** Gives other nodes the plan. Returns the answers of those that know why it must stop. */
    Map<String, String> copy(RebootPlan plan, Collection<String> names) {
        List<String> others =
                names.stream().filter(name -> !name.equals(site.self())).toList();
        Map<String, String> stops = new HashMap<>();
        if (!others.isEmpty()) {
            stops.putAll(sendToEach(others, new RebootRequest.CopyPlan(PackedJson.pack(plan.summary()))));
        }
        stops.values().removeIf(String::isEmpty);
        return stops;
    }

    /** Returns the max time for which a node is out of service: for its reboot, and for its check. */
    static Duration downtimeFor(Duration timeout) {
        return timeout.multipliedBy(2);
    }

    /**
     * Sends an order in the name of the administrator. {@code timeout} applies to the reboot, and again to the check.
     */
    CompletableFuture<?> order(RebootPlan plan, RebootSteps.Order order, Duration timeout) {
        Caller caller = new Caller(plan.by(), Role.ADMIN, site.self(), 0);
        RebootPlan.Node node = order.node();
        int keepSeconds = node.before() == NodeAvailability.State.OPEN
                ? (int) downtimeFor(timeout).toSeconds()
                : 0;
        DrainOptions drain = DrainOptions.hibernating(plan.hibernates());
        NodeRequest<?> request = switch (order.kind()) {
            case CLOSE -> new JobRequest.Drain(DrainOptions.CLOSE, plan.reason());
            case DRAIN ->
                new JobRequest.Drain(drain.withKeepSeconds(plan.hibernates() ? keepSeconds : 0), plan.reason());
            case RESERVE -> new RebootRequest.ReserveNode();
            case RELEASE -> new RebootRequest.ReleaseRooms(node.name());
            case RESTART -> new RebootRequest.RestartNode(node.boot());
            case CHECK -> new RebootRequest.CheckNode();
            case RESTORE ->
                switch (node.before()) {
                    case OPEN -> new NodeRequest.ChangeAvailability(NodeAvailability.Order.OPEN, "");
                    case CORDONED ->
                        new NodeRequest.ChangeAvailability(NodeAvailability.Order.CORDON, node.reasonBefore());
                    case DRAINING, DRAINED -> new JobRequest.Drain(drain, node.reasonBefore());
                };
        };
        return site.send(order.kind() == RebootSteps.Kind.RELEASE ? site.self() : node.name(), request, caller);
    }
}
