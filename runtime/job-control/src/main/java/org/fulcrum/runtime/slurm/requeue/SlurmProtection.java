package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.HandoverWarnings;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a job of Slurm can be protected, and whether it can get a checkpoint now. Thread-safe. */
public final class SlurmProtection {

    /** The variable with which a user asks for checkpoints. */
    static final String VARIABLE = "FULCRUM_PROTECT";

    private static final Logger LOG = LoggerFactory.getLogger(SlurmProtection.class);
    static final Duration SETTINGS_AGE = Duration.ofSeconds(10);
    private static final String ADVICE = "; submit it with FULCRUM_NETWORK=on";

    static final String SRUN = "srun, whose tasks run outside the job" + ADVICE;

    private final SlurmContext context;
    private final ProtectedEnds ends;

    SlurmProtection(SlurmContext context, ProtectedEnds ends) {
        this.context = context;
        this.ends = ends;
    }

    /** Returns whether a job is of Slurm, and has no proxy that would follow it to its first checkpoint. */
    public boolean forbids(Job job) {
        return job.isOfSlurm()
                && context.local()
                        .allocationOf(job)
                        .filter(proxy -> !proxy.variable(VARIABLE).isEmpty())
                        .isEmpty();
    }

    /** Returns the lines for the output of a script that starts. */
    static List<String> warnings(SlurmAllocation proxy) {
        List<String> lines = new ArrayList<>();
        if (proxy.variable(VARIABLE).isEmpty()) {
            return lines;
        }
        if (proxy.followsRequeue()) {
            lines.add(
                    "Slurm has requeued the job, which has no usable checkpoint, so its script starts from the beginning");
        }
        try {
            if (!proxy.sharedOutputs().isEmpty()) {
                lines.add(
                        "the tasks of this array share their output, so a restart can repeat lines in it; use %a in its name");
            }
        } catch (IOException e) {
            LOG.debug("the start of the protection reports this failure", e);
        }
        return lines;
    }

    /**
     * Must precede the first checkpoint of a job, and writes its ticket. Returns the protection with the exceptions
     * that Slurm needs.
     *
     * @throws IOException why the job cannot be protected
     */
    public Protection begin(Job job, Protection wanted) throws IOException {
        if (!job.isOfSlurm()) {
            return wanted;
        }
        SlurmAllocation proxy =
                context.local().allocationOf(job).orElseThrow(() -> new IOException("its proxy has ended"));
        if (proxy.hasOwnIds()) {
            throw new IOException("it " + RequeueCheck.OWN_IDS);
        }
        SlurmJob slurmJob = context.slurm()
                .job(job.slurmId())
                .filter(found -> found.owner().uid() == job.uid())
                .orElseThrow(() -> new IOException("the controller does not know the job"));
        SlurmSettings settings = context.cluster().settings().get(SETTINGS_AGE);
        Optional<Reason> obstacle = obstacle(
                slurmJob,
                job.parts(),
                settings.release(),
                RequeueCheck.keepsOutput(proxy, settings),
                context.local().script(settings, job.slurmId()),
                context.clock().epochMillis());
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get().text());
        }
        if (Ticket.of(slurmJob)
                .filter(ticket -> ticket.isOpen() || ticket.restarts() == slurmJob.restarts())
                .isPresent()) {
            throw new IOException("its allocation already has a job that has moved or is protected");
        }
        List<String> exceptions = Stream.concat(wanted.exceptions().stream(), proxy.sharedOutputs().stream())
                .toList();
        context.slurm()
                .change(
                        job.slurmId(),
                        now -> List.of(TicketSettings.comment(now, Ticket.ofProtected(slurmJob, job.id()))));
        return new Protection(wanted.intervalMillis(), exceptions);
    }

    /** Returns why a requeue could not continue a job from a checkpoint. {@code release} is Slurm's. */
    static Optional<Reason> obstacle(
            SlurmJob job, List<Part> parts, int release, boolean keepsOutput, String script, long nowMillis) {
        if (!job.isRequeueable()) {
            return Optional.of(ObstacleKind.NO_REQUEUE.blocker("Slurm may not requeue it; submit it with --requeue"));
        }
        if (!keepsOutput) {
            return Optional.of(
                    Obstacle.SLURM.blocker("a requeue would truncate its output; submit it with --open-mode=append"));
        }
        return RequeueCheck.obstacle(job, job.demands().nodeCount(), nowMillis)
                .or(() -> RequeueCheck.sharesObstacle(parts, release).map(Obstacle.SLURM::blocker))
                .map(cause -> cause.withText("it " + cause.text()))
                .or(() -> parts.isEmpty() ? obstacleWithoutNetwork(job, script) : Optional.empty());
    }

    private static Optional<Reason> obstacleWithoutNetwork(SlurmJob job, String script) {
        if (job.demands().nodeCount() > 1) {
            return Optional.of(ObstacleKind.MULTI_NODE.blocker("it has several nodes, but no job network" + ADVICE));
        }
        return Optional.of(ObstacleKind.SCRIPT_WITH_SRUN.blocker("its script contains " + SRUN))
                .filter(_ -> HandoverWarnings.containsSrun(script));
    }

    /** Takes {@link #begin} back, because the job stays unprotected. */
    public void cancel(Job job) {
        try {
            if (job.isOfSlurm()) {
                context.slurm()
                        .change(
                                job.slurmId(),
                                now -> Ticket.of(now)
                                        .filter(ticket -> ticket.job().equals(job.id()) && !ticket.isOpen())
                                        .map(_ -> List.of("AdminComment=" + Ticket.without(now.adminComment())))
                                        .orElse(List.of()));
            }
        } catch (IOException e) {
            LOG.debug("the next proxy of job {} must remove its ticket", job.id(), e);
        }
    }

    /** Returns why a job must not get a checkpoint now. */
    public Optional<String> checkpointObstacle(Job job) {
        if (!job.isOfSlurm()) {
            return Optional.empty();
        }
        if (context.local().isFrozen(job)) {
            return Optional.of("it is suspended");
        }
        try {
            if (ends.mayBeSignalled(job)) {
                return Optional.of(ProtectedEnds.REQUEUED);
            }
        } catch (IOException e) {
            return Optional.of("the daemon has restarted, and cannot ask Slurm whether it has requeued the job: "
                    + e.getMessage());
        }
        return Optional.of("it runs " + SRUN)
                .filter(_ -> context.local().hasSrunOfSite(context.jobs().members(job)));
    }
}
