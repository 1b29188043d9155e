package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.ConfiguredCommand;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.slurm.LatestAnswer;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.work.SystemWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the two programs of this node's configuration for a rolling reboot. Thread-safe. */
final class RebootHost {
    private static final Logger LOG = LoggerFactory.getLogger(RebootHost.class);

    private static final int MAX_REPORTED = 100;

    /** Consoles get this time to learn of the absence, and of the node's last moves. */
    private static final long NOTICE_NANOS = 2_000_000_000;

    /** The farewell gets this time to leave the machine. */
    private static final long FAREWELL_NANOS = 500_000_000;

    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(20);

    /** A probe waits this long for the search. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofMillis(300);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private final Membership membership;
    private final Supplier<NodeConfig> config;
    private final NodeDrain drain;
    private final SlurmWatch slurm;
    private final Runnable beforeFarewell;
    private final String boot = ProcFs.currentBoot();
    private final Recent<List<SlurmJob>> slurmJobs;
    private final Map<Boolean, LatestAnswer<List<NodeNeed>>> searches = new ConcurrentHashMap<>();
    private volatile boolean isRestarting;
    private volatile String failure = "";
    private volatile Probe.Check check = Probe.Check.NOT_RUN;
    private volatile String checkOutput = "";

    RebootHost(
            Membership membership,
            Supplier<NodeConfig> config,
            NodeDrain drain,
            SlurmWatch slurm,
            Runnable beforeFarewell) {
        this.beforeFarewell = beforeFarewell;
        this.membership = membership;
        this.config = config;
        this.drain = drain;
        this.slurm = slurm;
        slurmJobs = new Recent<>(
                () -> SlurmController.INSTALLED.jobs("--nodelist=" + SlurmController.slurmName(membership.name())));
    }

    /** Forgets the results for an earlier plan. */
    void reset() {
        searches.clear();
        failure = "";
        check = Probe.Check.NOT_RUN;
    }

    /** Returns the forecast that the text of a request asks for. */
    Optional<Probe.Forecast> forecast(String request, BlockerSearch search) {
        if (request.isEmpty()) {
            return Optional.empty();
        }
        Optional<List<NodeNeed>> blockers = searches.computeIfAbsent(
                        request.equals(Probe.FOR_STORING),
                        hibernates -> new LatestAnswer<>(
                                SystemWork.INSTANCE,
                                "reboot forecast",
                                () -> search.find(hibernates).stream()
                                        .limit(MAX_REPORTED)
                                        .toList(),
                                SEARCH_INTERVAL,
                                System::nanoTime))
                .get(SEARCH_TIMEOUT);
        return Optional.of(new Probe.Forecast(
                blockers.isPresent(),
                blockers.orElse(List.of()),
                drain.jobOrder().filter(JobDrainOrder::hibernates).isPresent()));
    }

    Probe probe(Optional<Probe.Forecast> forecast, Emptying emptying) {
        NodeAvailability own = drain.availability();
        boolean isStuck = forecast.filter(found -> !found.blockers().isEmpty()).isPresent()
                || emptying.isOrdered()
                        && emptying.needs().stream()
                                .anyMatch(need ->
                                        !need.underWay() && !need.subject().isEmpty());
        Emptying shortened = new Emptying(
                emptying.isOrdered(),
                emptying.needs().stream()
                        .sorted(Comparator.comparing(need -> !need.underWay()))
                        .toList(),
                emptying.warnings().stream().limit(MAX_REPORTED).toList());
        return new Probe(
                boot,
                !config.get().reboot().command().isEmpty(),
                config.get().checkpointDirectory().isPresent(),
                own.orderedBy().equals(SlurmWatch.SLURM) ? NodeAvailability.State.OPEN : own.state(),
                own.reason(),
                shortened,
                isStuck ? lastEnd() : "",
                isRestarting,
                failure,
                notReady(),
                check,
                checkOutput,
                forecast.orElse(null),
                !slurm.isPresent());
    }

    private String lastEnd() {
        try {
            List<Long> ends = slurm.isPresent()
                    ? slurmJobs.get(Duration.ofSeconds(30)).stream()
                            .map(job -> job.times().endSeconds())
                            .sorted()
                            .toList()
                    : List.of();
            return ends.isEmpty() || ends.getFirst() == 0
                    ? ""
                    : TIME.format(Instant.ofEpochSecond(ends.getLast()).atZone(ZoneId.systemDefault()));
        } catch (IOException silent) {
            return "";
        }
    }

    private String notReady() {
        if (!slurm.isPresent()
                || slurm.node().filter(SlurmNode::responds).isPresent() && SlurmController.hasLocalDaemon()) {
            return "";
        }
        slurm.refreshSoon();
        return slurm.node().isEmpty()
                ? "Slurm's controller does not answer"
                : "its slurmd is not in contact with the controller";
    }

    /**
     * Reboots the machine on another thread, unless that has happened since {@code expectedBoot}. Checks again that no
     * job needs the node.
     */
    synchronized void restart(String expectedBoot, Emptying emptying) throws OperatorException {
        NodeConfig.RebootRules rules = config.get().reboot();
        if (!expectedBoot.equals(boot) || isRestarting) {
            return;
        }
        if (!emptying.isOrdered() || !emptying.needs().isEmpty()) {
            throw new OperatorException("not-drained", membership.name() + " is not empty");
        }
        if (rules.command().isEmpty()) {
            failure = "has no reboot.command";
            return;
        }
        isRestarting = true;
        Thread.ofPlatform().daemon().name("reboot").start(() -> runCommand(rules));
    }

    /** The node says farewell first, so that it does not count as dead even if the command cuts the power. */
    private void runCommand(NodeConfig.RebootRules rules) {
        LOG.info(LogEvent.REBOOT_STEP, "running reboot.command");
        beforeFarewell.run();
        LockSupport.parkNanos(NOTICE_NANOS);
        membership.setAbsent(true);
        LockSupport.parkNanos(FAREWELL_NANOS);
        long deadline = System.nanoTime() + rules.timeout().toNanos();
        Optional<String> error = ConfiguredCommand.run(rules.command(), rules.timeout());
        while (error.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(deadline - System.nanoTime());
        }
        failure = "reboot.command " + error.orElse("has succeeded, but the machine still runs");
        isRestarting = false;
        LOG.error(LogEvent.REBOOT_FAILED, "{}", failure);
        membership.setAbsent(false);
    }

    /** Runs the check on another thread, unless that has begun. */
    synchronized void startCheck() {
        NodeConfig.RebootRules rules = config.get().reboot();
        if (check == Probe.Check.NOT_RUN) {
            check = Probe.Check.RUNNING;
            Thread.ofPlatform().daemon().name("reboot check").start(() -> {
                Optional<String> error = rules.check().isEmpty()
                        ? Optional.empty()
                        : ConfiguredCommand.run(rules.check(), rules.timeout());
                checkOutput = error.orElse("");
                check = error.isEmpty() ? Probe.Check.PASSED : Probe.Check.FAILED;
            });
        }
    }
}
