package org.fulcrum.runtime.reboot;

import com.google.gson.Gson;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.reboot.NodeReboots.Status;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.work.NodeClock;

/** This node's copy of the latest rolling reboot, and the requests that begin, spread and end it. Thread-safe. */
final class SharedPlan {
    private static final int MAX_PROBLEMS = 10;

    private static final Gson JSON =
            PackedJson.GSON.newBuilder().serializeNulls().create();

    private final String self;
    private final NodeClock clock;
    private final PlanStore store;
    private final RebootRequests requests;
    private final Supplier<Duration> timeout;
    private final Runnable onNewPlan;
    private final Runnable onEnd;
    private final RebootRoles roles;
    private volatile OptionalLong leaderSilentNanos = OptionalLong.empty();

    /** {@code onEnd} runs when the reboot has ended or must stop, possibly more than once. */
    SharedPlan(RebootSite site, PlanStore store, Supplier<Duration> timeout, Runnable onNewPlan, Runnable onEnd) {
        this.store = store;
        this.timeout = timeout;
        this.onNewPlan = onNewPlan;
        this.onEnd = onEnd;
        self = site.self();
        clock = site.clock();
        requests = new RebootRequests(site);
        roles = new RebootRoles(requests, store, timeout, this::followEnd);
    }

    /** Continues this node's role in a reboot. */
    void start() {
        roles.follow();
        roles.catchUp();
    }

    void close() {
        roles.close();
    }

    Object answer(RebootRequest.OfPlan<?> request, Caller caller) throws OperatorException, IOException {
        return switch (request) {
            case RebootRequest.StartReboot r -> json(order(r.order(), caller));
            case RebootRequest.PreviewReboot r -> problems(r.order());
            case RebootRequest.ShowReboot r -> json(visible(status(r.asksLeader()), caller));
            case RebootRequest.CancelReboot r -> json(cancel(caller, r.asksLeader()));
            case RebootRequest.CopyPlan r ->
                takeCopy(PackedJson.unpack(r.packedPlan(), RebootPlan.class)
                        .orElseThrow(() -> new OperatorException("bad-request", "the plan is damaged")));
        };
    }

    private synchronized Status order(RebootOrder order, Caller caller) throws OperatorException, IOException {
        List<String> problems = problems(order);
        if (!problems.isEmpty()) {
            throw new OperatorException("not-now", "no node is rebooted: " + String.join("; ", problems));
        }
        long startedMillis = Math.max(
                clock.epochMillis(),
                store.get().map(last -> last.startedMillis() + 1).orElse(0L));
        List<String> warnings = store.get().stream()
                .flatMap(last -> last.nodes().stream())
                .filter(node -> node.stage() == RebootStage.REBOOTING)
                .map(node -> node.name() + " has not returned from the previous reboot, and stays drained")
                .toList();
        RebootPlan first = RebootPlan.of(order, self, caller.name(), startedMillis);
        RebootPlan plan = store.merge(first.with(first.nodes(), warnings));
        onNewPlan.run();
        String stop = requests.copy(plan, requests.nodes()).values().stream()
                .findFirst()
                .orElse("");
        boolean isLatest = store.merge(plan.stopped(stop)).isSameAs(plan) && stop.isEmpty();
        roles.follow();
        if (!isLatest) {
            throw new OperatorException(
                    "not-now", "another rolling reboot was ordered at the same time; see `fulcrum reboot --status`");
        }
        return NodeReboots.statusOf(plan, "");
    }

    private List<String> problems(RebootOrder order) throws IOException {
        Status last = status(true);
        if (last.plan() != null && last.state().equals(Status.RUNNING) && !onlyAwaitsAbsentNodes(last.plan())) {
            return List.of(
                    "the rolling reboot of " + last.plan().by() + " has not ended; see `fulcrum reboot --status`");
        }
        Map<String, Probe> probes = requests.probe(
                order.nodes().stream().collect(Collectors.toMap(node -> node, _ -> RebootRequest.Question.NONE)));
        List<String> problems = new ArrayList<>();
        for (String node : order.nodes()) {
            Probe probe = probes.get(node);
            if (probe == null) {
                problems.add(node + " is no node of this site, or does not answer (leave it out to reboot the others)");
            } else if (!probe.hasCommand()) {
                problems.add(node + " has no reboot.command in its configuration");
            } else if (order.hibernates() && !probe.canStore()) {
                problems.add(node + " has no checkpoint.directory");
            }
        }
        return problems.size() <= MAX_PROBLEMS
                ? problems
                : Stream.concat(
                                problems.stream().limit(MAX_PROBLEMS),
                                Stream.of((problems.size() - MAX_PROBLEMS) + " more nodes have problems"))
                        .toList();
    }

