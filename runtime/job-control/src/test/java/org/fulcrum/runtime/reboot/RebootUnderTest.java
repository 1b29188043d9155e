package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.wire.RecordStore;

/**
 * Gives one simulated daemon the real leader, standby and plan of rolling reboots. A model replaces {@link RebootHost}.
 */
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
        Report report();

        void setDrain(Optional<JobDrainOrder> order);

        void reboot();

        /** Lets the stored jobs start elsewhere that wait for a node. */
        void releaseRooms(String node);
    }

    private final Host host;
    private final String self;
    private final PlanStore store;
    private final SharedPlan shared;

    public RebootUnderTest(RebootSite site, RecordStore<RebootPlan> disk, Host host) {
        this.host = host;
        self = site.self();
        store = new PlanStore(disk);
        shared = new SharedPlan(site, store, () -> TIMEOUT, () -> {}, () -> {});
    }

    public void start() {
        shared.start();
    }

    /** Returns whether a running reboot has not reached a node yet. */
    public boolean awaitsReboot(String node) {
        return store.isDue(node);
    }

    /** Carries out a request that a rolling reboot sends. */
    public <R> R answer(NodeRequest<R> request, Caller caller) throws OperatorException {
        switch (request) {
            case RebootRequest.OfPlan<R> r -> {
                try {
                    return request.cast(shared.answer(r, caller));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            case RebootRequest.ProbeNode r -> {
                return request.cast(SharedPlan.json(probe(host.report(), r.question())));
            }
            case JobRequest.Drain(DrainOptions options, String _) ->
                host.setDrain(Optional.of(new JobDrainOrder(
                        false,
                        Optional.empty(),
                        options.hibernates(),
                        Set.of(),
                        options.onlyCloses(),
                        Math.min(options.keepSeconds(), KEEP_SECONDS),
                        false)));
            case NodeRequest.ChangeAvailability _ -> host.setDrain(Optional.empty());
            case RebootRequest.RestartNode r -> restart(r.boot());
            case RebootRequest.ReleaseRooms r -> host.releaseRooms(r.node());
            case RebootRequest.CheckNode _ -> {}
            default -> throw new AssertionError("no rolling reboot of the simulation needs " + request);
        }
        return request.cast("the leader reads no such result");
    }

    private void restart(String boot) throws OperatorException {
        Report report = host.report();
        if (boot.equals(Integer.toString(report.boot))) {
            if (report.drain.isEmpty() || !report.needs.isEmpty()) {
                throw new OperatorException("not-drained", "the node is not empty");
            }
            host.reboot();
        }
    }

    private Probe probe(Report report, RebootRequest.Question question) {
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
                        : null,
                store.entryOf(self).orElse(null));
    }
}
