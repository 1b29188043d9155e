package org.fulcrum.runtime.reboot;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.scheduling.JobDrainOrder;

/** Lets the real {@link RebootSteps} lead the nodes of a simulation. */
public final class RebootUnderTest {
    /** Max time for which a stored job waits for its nodes. */
    public static final int KEEP_SECONDS = 400;

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The answer of a node. */
    public record Report(
            int boot,
            Optional<JobDrainOrder> drain,
            List<NodeNeed> needs,
            List<NodeNeed> blockers,
            boolean hasSlurm,
            List<String> partners,
            List<NodeNeed> storedJobs) {}

    /** A node of the simulation. */
    public interface Host {
        /** Returns empty while the node does not answer. */
        Optional<Report> report();

        void setDrain(Optional<JobDrainOrder> order);

        void reboot();

        /** Lets the stored jobs start elsewhere that wait for this node. */
        void releaseRooms();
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

    /** Lets a standby continue from its copy of the plan. */
    public void changeLeader(long nowMillis) {
        plan = Succession.takeOver(plan.summary(), "", nowMillis);
    }

    public void step(long nowMillis) {
        Map<String, Probe> probes = new HashMap<>();
        RebootSteps.toProbe(plan)
                .forEach((name, question) ->
                        hosts.apply(name).report().ifPresent(report -> probes.put(name, probe(report, question))));
        RebootSteps.Turn turn = RebootSteps.next(plan, probes, nowMillis, TIMEOUT);
        plan = turn.plan();
        for (RebootSteps.Order order : turn.orders()) {
            carryOut(order.kind(), hosts.apply(order.node().name()));
            plan = plan.with(order.next());
        }
    }

    private void carryOut(RebootSteps.Kind kind, Host host) {
        switch (kind) {
            case DRAIN ->
                host.setDrain(Optional.of(new JobDrainOrder(
                        false,
                        Optional.empty(),
                        plan.hibernates(),
                        Set.of(),
                        false,
                        plan.hibernates() ? KEEP_SECONDS : 0,
                        false)));
            case CLOSE ->
                host.setDrain(Optional.of(new JobDrainOrder(false, Optional.empty(), false, Set.of(), true, 0, false)));
            case RESTORE -> host.setDrain(Optional.empty());
            case RESTART -> host.reboot();
            case RELEASE -> host.releaseRooms();
            case CHECK -> {}
            case RESERVE -> throw new AssertionError("no blocker of the simulation has a time limit");
        }
    }

    private static Probe probe(Report report, RebootRequest.Question question) {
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
                question == RebootRequest.Question.BLOCKERS_OF_MOVING
                                || question == RebootRequest.Question.BLOCKERS_OF_STORING
                        ? new Probe.Forecast(
                                true,
                                report.blockers,
                                0,
                                false,
                                report.drain.filter(JobDrainOrder::onlyCloses).isPresent())
                        : null,
                !report.hasSlurm,
                report.partners,
                question == RebootRequest.Question.STORED_JOBS
                        ? new Probe.StoredJobs(true, report.storedJobs, true)
                        : null);
    }
}