    /** A node that may never return from its reboot must not lock out the next order. */
    private boolean onlyAwaitsAbsentNodes(RebootPlan plan) {
        Set<String> present = requests.nodes();
        return !plan.stop().isEmpty()
                && plan.nodes().stream()
                        .allMatch(node -> node.stage().isFinal()
                                || node.stage() == RebootStage.REBOOTING && !present.contains(node.name()));
    }

    private String takeCopy(RebootPlan plan) throws IOException {
        if (store.get().filter(plan::isSameAs).isEmpty()) {
            onNewPlan.run();
        }
        leaderSilentNanos = OptionalLong.empty();
        RebootPlan latest = store.merge(plan);
        if (!latest.isSameAs(plan)) {
            return "a later order has replaced it";
        }
        if (plan.isSupersededBy(latest)) {
            return ReasonMarks.SUPERSEDED;
        }
        followEnd();
        roles.follow();
        return latest.stop();
    }

    /** With {@code asksLeader}, the copy of this node counts only if the leader does not answer. */
    private Status status(boolean asksLeader) throws IOException {
        Optional<RebootPlan> known = store.get();
        if (known.isEmpty()) {
            return new Status("none", "", null);
        }
        RebootPlan plan = known.get();
        if (plan.leader().equals(self) || !asksLeader) {
            return NodeReboots.statusOf(plan, "");
        }
        Optional<RebootPlan> current = askLeader(plan, new RebootRequest.ShowReboot(false), Caller.runtimeOf(self));
        if (current.isPresent() || plan.hasEnded()) {
            leaderSilentNanos = OptionalLong.empty();
            return NodeReboots.statusOf(store.merge(current.orElse(plan)), "");
        }
        long sinceNanos = leaderSilentNanos.orElse(clock.nanos());
        leaderSilentNanos = OptionalLong.of(sinceNanos);
        return clock.nanos() - sinceNanos > timeout.get().toNanos()
                ? new Status(
                        "failed",
                        plan.leader() + " leads this reboot, and has not answered for "
                                + timeout.get().toSeconds() + " s",
                        plan)
                : NodeReboots.statusOf(
                        plan,
                        plan.leader() + " leads this reboot, and does not answer; another node takes over if it can");
    }

    /** The leader answers with what it has, so a request never goes round. */
    private Optional<RebootPlan> askLeader(RebootPlan plan, RebootRequest.WithStatus request, Caller caller) {
        return !requests.nodes().contains(plan.leader())
                ? Optional.empty()
                : requests.site()
                        .send(plan.leader(), request, caller)
                        .handle((json, _) -> Optional.ofNullable(json)
                                .map(status -> PackedJson.GSON
                                        .fromJson(status.text(), Status.class)
                                        .plan()))
                        .join();
    }

    private static Status visible(Status status, Caller caller) {
        return status.plan() == null || caller.role().includes(Role.OPERATOR)
                ? status
                : new Status(status.state(), status.note(), status.plan().withoutDetails());
    }

    /** If the leader does not answer, this node takes over, and opens the nodes again. */
    private Status cancel(Caller caller, boolean asksLeader) throws OperatorException, IOException {
        Status status = status(asksLeader);
        if (status.plan() == null || status.plan().hasEnded()) {
            throw new OperatorException("not-now", "no rolling reboot is in progress");
        }
        String cause = "cancelled by " + caller;
        RebootPlan plan = store.merge(status.plan().stopped(cause));
        if (asksLeader && !plan.leader().equals(self)) {
            Optional<RebootPlan> answer = askLeader(plan, new RebootRequest.CancelReboot(false), caller);
            if (answer.isPresent()) {
                return NodeReboots.statusOf(store.merge(answer.get()), "");
            }
            boolean unusedIsOrphaned = roles.collectCopies();
            if (store.get()
                    .filter(latest -> latest.isSameAs(plan) && !latest.hasEnded())
                    .isPresent()) {
                roles.takeOver(cause);
            }
        }
        return NodeReboots.statusOf(store.get().orElse(plan), "");
    }

    private void followEnd() {
        if (store.get()
                .filter(plan -> plan.hasEnded() || !plan.stop().isEmpty())
                .isPresent()) {
            onEnd.run();
        }
    }

    /** The commands print missing values as {@code null}. */
    static JsonText json(Object value) {
        return new JsonText(JSON.toJson(value));
    }
}
