package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.archive.PackedJson;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.work.SystemWork;
import org.jspecify.annotations.Nullable;

/** Answers all requests about rolling reboots on one node. Thread-safe. */
public final class NodeReboots implements AutoCloseable {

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

    private final RebootHost host;
    private final SharedPlan shared;

    /** Reads the stored plan. */
    public NodeReboots(
            Membership membership, LiveConfig config, NodeDrain drain, SlurmWatch slurm, NodeArchive archive) {
        self = membership.name();
        this.config = config;
        store = new PlanStore(config.current().stateDirectory());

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
        shared = new SharedPlan(
                new NodeRebootSite(membership), store, this::timeout, host::reset, host::dropReservation);
    }

    /** Continues this node's part in a reboot. */
    public void start() {
        host.watchReservation();
        shared.start();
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
                case RebootRequest.OfPlan<?> r -> shared.answer(r, caller);
                case RebootRequest.ProbeNode r -> SharedPlan.json(host.probe(r.question(), jobs, store));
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

    /** Reads an order, and refuses a wrong one. */
    public static RebootOrder orderIn(String json) throws OperatorException {
        try {
            return Objects.requireNonNull(PackedJson.GSON.fromJson(json, RebootOrder.class), "the order is empty");
        } catch (RuntimeException wrong) {
            throw new OperatorException(
                    "bad-request", Failures.describe(Objects.requireNonNullElse(wrong.getCause(), wrong)));
        }
    }

    static Status statusOf(RebootPlan plan, String note) {
        String end = plan.count(RebootStage.FAILED) > 0
                ? "failed"
                : plan.count(RebootStage.SKIPPED) > 0 ? "cancelled" : Status.DONE;
        return new Status(plan.hasEnded() ? end : Status.RUNNING, note, plan);
    }

    @Override
    public void close() {
        shared.close();
    }
}
