package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.slurm.PowerSaving;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.HandoverWarnings;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.forecast.HandoverTimes;
import org.fulcrum.runtime.slurm.requeue.forecast.NextStart;
import org.fulcrum.runtime.slurm.requeue.ticket.SideFiles;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;

/**
 * Checks whether a running job can leave its allocation, and in which way. Asks the controller.
 *
 * @param node the job's node
 * @param directObstacle why the job must not stay on its node after the requeue, even for seconds
 * @param idleLimit time after which Slurm switches this node off if it has no allocation
 * @param startsSteps whether the job uses the srun of the site, which fails while the job has no allocation
 * @param keepsOutput whether Slurm appends to the job's output after a requeue
 */
record RequeueCheck(
        Job job,
        SlurmJob slurmJob,
        SlurmAllocation proxy,
        SlurmNode node,
        Optional<String> directObstacle,
        List<Reason> warnings,
        Optional<Duration> idleLimit,
        boolean startsSteps,
        boolean keepsOutput) {
    private static final String ADVICE = "; next time, submit it with FULCRUM_NETWORK=on";
    static final String OWN_IDS =
            "has a PID or user namespace from Slurm, in which its proxy cannot follow a handover; remove CLONE_NEWPID and CLONE_NEWUSER from namespace.yaml";
    private static final String RUNS_SRUN = "has a running srun";
    private static final String AS_GUESTS = "; its processes can still move as guests";

    /** With {@code enable_stepmgr}, this variable names the node that manages the steps of a job. */
    private static final String STEP_MANAGER = "SLURM_STEPMGR";

    /**
     * This release allocates MinCPUsNode on each node. Release 24.11 spreads the tasks evenly then, but allocates only
     * their CPUs.
     */
    private static final int LAST_RELEASE_WITH_EVEN_SHARES = 2205;

    /** Assumed max difference between the clocks of the controller and of this node. */
    private static final long CLOCK_SKEW_SECONDS = 1;

    static OperatorException refusal(Job job, String cause) {
        return refusal(job, Obstacle.SLURM.blocker(cause), "");
    }

    private static OperatorException refusal(Job job, Reason cause, String alternative) {
        return new OperatorException(cause.withText("Slurm job " + job.slurmId() + " " + cause.text()), alternative);
    }

    /** Does the checks that need no controller. */
    static SlurmAllocation localChecks(RequeueFacts context, Job job) throws OperatorException {
        SlurmAllocation proxy = context.allocationOf(job)
                .orElseThrow(() -> refusal(
                        job,
                        Obstacle.SLURM.blocker(
                                "has no batch script with Fulcrum's proxy on this node; see docs/administrators/slurm.md"),
                        AS_GUESTS));
        if (proxy.hasOwnIds()) {
            throw refusal(job, OWN_IDS);
        }
        if (proxy.isSuspended()) {
            throw refusal(job, ObstacleKind.SUSPENDED.blocker("is suspended"), "");
        }
        if (proxy.hasRunningStep(job)) {
            throw refusal(
                    job,
                    job.isPart()
                            ? Obstacle.SLURM.blocker(RUNS_SRUN)
                            : ObstacleKind.RUNNING_SRUN.blocker(RUNS_SRUN + ADVICE),
                    AS_GUESTS);
        }
        Optional<Integer> stray = proxy.strayProcess(() -> context.members(job));
        if (stray.isPresent()) {
            throw refusal(
                    job,
                    Obstacle.SLURM.blocker("has process " + stray.get() + ", which is no part of job " + job.id()),
                    AS_GUESTS);
        }
        return proxy;
    }

    /**
     * Does all checks, and throws the first obstacle. {@code maxAge} applies to the answers about the whole cluster.
     */
    static RequeueCheck of(RequeueFacts context, Job job, Duration maxAge, MoveCause cause)
            throws OperatorException, IOException {
        SlurmJob slurmJob = context.slurm()
                .job(job.slurmId())
                .filter(found -> found.owner().uid() == job.uid())
                .orElseThrow(() -> refusal(job, "is unknown to the controller"));
        if (Ticket.of(slurmJob).filter(Ticket::isOpen).isPresent()) {
            throw new OperatorException(
                    "not-now", "the last handover of job " + job.id() + " has not ended; try again");
        }
        // With OverTimeLimit, a job that times out is past its end.
        Optional<Reason> obstacle = obstacle(
                slurmJob,
                job.parts().size(),
                cause == MoveCause.TIMEOUT ? 0 : context.clock().epochMillis());
        if (obstacle.isPresent()) {
            throw refusal(job, obstacle.get(), AS_GUESTS);
        }
        SlurmAllocation proxy = localChecks(context, job);
        SlurmSettings settings = context.cluster().settings().get(maxAge);
        Optional<String> setting = settingsObstacle(proxy, job.position() == 0, settings)
                .or(() -> sharesObstacle(job.parts(), settings.release()));
        if (setting.isPresent()) {
            throw refusal(job, setting.get());
        }
        long lastStepSeconds = job.isPart() ? 0 : proxy.lastStepSeconds();
        if (slurmJob.isPreempted() && lastStepSeconds >= slurmJob.times().preemptSeconds() - CLOCK_SKEW_SECONDS) {
            throw refusal(job, "must start again, because the preemption may have killed its srun" + ADVICE);
        }
        String script = job.isPart() ? "" : context.script(settings, job.slurmId());
        boolean startsSteps = lastStepSeconds != 0
                || HandoverWarnings.containsSrun(script)
                || Ticket.has(slurmJob, Ticket.Flag.STEPS);
        if (startsSteps && !proxy.variable(STEP_MANAGER).isEmpty() && !script.contains(STEP_MANAGER)) {
            throw refusal(
                    job,
                    "uses srun, which would still ask this node after the move; let the script unset " + STEP_MANAGER);
        }
        SlurmNode node = context.slurm()
                .node(context.self())
                .orElseThrow(() -> refusal(job, "runs on a node that Slurm does not know"));
        List<SlurmPartition> partitions = context.cluster().partitions().get(maxAge);
        List<Reason> warnings = Stream.of(
                        settings.handoverRisks().stream()
                                .map(SlurmSettings.Problem::describe)
                                .toList(),
                        HandoverWarnings.ofScript(script),
                        job.isPart() ? List.<String>of() : proxy.bindingWarnings())
                .flatMap(List::stream)
                .map(Obstacle.SLURM::warning)
                .toList();
        return new RequeueCheck(
                job,
                slurmJob.withRoomFor(job.parts()),
                proxy,
                node,
                settings.epilogObstacles(context.self()).stream()
                        .findFirst()
                        .map(SlurmSettings.Problem::describe)
                        .or(() -> shutdownObstacle(node)),
                warnings,
                PowerSaving.idleLimit(context.slurm(), settings, node, partitions),
                startsSteps,
                keepsOutput(proxy, settings));
    }

    /** Any part may resume on any node, so each node must give the job as many CPUs as its largest part has. */
    static Optional<String> sharesObstacle(List<Part> parts, int release) {
        boolean areUnequal =
                parts.stream().mapToInt(Part::allocatedProcessors).distinct().count() > 1;
        return Optional.of(
                        "has different numbers of CPUs on its nodes, and a part could get fewer after a requeue; next time, submit it with --ntasks-per-node")
                .filter(_ -> areUnequal && release > LAST_RELEASE_WITH_EVEN_SHARES);
    }

    private static Optional<String> settingsObstacle(SlurmAllocation proxy, boolean hasOutput, SlurmSettings settings) {
        return settings.trackingObstacle()
                .map(problem -> "cannot change its node: " + problem.describe())
                .or(() -> hasOutput && !keepsOutput(proxy, settings)
                        ? SideFiles.obstacle(proxy, settings)
                        : Optional.empty());
    }

    /**
     * Returns what will keep a job that has just started from hibernating later. {@code parts} is 0 without a job
     * network.
     */
    static Optional<String> obstacleAtStart(
            SlurmContext context, SlurmJob job, SlurmAllocation proxy, int parts, SlurmSettings settings) {
        return obstacle(job, parts, context.clock().epochMillis())
                .map(Reason::text)
                .or(() -> Optional.of(OWN_IDS).filter(_ -> proxy.hasOwnIds()))
                .or(() -> settingsObstacle(proxy, true, settings))
                .or(() -> Optional.of("cannot hibernate while its srun runs" + ADVICE)
                        .filter(_ -> parts == 0
                                && HandoverWarnings.containsSrun(context.local().script(settings, job.id()))));
    }

    /** After the requeue, Slurm takes the node for idle while the processes are still there. */
    static Optional<String> shutdownObstacle(SlurmNode node) {
        String cause = " " + node.name() + " at the requeue, before the processes have left; use `fulcrum drain "
                + node.name() + " --jobs --hibernate`, or ";
        if (node.awaitsReboot()) {
            return Optional.of("Slurm would reboot" + cause + "run `scontrol cancel_reboot " + node.name() + "`");
        }
        return node.awaitsPowerDown()
                ? Optional.of("Slurm would power down" + cause + "run `scontrol update NodeName=" + node.name()
                        + " State=RESUME`")
                : Optional.empty();
    }

    /** Returns whether the job must go through storage, because a requeue removes its private directories. */
    boolean hasPrivateDirectories() {
        return proxy.hasPrivateDirectories();
    }

    /**
     * Returns whether the job must go through storage. The parts of a job cannot stay on their nodes during a requeue.
     * A job that starts steps must not run without an allocation.
     */
    boolean needsStorage() {
        return hasPrivateDirectories() || job.hasPeers() || startsSteps;
    }

    /** Returns the way of the job to a destination, or to any other node. */
    HandoverTimes.Route routeTo(Optional<String> destination) {
        if (destination.equals(Optional.of(Job.STORAGE))) {
            return HandoverTimes.Route.TO_STORAGE;
        }
        return needsStorage() ? HandoverTimes.Route.THROUGH_STORAGE : HandoverTimes.Route.DIRECT;
    }

    /** Throws why the job cannot get an allocation on a certain other node, whichever it is. */
    void requireMovable(boolean canStore) throws OperatorException {
        if (needsStorage() && !canStore) {
            throw refusal(
                    job,
                    (job.hasPeers()
                                    ? "has several nodes"
                                    : startsSteps
                                            ? "uses srun, which fails during a live migration"
                                            : "has private directories, which a requeue removes")
                            + "; it can move if all nodes have a checkpoint.directory");
        }
        if (directObstacle.isPresent() && (!needsStorage() || node.awaitsShutdown())) {
            throw refusal(job, "cannot change its node: " + directObstacle.get());
        }
        if (slurmJob.isPreempted()) { // it would get only the rest of its grace time
            throw refusal(job, "is being preempted, so it can only hibernate");
        }
    }

    /** Throws the first blocker of a forecast. Returns this check with the warnings of the forecast. */
    RequeueCheck require(NextStart next) throws OperatorException {
        List<Reason> all = new ArrayList<>(warnings);
        for (Reason finding : next.findings()) {
            if (finding.severity() == Reason.Severity.BLOCKER) {
                throw refusal(job, finding, "");
            }
            all.add(finding.withText("Slurm job " + slurmJob.handle() + " " + finding.text()));
        }
        return new RequeueCheck(job, slurmJob, proxy, node, directObstacle, all, idleLimit, startsSteps, keepsOutput);
    }

    /** Returns a blocker if Slurm's power saving could switch this node off during a move of the expected duration. */
    Optional<Reason> powerSavingBlocker(double moveMillis) {
        Duration needed = PowerSaving.HANDOVER_TIME.plusMillis(Math.round(2 * moveMillis));
        return idleLimit
                .filter(limit -> limit.compareTo(needed) <= 0)
                .map(limit -> Obstacle.SLURM.blocker("Slurm powers this node down " + limit.toSeconds()
                        + " s after the requeue, and the handover can take " + needed.toSeconds()
                        + " s; raise SuspendTime, or add the node to SuspendExcNodes"));
    }

    /** Returns why Slurm cannot requeue a job. The text continues a sentence about the job. */
    static Optional<Reason> obstacle(SlurmJob job, int parts, long nowMillis) {
        if (!job.isBatch()) {
            return Optional.of(ObstacleKind.INTERACTIVE.blocker("is interactive, and Slurm requeues only batch jobs"));
        }
        if (job.demands().isHeterogeneous()) {
            return Optional.of(ObstacleKind.HETEROGENEOUS.blocker("is heterogeneous"));
        }
        if (job.demands().nodeCount() > Math.max(1, parts)) {
            return Optional.of(ObstacleKind.NO_JOB_NETWORK.blocker("has several nodes, but no job network" + ADVICE));
        }
        if (job.demands().hasDevices()) {
            return Optional.of(ObstacleKind.GENERIC_RESOURCES.blocker("has generic resources, such as GPUs"));
        }
        if (!job.reservation().isEmpty()) {
            return Optional.of(ObstacleKind.RESERVATION.blocker("runs in the reservation " + job.reservation()));
        }
        if (!job.isRunning()) {
            String text = "is " + job.state().toLowerCase(Locale.ROOT);
            return Optional.of(
                    job.state().equals("SUSPENDED")
                            ? ObstacleKind.SUSPENDED.blocker(text)
                            : Obstacle.SLURM.blocker(text));
        }
        boolean isLate = job.times().endSeconds() != 0 && job.times().endSeconds() * 1000 <= nowMillis;
        return Optional.of(Obstacle.SLURM.blocker("has reached its time limit")).filter(_ -> isLate);
    }

    /** Returns whether Slurm appends to a job's output after a requeue. */
    static boolean keepsOutput(SlurmAllocation proxy, SlurmSettings settings) {
        String mode = proxy.variable("SLURM_OPEN_MODE");
        return mode.isEmpty() ? settings.appendsOutput() : mode.startsWith("a");
    }

    /**
     * Returns the other nodes on which Slurm could start the job now, by their names in Slurm.
     *
     * @param next the forecast of a migration
     * @param goesFirst whether the job may take room that Slurm keeps for a job that waits
     */
    Set<String> nodesWithRoom(SlurmContext context, NextStart next, boolean goesFirst) throws IOException {
        Set<String> excluded = context.slurm().names(context.slurm().excludedNodes(slurmJob));
        // For a job with one node, Slurm itself checks the reserved cores, except those of a maintenance.
        SiteReservations reserved = job.hasPeers() ? next.facts().reservations() : new SiteReservations(List.of());
        long nowSeconds = next.facts().nowSeconds();
        return next.facts().nodes().stream()
                .filter(to -> !to.name().equals(node.name())
                        && !slurmJob.isOn(to.name())
                        && !excluded.contains(to.name())
                        && next.conflictOn(to.name()).isEmpty()
                        && reserved.conflict(
                                        to.name(), nowSeconds, slurmJob.times().endSeconds())
                                .isEmpty()
                        && to.fits(slurmJob.demands().perNode(), node)
                        && (goesFirst || !to.isPlanned()))
                .map(SlurmNode::name)
                .collect(Collectors.toSet());
    }

    /** Returns the refusal for a job without room. {@code where} is such as {@code n2} or {@code another node}. */
    OperatorException noRoom(String where) {
        SlurmJob.Demands demands = slurmJob.demands().perNode();
        return refusal(
                job,
                "needs "
                        + (demands.isExclusive()
                                ? "a whole node"
                                : demands.processors() + (demands.processors() == 1 ? " CPU" : " CPUs"))
                        + " and " + ByteSize.of(demands.memoryBytes()) + " in partition " + demands.partition()
                        + ", and Slurm has no such room on " + where
                        + (job.hasPeers() ? ", outside of reservations" : ""));
    }

    RequeueRecord firstRecord(String target, Ticket ticket, boolean hasPlaceholder, long nowMillis) {
        return new RequeueRecord(
                job,
                RequeueRecord.Stage.PREPARING,
                target,
                target,
                slurmJob.demands().isExclusive()
                        ? 0
                        : Math.ceilDiv(slurmJob.demands().processors(), node.threadsPerCore()),
                slurmJob.restarts(),
                slurmJob.times().endSeconds() * 1000,
                slurmJob.isRequeueable(),
                "",
                ticket.addTo(""),
                slurmJob.demands().partition(),
                hasPlaceholder,
                0);
    }
}
