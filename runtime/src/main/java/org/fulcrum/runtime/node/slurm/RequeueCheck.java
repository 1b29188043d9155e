package org.fulcrum.runtime.node.slurm;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.PowerSaving;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmSettings;

/**
 * Checks whether Slurm can give a running job a new allocation, and on which nodes. Asks the controller.
 *
 * @param idleLimit time after which Slurm switches this node off if it has no allocation
 */
record RequeueCheck(SlurmJob slurmJob, BatchProxy proxy, List<Reason> warnings, Optional<Duration> idleLimit) {
    private static final String AS_GUESTS = "; its processes can still move as guests";

    static OperatorException refusal(Job job, String cause) {
        return new OperatorException(Obstacle.SLURM.code(), "Slurm job " + job.slurmId() + " " + cause);
    }

    /** Does the checks that need no controller. */
    static BatchProxy localChecks(String self, Job job, LocalJobs jobs) throws OperatorException {
        BatchProxy proxy = BatchProxy.find(self, job.slurmId(), job.uid())
                .orElseThrow(() -> refusal(
                        job,
                        "has no batch script with Fulcrum's proxy on this node; see docs/administrators/slurm.md"
                                + AS_GUESTS));
        if (JobGroups.isFrozen(proxy.pid())) {
            throw refusal(job, "is suspended");
        }
        if (proxy.job().hasRunningStep()) {
            throw refusal(job, "has a running srun" + AS_GUESTS);
        }
        Set<Integer> others = proxy.followers();
        others.removeAll(jobs.members(job));
        for (int pid : others) {
            if (ProcessId.of(pid).isAlive()
                    && !ProcFs.status(pid, "Name").orElse("fulcrum-").startsWith("fulcrum-")) {
                throw refusal(job, "has process " + pid + ", which is no part of job " + job.id() + AS_GUESTS);
            }
        }
        return proxy;
    }

    /** Does all checks, and throws the first obstacle. */
    static RequeueCheck of(String self, Job job, LocalJobs jobs) throws OperatorException, IOException {
        SlurmJob slurmJob = SlurmController.job(job.slurmId())
                .filter(found -> found.uid() == job.uid())
                .orElseThrow(() -> refusal(job, "is unknown to the controller"));
        Optional<String> obstacle = obstacle(slurmJob);
        if (obstacle.isPresent()) {
            throw refusal(job, obstacle.get() + AS_GUESTS);
        }
        BatchProxy proxy = localChecks(self, job, jobs);
        SlurmSettings settings = SlurmController.settings();
        List<SlurmSettings.Problem> problems = settings.handoverObstacles(self);
        if (!problems.isEmpty()) {
            throw refusal(job, "cannot change its node: " + problems.getFirst().describe());
        }
        String mode = proxy.variable("SLURM_OPEN_MODE");
        if (mode.isEmpty() ? !settings.appendsOutput() : !mode.startsWith("a")) {
            throw refusal(
                    job,
                    "would lose its output in a requeue; set JobFileAppend=1, and submit without --open-mode=truncate");
        }
        SlurmNode node =
                SlurmController.node(self).orElseThrow(() -> refusal(job, "runs on a node that Slurm does not know"));
        Optional<String> shutdown = shutdownObstacle(node);
        if (shutdown.isPresent()) {
            throw refusal(job, "cannot change its node: " + shutdown.get());
        }
        List<Reason> warnings = Stream.of(
                        settings.handoverRisks().stream()
                                .map(SlurmSettings.Problem::describe)
                                .toList(),
                        HandoverWarnings.ofScript(script(settings, self, job)),
                        HandoverWarnings.ofBindings(proxy))
                .flatMap(List::stream)
                .map(text -> Reason.warning(Obstacle.SLURM.code(), text))
                .toList();
        return new RequeueCheck(slurmJob, proxy, warnings, PowerSaving.idleLimit(settings, node));
    }

    /** After the requeue, Slurm takes the node for idle while the processes are still there. */
    static Optional<String> shutdownObstacle(SlurmNode node) {
        String cause = " " + node.name() + " at the requeue, before the processes have left; ";
        if (node.awaitsReboot()) {
            return Optional.of("Slurm would reboot" + cause + "run `scontrol cancel_reboot " + node.name()
                    + "`, and order the reboot after the move");
        }
        return node.awaitsPowerDown()
                ? Optional.of("Slurm would power down" + cause + "run `scontrol update NodeName=" + node.name()
                        + " State=RESUME`, and order the power-down after the move")
                : Optional.empty();
    }

    /** Returns a blocker if Slurm's power saving could switch this node off during a move of the expected duration. */
    Optional<Reason> powerSavingBlocker(double moveMillis) {
        Duration needed = Requeue.START_TIMEOUT.plusMillis(Math.round(2 * moveMillis));
        return idleLimit
                .filter(limit -> limit.compareTo(needed) <= 0)
                .map(limit -> Obstacle.SLURM.blocker("Slurm powers this node down " + limit.toSeconds()
                        + " s after the requeue, and the handover can take " + needed.toSeconds()
                        + " s; raise SuspendTime, or add the node to SuspendExcNodes"));
    }

    private static Optional<String> obstacle(SlurmJob job) {
        if (!job.isBatch()) {
            return Optional.of("is interactive, and Slurm requeues only batch jobs");
        }
        if (job.nodeCount() > 1 || job.isHeterogeneous()) {
            return Optional.of("has several nodes or parts");
        }
        if (job.hasDevices()) {
            return Optional.of("has generic resources, such as GPUs");
        }
        if (!job.reservation().isEmpty()) {
            return Optional.of("runs in the reservation " + job.reservation());
        }
        return job.isRunning()
                ? Optional.empty()
                : Optional.of("is " + job.state().toLowerCase(Locale.ROOT));
    }

    private static String script(SlurmSettings settings, String self, Job job) {
        return KernelFiles.read(settings.spoolDirectory(self)
                .resolve("job%05d".formatted(Long.parseLong(job.slurmId())), "slurm_script"));
    }

    /** Returns the other nodes on which Slurm could start the job now, by their names in Slurm. */
    Map<String, SlurmNode> nodesWithRoom(String self) throws IOException {
        List<SlurmNode> nodes = SlurmController.nodes();
        Set<String> excluded = SlurmController.names(slurmJob.excludedNodes());
        return nodes.stream()
                .filter(from -> from.name().equals(SlurmController.slurmName(self)))
                .flatMap(from -> nodes.stream()
                        .filter(to -> !to.equals(from) && !excluded.contains(to.name()) && to.fits(slurmJob, from)))
                .collect(Collectors.toMap(SlurmNode::name, node -> node));
    }

    /** Returns what the job needs, such as {@code 4 processors and 800 MB in partition batch}. */
    String needs() {
        return (slurmJob.isExclusive()
                        ? "a whole node"
                        : slurmJob.processors() + (slurmJob.processors() == 1 ? " processor" : " processors"))
                + " and " + slurmJob.memoryBytes() / 1_000_000 + " MB in partition " + slurmJob.partition();
    }

    RequeueRecord firstRecord(Job job, String target, SlurmNode node) {
        return new RequeueRecord(
                job,
                RequeueRecord.Stage.PREPARING,
                target,
                target,
                slurmJob.isExclusive() ? 0 : Math.ceilDiv(slurmJob.processors(), node.threadsPerCore()),
                slurmJob.restarts(),
                slurmJob.timeLeft()
                        .map(left -> System.currentTimeMillis() + left.toMillis())
                        .orElse(0L),
                slurmJob.isRequeueable(),
                "");
    }
}
