package org.fulcrum.runtime.reboot;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.scheduling.JobDrainOrder;

/** Lets the real {@link RebootSteps} lead the nodes of a simulation. The leader itself never fails. */
public final class RebootUnderTest {
    /** The answer of a node. */
    public record Report(
            int boot, Optional<JobDrainOrder> drain, List<NodeNeed> needs, List<NodeNeed> blockers, boolean hasSlurm) {}

    /** A node of the simulation. */
    public interface Host {
        /** Returns empty while the node does not answer. */
        Optional<Report> report();

        void setDrain(Optional<JobDrainOrder> order);

        void reboot();
    }

    private final Function<String, Host> hosts;
    private RebootPlan plan;

    public RebootUnderTest(RebootOrder order, Function<String, Host> hosts, long nowMillis) {
        this.hosts = hosts;
        plan = RebootPlan.of(order, "", "root", nowMillis);
    }

    public RebootPlan plan() {
        return plan;
    }

    public void step(long nowMillis) {
        Map<String, Probe> probes = new HashMap<>();
        for (String name : RebootSteps.toProbe(plan)) {
            hosts.apply(name)
                    .report()
                    .ifPresent(report -> probes.put(
                            name, probe(report, RebootSteps.toForecast(plan).contains(name))));
        }
        RebootSteps.Turn turn = RebootSteps.next(plan, probes, nowMillis, Duration.ofMinutes(10));
        plan = turn.plan();
        for (RebootSteps.Order order : turn.orders()) {
            carryOut(order.kind(), hosts.apply(order.node().name()));
            RebootPlan.Node next = order.node().stage() == order.next()
                    ? order.node()
                    : order.node().in(order.next(), nowMillis, "");
            plan = plan.with(
                    plan.nodes().stream()
                            .map(node -> node.name().equals(next.name()) ? next : node)
                            .toList(),
                    plan.warnings());
        }
    }

    private void carryOut(RebootSteps.Kind kind, Host host) {
        switch (kind) {
            case DRAIN, DRAIN_WITHOUT_STORING ->
                host.setDrain(Optional.of(new JobDrainOrder(
                        false, Optional.empty(), plan.hibernates() && kind == RebootSteps.Kind.DRAIN)));
            case RESTORE -> host.setDrain(Optional.empty());
            case RESTART -> host.reboot();
            case CHECK -> {}
        }
    }

    private static Probe probe(Report report, boolean forecasts) {
        return new Probe(
                Integer.toString(report.boot),
                true,
                true,
                NodeAvailability.State.OPEN,
                "",
                new Emptying(report.drain.isPresent(), report.needs, List.of()),
                "",
                false,
                "",
                "",
                Probe.Check.PASSED,
                "",
                forecasts
                        ? new Probe.Forecast(
                                true,
                                report.blockers,
                                report.drain.filter(JobDrainOrder::hibernates).isPresent())
                        : null,
                !report.hasSlurm);
    }
}
