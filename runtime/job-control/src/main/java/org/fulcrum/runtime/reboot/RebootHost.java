package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.DurableFiles;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.ConfiguredCommand;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.scheduling.NodeDrain;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.node.SlurmWatch;
import org.fulcrum.runtime.slurm.requeue.ticket.KeptRooms;
import org.fulcrum.runtime.work.SystemWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the state of this node to the leader of a rolling reboot, and carries out its orders. Thread-safe. */
final class RebootHost {
    private static final Logger LOG = LoggerFactory.getLogger(RebootHost.class);

    private static final int MAX_REPORTED = 100;

    /** Consoles get this time to learn of the absence, and of the node's last moves. */
    private static final long NOTICE_NANOS = 2_000_000_000;

    /** The farewell gets this time to leave the machine. */
    private static final long FAREWELL_NANOS = 500_000_000;

    /** A node removes its reservation if no leader has asked for its state for this time. */
    private static final Duration RESERVATION_LEASE = Duration.ofMinutes(5);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private final Membership membership;
    private final Supplier<NodeConfig> config;
    private final NodeDrain drain;
    private final SlurmWatch slurm;
    private final Runnable beforeFarewell;
    private final String boot = ProcFs.currentBoot();
    private final NodeOutlook outlook = new NodeOutlook();
    private final TurnReservation reservation;
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private volatile long probedNanos = System.nanoTime();
    private volatile boolean isRestarting;
    private volatile String failure = "";
    private volatile Probe.Check check = Probe.Check.NOT_RUN;
    private volatile String checkOutput = "";

    RebootHost(
            Membership membership,
            Supplier<NodeConfig> config,
            NodeDrain drain,
            SlurmWatch slurm,
            TurnReservation reservation,
            Runnable beforeFarewell) {
        this.reservation = reservation;
        this.beforeFarewell = beforeFarewell;
        this.membership = membership;
        this.config = config;
        this.drain = drain;
        this.slurm = slurm;
    }

    /** Forgets the results for an earlier plan. */
    void reset() {
        outlook.reset();
        dropReservation();
        failure = "";
        check = Probe.Check.NOT_RUN;
    }

    Probe probe(RebootRequest.Question question, RebootJobs jobs, PlanStore plans) {
        long startedMillis = plans.get().map(RebootPlan::startedMillis).orElse(Long.MAX_VALUE);
        probedNanos = System.nanoTime();
        Probe.Forecast forecast = question == RebootRequest.Question.BLOCKERS_OF_MOVING
                        || question == RebootRequest.Question.BLOCKERS_OF_STORING
                ? forecast(outlook.blockers(question, jobs))
                : null;
        Emptying emptying = jobs.emptying();
        List<NodeNeed> stuck = emptying.needs().stream()
                .filter(need -> emptying.isOrdered()
                        && !need.underWay()
                        && !need.subject().isEmpty())
                .toList();
        long endSeconds = forecast == null || forecast.blockers().isEmpty()
                ? NodeOutlook.withEnd(stuck, jobs).endSeconds()
                : forecast.endSeconds();
        NodeAvailability own = drain.availability();
        return new Probe(
                boot,
                !config.get().reboot().command().isEmpty(),
                config.get().checkpointDirectory().isPresent(),
                own.orderedBy().equals(SlurmWatch.SLURM) ? NodeAvailability.State.OPEN : own.state(),
                own.reason(),
                new Emptying(
                        emptying.isOrdered(),
                        emptying.needs().stream()
                                .sorted(Comparator.comparing(need -> !need.underWay()))
                                .toList(),
                        emptying.warnings().stream().limit(MAX_REPORTED).toList()),
                endSeconds == 0
                        ? ""
                        : TIME.format(Instant.ofEpochSecond(endSeconds).atZone(ZoneId.systemDefault())),
                isRestarting,
                failure,
                notReady(),
                check,
                checkOutput,
                forecast,
                !slurm.isPresent(),
                jobs.partners(),
                question == RebootRequest.Question.STORED_JOBS
                        ? storedJobs(outlook.storedSince(startedMillis, jobs))
                        : null,
                plans.entryOf(membership.name()).orElse(null));
    }

