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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Sends the requests of a rolling reboot to the nodes of the site. Thread-safe. */
record RebootRequests(Membership membership) {

    private static final long TIMEOUT_SECONDS = 25;
    private static final int MAX_AT_ONCE = 64;
    private static final int MAX_COPIES = 16;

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

    /** Returns the present nodes whose release can take over a reboot. */
    Set<String> possibleLeaders() {
        return nodes().stream()
                .filter(name -> membership
                        .controlPlane()
                        .releaseOf(name)
                        .filter(NodeRelease::isSupported)
                        .isPresent())
                .collect(Collectors.toSet());
    }

    Map<String, Probe> probe(Map<String, Probe.Question> questions) {
        Map<String, Probe> probes = new HashMap<>();
        questions.keySet().stream()
                .collect(Collectors.groupingBy(name -> Objects.requireNonNull(questions.get(name))))
                .forEach((question, names) -> sendToEach(names, JobRequest.Reboot.Step.PROBE, question.name())
                        .forEach((name, json) -> probes.put(name, PackedJson.GSON.fromJson(json, Probe.class))));
        return probes;
    }

    /** Returns the plan that a node has, if the node answers. The node asks no other node. */
    Optional<RebootPlan> planOf(String node) {
        return plansOf(List.of(node)).stream().findFirst();
    }

    private List<RebootPlan> plansOf(Collection<String> names) {
        return sendToEach(names, JobRequest.Reboot.Step.STATUS, membership.name()).values().stream()
                .flatMap(json ->
                        Optional.ofNullable(PackedJson.GSON
                                        .fromJson(json, NodeReboots.Status.class)
                                        .plan())
                                .stream())
                .toList();
    }

    /** Returns the copies of the nodes that are likely to have the latest one: standbys, and then closed nodes. */
    List<RebootPlan> copiesOf(RebootPlan plan) {
        return plansOf(membership.otherNodesOfSite().stream()
                .filter(row -> !row.name().equals(plan.leader()))
                .sorted(Comparator.comparing((MemberTable.Row<NodeReport> row) ->
                                !plan.standbys().contains(row.name()))
                        .thenComparing(row -> row.report().availability().isOpen()))
                .limit(MAX_COPIES)
                .map(MemberTable.Row::name)
                .toList());
    }

    /** Gives other nodes the plan. Returns the answers of those that know why it must stop. */
    Map<String, String> copy(RebootPlan plan, Collection<String> names) {
        List<String> others =
                names.stream().filter(name -> !name.equals(membership.name())).toList();
        Map<String, String> stops = new HashMap<>();
        if (!others.isEmpty()) {
            sendToEach(others, JobRequest.Reboot.Step.COPY, PackedJson.pack(plan.summary()))
                    .forEach((name, json) -> stops.put(name, PackedJson.GSON.fromJson(json, String.class)));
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
        Caller caller = new Caller(plan.by(), Role.ADMIN, membership.name(), 0);
        RebootPlan.Node node = order.node();
        int keepSeconds = node.before() == NodeAvailability.State.OPEN
                ? (int) downtimeFor(timeout).toSeconds()
                : 0;
        CompletableFuture<?> answer = switch (order.kind()) {
            case DRAIN, CLOSE ->
                requests()
                        .drainJobs(
                                node.name(),
                                new JobRequest.Drain(
                                        order.kind() == RebootSteps.Kind.CLOSE
                                                ? JobRequest.DrainOptions.CLOSE
                                                : new JobRequest.DrainOptions(
                                                        0,
                                                        false,
                                                        plan.hibernates(),
                                                        false,
                                                        plan.hibernates() ? keepSeconds : 0,
                                                        false),
                                        plan.reason()),
                                caller);
            case RESERVE -> send(node.name(), JobRequest.Reboot.Step.RESERVE, "", caller);
            case RELEASE -> send(membership.name(), JobRequest.Reboot.Step.RELEASE, node.name(), caller);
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
