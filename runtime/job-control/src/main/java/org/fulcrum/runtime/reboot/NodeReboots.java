package org.fulcrum.runtime.reboot;

import com.google.gson.Gson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.work.SystemWork;
import org.jspecify.annotations.Nullable;

/** Answers all requests about rolling reboots on one node. Thread-safe. */
public final class NodeReboots implements AutoCloseable {
    private static final int MAX_PROBLEMS = 10;
    private static final Gson JSON =
            PackedJson.GSON.newBuilder().serializeNulls().create();

    /**
     * The latest rolling reboot. The names of the components are keys of {@code fulcrum reboot --json}.
     *
     * @param state "none", "running", "done", "cancelled" or "failed"
     * @param note why the plan may be outdated
     */
    public record Status(
            String state, String note, @Nullable RebootPlan plan) {
        public static final String RUNNING = "running";
        public static final String DONE = "done";

        /** Returns this status for consoles. */
        public RebootProgress toProgress() {
            return plan == null
                    ? RebootProgress.NONE
                    : new RebootProgress(
                            state,
                            note,
                            plan.by(),
                            plan.reason(),
                            Instant.ofEpochMilli(plan.startedMillis()),
                            plan.hibernates(),
                            plan.stop(),
                            plan.nodes().stream()
                                    .map(node -> new RebootProgress.Node(
                                            node.name(),
                                            node.stage(),
                                            Instant.ofEpochMilli(node.sinceMillis()),
                                            node.detail()))
                                    .toList(),
                            plan.warnings(),
                            plan.atOnce());
        }
    }

    private final String self;
    private final LiveConfig config;
    private final PlanStore store;
    private final RebootRequests requests;
    private final RebootHost host;
    private final RebootRoles roles;
    private volatile OptionalLong leaderSilentNanos = OptionalLong.empty();

    /** Reads the stored plan. */
    public NodeReboots(
            Membership membership, LiveConfig config, NodeDrain drain, SlurmWatch slurm, NodeArchive archive) {
        self = membership.name();
        this.config = config;
        store = new PlanStore(config.current().stateDirectory());
        requests = new RebootRequests(membership);
        boolean mayBeReserved = SlurmController.isInstalled()
                && store.get()
                        .filter(plan -> !plan.hasEnded())
                        .flatMap(plan -> plan.node(self))
                        .isPresent();
        host = new RebootHost(
                membership,
                config::current,
                drain,
                slurm,
                new TurnReservation(SlurmController.INSTALLED, SystemWork.INSTANCE, self, mayBeReserved),
                archive::announceAbsence);
        roles = new RebootRoles(requests, store, this::timeout, this::followEnd);
    }

    /** Continues this node's part in a reboot. */
    public void start() {
        host.watchReservation();
        roles.follow();
        roles.catchUp();
    }

    private void followEnd() {
        if (store.get()
                .filter(plan -> plan.hasEnded() || !plan.stop().isEmpty())
                .isPresent()) {
            host.dropReservation();
        }
    }

    private Duration timeout() {
        return config.current().reboot().timeout();
    }

    /** Returns the max time for which a reboot takes a node out of service. */
    public Duration maxDowntime() {
        return RebootRequests.downtimeFor(timeout());
    }

    /** Returns whether a node will be emptied later in the present reboot. Does not block. */
    public boolean awaitsReboot(String node) {
        return store.isDue(node);
    }

    /** Carries out a request whose caller has the necessary role. Returns the value of the answer. May block. */
    public Object answer(RebootRequest<?> request, Caller caller, RebootJobs jobs) throws OperatorException {
        try {
            return switch (request) {
                case RebootRequest.StartReboot r -> json(order(r.order(), caller));
                case RebootRequest.PreviewReboot r -> problems(r.order());
                case RebootRequest.ShowReboot r -> json(visible(status(r.asksLeader()), caller));
                case RebootRequest.CancelReboot r -> json(cancel(caller, r.asksLeader()));
                case RebootRequest.CopyPlan r ->
                    takeCopy(PackedJson.unpack(r.packedPlan(), RebootPlan.class)
                            .orElseThrow(() -> new OperatorException("bad-request", "the plan is damaged")));
                case RebootRequest.ProbeNode r ->
                    json(host.probe(
                            r.question(),
                            jobs,
                            store.get().map(RebootPlan::startedMillis).orElse(Long.MAX_VALUE)));
                case RebootRequest.RestartNode r -> {
                    host.restart(r.boot(), jobs.emptying());
                    yield self;
                }
                case RebootRequest.ReserveNode _ -> {
                    host.reserve();
                    yield self;
                }
                case RebootRequest.ReleaseRooms r -> {
                    host.releaseRooms(r.node());
                    yield self;
                }
                case RebootRequest.CheckNode _ -> {
                    host.startCheck();
                    yield self;
                }
            };
        } catch (IOException e) {
            throw new OperatorException(
                    "not-kept", "node " + self + " cannot save the rolling reboot: " + Failures.describe(e));
        }
    }

    /** The commands print missing values as {@code null}. */
    private static JsonText json(Object value) {
        return new JsonText(JSON.toJson(value));
    }