    private Probe.Forecast forecast(Optional<NodeOutlook.Found> blockers) {
        long endSeconds = blockers.map(NodeOutlook.Found::endSeconds).orElse(0L);
        return new Probe.Forecast(
                blockers.isPresent(),
                blockers.map(NodeOutlook.Found::needs).orElse(List.of()),
                endSeconds,
                reservation.fits(endSeconds),
                drain.jobOrder().filter(JobDrainOrder::onlyCloses).isPresent());
    }

    private Probe.StoredJobs storedJobs(Optional<NodeOutlook.Found> stored) {
        return new Probe.StoredJobs(
                stored.isPresent(),
                stored.map(NodeOutlook.Found::needs).orElse(List.of()),
                drain.availability().isOpen()
                        && slurm.node().filter(SlurmNode::staysClosed).isEmpty());
    }

    /** Reserves this node from the end of the blockers that the last probe has reported. */
    void reserve() throws OperatorException {
        long endSeconds = outlook.endOfBlockersSeconds();
        try {
            if (endSeconds != 0 && !reservation.fits(endSeconds)) {
                watchReservation();
                reservation.set(endSeconds);
            }
        } catch (IOException e) {
            throw new OperatorException(
                    Obstacle.SLURM.code(), "cannot reserve the node for its turn: " + Failures.describe(e));
        }
    }

    /** Removes the reservation in the background. After a failure, its timer does that. */
    void dropReservation() {
        if (reservation.mayExist()) {
            SystemWork.INSTANCE.schedule(Duration.ZERO, this::removeReservation);
        }
    }

    private void removeReservation() {
        try {
            reservation.remove();
        } catch (IOException e) {
            LOG.debug("the reservation stays for now", e);
        }
    }

    /** Starts the timer that removes a reservation which no leader needs any more. */
    void watchReservation() {
        if (isWatching.compareAndSet(false, true)) {
            SystemWork.INSTANCE.schedule(RESERVATION_LEASE.dividedBy(5), () -> {
                if (System.nanoTime() - probedNanos > RESERVATION_LEASE.toNanos()) {
                    removeReservation();
                }
                isWatching.set(false);
                if (reservation.mayExist()) {
                    watchReservation();
                }
            });
        }
    }

    /** Lets the stored jobs start elsewhere that wait for a node, or for any closed node if the name is empty. */
    void releaseRooms(String node) throws OperatorException {
        try {
            if (SlurmController.isInstalled()) {
                new KeptRooms(SlurmController.INSTALLED)
                        .release(
                                node.isEmpty()
                                        ? SlurmController.INSTALLED.nodes().stream()
                                                .filter(found -> found.isClosed() || !found.responds())
                                                .map(SlurmNode::name)
                                                .collect(Collectors.toSet())
                                        : Set.of(SlurmController.slurmName(node)));
            }
        } catch (IOException e) {
            throw new OperatorException(Obstacle.SLURM.code(), Failures.describe(e));
        }
    }

    /** A configless slurmd starts after this daemon, and Slurm's commands fail until then. */
    private Path slurmMark() {
        return config.get().stateDirectory().resolve("awaits-slurmd");
    }

    private void markSlurm(boolean isAwaited) {
        try {
            if (isAwaited) {
                DurableFiles.force(Files.writeString(slurmMark(), ""));
            } else {
                Files.deleteIfExists(slurmMark());
            }
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot change {}: {}", slurmMark(), Failures.describe(e));
        }
    }

    private String notReady() {
        if (!slurm.isPresent()) {
            if (!Files.exists(slurmMark()) || SlurmController.hasLocalDaemon() && !slurm.mayBecomePresent()) {
                return "";
            }
            slurm.refreshSoon();
            return "its slurmd has not started";
        }
        if (slurm.node().filter(SlurmNode::responds).isPresent() && SlurmController.hasLocalDaemon()) {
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
        removeReservation();
        markSlurm(slurm.isPresent() || SlurmController.hasLocalDaemon());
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
            markSlurm(false);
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
