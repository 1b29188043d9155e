package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.jspecify.annotations.Nullable;

/** Answers all requests about rolling reboots on one node. Thread-safe. */
public final class NodeReboots implements AutoCloseable {
    private static final int MAX_PROBLEMS = 10;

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
                            plan.warnings());
        }
    }

    private final String self;
    private final LiveConfig config;
    private final PlanStore store;
    private final RebootRequests requests;
    private final RebootHost host;
    private volatile Optional<RebootLeader> leader = Optional.empty();
    private volatile OptionalLong leaderSilentNanos = OptionalLong.empty();

    /** Reads the stored plan. */
    public NodeReboots(
            Membership membership, LiveConfig config, NodeDrain drain, SlurmWatch slurm, NodeArchive archive) {
        self = membership.name();
        this.config = config;
        store = new PlanStore(config.current().stateDirectory());
        requests = new RebootRequests(membership);
        host = new RebootHost(membership, config::current, drain, slurm, archive::announceAbsence);
    }

    /** Continues the reboot that this node leads. */
    public void start() {
        store.get()
                .filter(plan -> plan.leader().equals(self) && !plan.hasEnded())
                .ifPresent(this::lead);
    }

    private void lead(RebootPlan plan) {
        RebootLeader started = new RebootLeader(requests, store, this::timeout);
        leader = Optional.of(started);
        Thread.ofPlatform().daemon().name("rolling reboot").start(() -> started.run(plan));
    }

    private Duration timeout() {
        return config.current().reboot().timeout();
    }

    /** Returns whether a node will be emptied later in the present reboot. Does not block. */
    public boolean awaitsReboot(String node) {
        return store.isDue(node);
    }

    /** Carries out a request whose caller has the necessary role. Returns the value of the answer. May block. */
    public Object answer(JobRequest.Reboot request, Caller caller, Supplier<Emptying> emptying, BlockerSearch search)
            throws OperatorException {
        try {
            return switch (request.step()) {
                case ORDER -> order(orderIn(request.json()), caller);
                case PREVIEW -> problems(orderIn(request.json()));
                case STATUS -> visible(status(request.json().isEmpty()), caller);
                case CANCEL -> cancel(caller, request.json().isEmpty());
                case COPY ->
                    takeCopy(PackedJson.unpack(request.json(), RebootPlan.class)
                            .orElseThrow(() -> new OperatorException("bad-request", "the plan is damaged")));
                case PROBE -> host.probe(host.forecast(request.json(), search), emptying.get());
                case RESTART -> {
                    host.restart(request.json(), emptying.get());
                    yield self;
                }
                case CHECK -> {
                    host.startCheck();
                    yield self;
                }
            };
        } catch (IOException e) {
            throw new OperatorException(
                    "not-kept", "node " + self + " cannot save the rolling reboot: " + Failures.describe(e));
        }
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
        RebootPlan plan = store.merge(RebootPlan.of(order, self, caller.name(), startedMillis));
        host.reset();
        String stop = requests.copy(plan, requests.nodes());
        boolean isLatest = store.merge(plan.stopped(stop)).isSameAs(plan) && stop.isEmpty();
        lead(plan);
        if (!isLatest) {
            throw new OperatorException(
                    "not-now", "another rolling reboot was ordered at the same time; see `fulcrum reboot --status`");
        }
        return statusOf(plan, "");
    }

    private List<String> problems(RebootOrder order) throws IOException {
        Status last = status(true);
        if (last.plan != null && last.state.equals(Status.RUNNING)) {
            return List.of("the rolling reboot of " + last.plan.by() + " has not ended; see `fulcrum reboot --status`");
        }
        Map<String, Probe> probes = requests.probe(order.nodes(), "");
        List<String> problems = new ArrayList<>();
        for (String node : order.nodes()) {
            Probe probe = probes.get(node);
            if (probe == null) {
                problems.add(node + " is no node of this site with release 0.3 or later, or does not answer");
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

    private String takeCopy(RebootPlan plan) throws IOException {
        if (store.get().filter(plan::isSameAs).isEmpty()) {
            host.reset();
        }
        leaderSilentNanos = OptionalLong.empty();
        RebootPlan latest = store.merge(plan);
        return latest.isSameAs(plan) ? latest.stop() : "a later order has replaced it";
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
        Optional<RebootPlan> current = askLeader(plan, JobRequest.Reboot.Step.STATUS, Caller.runtimeOf(self));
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
                : statusOf(plan, plan.leader() + " leads this reboot, and continues it when it answers again");
    }

    /** The leader answers with what it has, so a request never goes round. */
    private Optional<RebootPlan> askLeader(RebootPlan plan, JobRequest.Reboot.Step step, Caller caller) {
        return !requests.nodes().contains(plan.leader())
                ? Optional.empty()
                : requests.send(plan.leader(), step, self, caller)
                        .handle((json, _) -> Optional.ofNullable(json)
                                .map(text -> PackedJson.GSON.fromJson(text, Status.class).plan))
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

    /** If the leader does not answer, it gets the cancellation with the answer to its next copy. */
    private Status cancel(Caller caller, boolean asksLeader) throws OperatorException, IOException {
        Status status = status(asksLeader);
        if (status.plan == null || status.plan.hasEnded()) {
            throw new OperatorException("not-now", "no rolling reboot is in progress");
        }
        RebootPlan plan = store.merge(status.plan.stopped("cancelled by " + caller));
        if (asksLeader && !plan.leader().equals(self)) {
            plan = store.merge(
                    askLeader(plan, JobRequest.Reboot.Step.CANCEL, caller).orElse(plan));
        }
        return statusOf(plan, status.note);
    }

    @Override
    public void close() {
        leader.ifPresent(RebootLeader::stop);
    }
}