    /** Reads an order, and refuses a wrong one. */
    public static RebootOrder orderIn(String json) throws OperatorException {
        try {
            return Objects.requireNonNull(PackedJson.GSON.fromJson(json, RebootOrder.class), "the order is empty");
        } catch (RuntimeException wrong) {
            throw new OperatorException(
                    "bad-request", Failures.describe(Objects.requireNonNullElse(wrong.getCause(), wrong)));
        }
    }

    private synchronized Status order(RebootOrder order, Caller caller) throws OperatorException, IOException {
        List<String> problems = problems(order);
        if (!problems.isEmpty()) {
            throw new OperatorException("not-now", "no node is rebooted: " + String.join("; ", problems));
        }
        long startedMillis = Math.max(
                System.currentTimeMillis(),
                store.get().map(last -> last.startedMillis() + 1).orElse(0L));
        List<String> warnings = store.get().stream()
                .flatMap(last -> last.nodes().stream())
                .filter(node -> node.stage() == RebootStage.REBOOTING)
                .map(node -> node.name() + " has not returned from the previous reboot, and stays drained")
                .toList();
        RebootPlan first = RebootPlan.of(order, self, caller.name(), startedMillis);
        RebootPlan plan = store.merge(first.with(first.nodes(), warnings));
        host.reset();
        String stop = requests.copy(plan, requests.nodes()).values().stream()
                .findFirst()
                .orElse("");
        boolean isLatest = store.merge(plan.stopped(stop)).isSameAs(plan) && stop.isEmpty();
        roles.follow();
        if (!isLatest) {
            throw new OperatorException(
                    "not-now", "another rolling reboot was ordered at the same time; see `fulcrum reboot --status`");
        }
        return statusOf(plan, "");
    }

    private List<String> problems(RebootOrder order) throws IOException {
        Status last = status(true);
        if (last.plan != null && last.state.equals(Status.RUNNING) && !onlyAwaitsAbsentNodes(last.plan)) {
            return List.of("the rolling reboot of " + last.plan.by() + " has not ended; see `fulcrum reboot --status`");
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
            host.reset();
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
            return statusOf(plan, "");
        }
        Optional<RebootPlan> current = askLeader(plan, new RebootRequest.ShowReboot(false), Caller.runtimeOf(self));
        if (current.isPresent() || plan.hasEnded()) {
            leaderSilentNanos = OptionalLong.empty();
            return statusOf(store.merge(current.orElse(plan)), "");
        }
        long sinceNanos = leaderSilentNanos.orElse(System.nanoTime());
        leaderSilentNanos = OptionalLong.of(sinceNanos);
        return System.nanoTime() - sinceNanos > timeout().toNanos()
                ? new Status(
                        "failed",
                        plan.leader() + " leads this reboot, and has not answered for "
                                + timeout().toSeconds() + " s",
                        plan)
                : statusOf(
                        plan,
                        plan.leader() + " leads this reboot, and does not answer; another node takes over if it can");
    }

    /** The leader answers with what it has, so a request never goes round. */
    private Optional<RebootPlan> askLeader(RebootPlan plan, RebootRequest.WithStatus request, Caller caller) {
        return !requests.nodes().contains(plan.leader())
                ? Optional.empty()
                : requests.send(plan.leader(), request, caller)
                        .handle((json, _) -> Optional.ofNullable(json)
                                .map(status -> PackedJson.GSON.fromJson(status.text(), Status.class).plan))
                        .join();
    }

    static Status statusOf(RebootPlan plan, String note) {
        String end = plan.count(RebootStage.FAILED) > 0
                ? "failed"
                : plan.count(RebootStage.SKIPPED) > 0 ? "cancelled" : Status.DONE;
        return new Status(plan.hasEnded() ? end : Status.RUNNING, note, plan);
    }

    private static Status visible(Status status, Caller caller) {
        return status.plan == null || caller.role().includes(Role.OPERATOR)
                ? status
                : new Status(status.state, status.note, status.plan.withoutDetails());
    }

    /** If the leader does not answer, this node takes over, and opens the nodes again. */
    private Status cancel(Caller caller, boolean asksLeader) throws OperatorException, IOException {
        Status status = status(asksLeader);
        if (status.plan == null || status.plan.hasEnded()) {
            throw new OperatorException("not-now", "no rolling reboot is in progress");
        }
        String cause = "cancelled by " + caller;
        RebootPlan plan = store.merge(status.plan.stopped(cause));
        if (asksLeader && !plan.leader().equals(self)) {
            Optional<RebootPlan> answer = askLeader(plan, new RebootRequest.CancelReboot(false), caller);
            if (answer.isPresent()) {
                return statusOf(store.merge(answer.get()), "");
            }
            boolean unusedIsOrphaned = roles.collectCopies();
            if (store.get()
                    .filter(latest -> latest.isSameAs(plan) && !latest.hasEnded())
                    .isPresent()) {
                roles.takeOver(cause);
            }
        }
        return statusOf(store.get().orElse(plan), "");
    }

    @Override
    public void close() {
        roles.close();
    }
}
