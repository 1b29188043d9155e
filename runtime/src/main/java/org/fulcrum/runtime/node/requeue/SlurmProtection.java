package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a job of Slurm can be protected, and whether it can get a checkpoint now. Thread-safe. */
public final class SlurmProtection {

    /** The variable with which a user asks for checkpoints. */
    static final String VARIABLE = "FULCRUM_PROTECT";

    private static final Logger LOG = LoggerFactory.getLogger(SlurmProtection.class);
    private static final Duration SETTINGS_AGE = Duration.ofSeconds(10);
    private static final String SRUN = "srun, whose tasks run outside the job";

    private final Requeue.Context context;
    private final ClusterFacts cluster;
    private final ProtectedEnds ends;

    SlurmProtection(Requeue.Context context, ClusterFacts cluster, ProtectedEnds ends) {
        this.context = context;
        this.cluster = cluster;
        this.ends = ends;
    }

    /** Returns whether a job is of Slurm, and has no proxy that would follow it to its first checkpoint. */
    public boolean forbids(Job job) {
        return job.isOfSlurm()
                && BatchProxy.find(context.self(), job)
                        .filter(proxy -> !proxy.variable(VARIABLE).isEmpty())
                        .isEmpty();
    }

    /** Must precede the first checkpoint of a job. Writes the ticket, or returns why the job cannot be protected. */
    public Optional<String> begin(Job job) {
        if (!job.isOfSlurm()) {
            return Optional.empty();
        }
        try {
            BatchProxy proxy =
                    BatchProxy.find(context.self(), job).orElseThrow(() -> new IOException("its proxy has ended"));
            SlurmJob slurmJob = SlurmController.job(job.slurmId())
                    .filter(found -> found.owner().uid() == job.uid())
                    .orElseThrow(() -> new IOException("the controller does not know the job"));
            SlurmSettings settings = cluster.settings().get(SETTINGS_AGE);
            Optional<String> obstacle = obstacle(
                    slurmJob,
                    job.isPart(),
                    RequeueCheck.keepsOutput(proxy, settings),
                    RequeueCheck.script(settings, context.self(), job));
            if (obstacle.isEmpty()) {
                SlurmController.change(
                        job.slurmId(),
                        now -> List.of(TicketSettings.comment(now, Ticket.ofProtected(slurmJob, job.id()))));
            }
            return obstacle;
        } catch (IOException e) {
            return Optional.of(Failures.describe(e));
        }
    }

    /** Returns why a requeue could not continue a job from a checkpoint. */
    static Optional<String> obstacle(SlurmJob job, boolean hasNetwork, boolean keepsOutput, String script) {
        if (job.demands().nodeCount() > 1) {
            return Optional.of("it has several nodes");
        }
        if (hasNetwork) {
            return Optional.of("it has a job network; submit it with FULCRUM_NETWORK=off");
        }
        if (!job.isRequeueable()) {
            return Optional.of("Slurm may not requeue it; submit it with --requeue");
        }
        if (!keepsOutput) {
            return Optional.of("a requeue would truncate its output; submit it with --open-mode=append");
        }
        if (HandoverWarnings.containsSrun(script)) {
            return Optional.of("its script contains " + SRUN);
        }
        return RequeueCheck.obstacle(job, 0, System.currentTimeMillis()).map("it "::concat);
    }

    /** Takes {@link #begin} back, because the first checkpoint has failed. */
    public void cancel(Job job) {
        try {
            if (job.isOfSlurm()) {
                Tickets.remove(job.slurmId(), job.id());
            }
        } catch (IOException e) {
            LOG.debug("the next proxy of job {} must remove its ticket", job.id(), e);
        }
    }

    /** Returns why a job must not get a checkpoint now. Does not ask the controller. */
    public Optional<String> checkpointObstacle(Job job) {
        if (!job.isOfSlurm()) {
            return Optional.empty();
        }
        if (JobGroups.isFrozen(job.firstPid())) {
            return Optional.of("it is suspended");
        }
        if (ends.isGivenUp(job)) {
            return Optional.of(ProtectedEnds.REQUEUED);
        }
        return Optional.of("it runs " + SRUN)
                .filter(_ -> context.jobs().members(job).stream()
                        .anyMatch(pid -> ProcFs.status(pid, "Name").equals(Optional.of("srun"))));
    }
}
