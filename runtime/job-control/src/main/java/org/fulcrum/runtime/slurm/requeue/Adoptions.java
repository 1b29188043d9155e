package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;

/**
 * Gives a stored job to a new Slurm job of the same user, after its own Slurm job has ended. Each step can be repeated.
 * Thread-safe.
 */
public record Adoptions(SlurmContext context) {
    /** The variable with which a user names the stored job. */
    static final String VARIABLE = "FULCRUM_RESUME";

    /** The variable that carries {@code resume --force} to the new Slurm job. */
    static final String FORCE_VARIABLE = "FULCRUM_RESUME_FORCE";

    /** Returns how a user continues a job that Slurm no longer has. */
    public static String advice(Job job) {
        return "its user can continue it with `sbatch "
                + (job.hasPeers() ? "--nodes=" + job.parts().size() + " " : "") + "--export=ALL," + VARIABLE + "="
                + Job.wholeId(job.id()) + " --wrap=false` and the options for its CPUs, memory and time";
    }

    /**
     * Lets a job resume in the allocation of a proxy. Returns why that is refused.
     *
     * @throws OperatorException if the checkpoint directory fails
     */
    Optional<String> adopt(String jobId, String slurmId, int uid, boolean acceptsChangedFiles)
            throws IOException, OperatorException {
        Optional<Job> stored =
                jobId.matches("j-[a-z0-9]{12}") ? entryOf(jobId, uid).map(Adoptions::jobIn) : Optional.empty();
        if (stored.isEmpty()) {
            return Optional.of("it names no stored job of this user; see `fulcrum jobs`");
        }
        Job job = stored.get();
        if (!job.isOfSlurm()) {
            return Optional.of("the stored job is no Slurm job; use `fulcrum resume`");
        }
        SlurmJob next = context.slurm()
                .job(slurmId)
                .orElseThrow(() -> new IOException("the controller does not know job " + slurmId));
        Optional<String> obstacle = obstacle(job, context.slurm().job(job.slurmId()), next);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        // The first part is the last one, because its label decides about the whole job.
        for (int position = Math.max(1, job.parts().size()) - 1; position >= 0; position--) {
            Optional<StoreEntry> part = entryOf(job.idOfPart(position), uid);
            if (part.isEmpty()) {
                return Optional.of("the part " + job.idOfPart(position) + " is not stored");
            }
            context.moves()
                    .storage()
                    .relabel(
                            part.get(),
                            part.get()
                                    .label()
                                    .orElseThrow()
                                    .with(jobIn(part.get()).withSlurmId(slurmId))
                                    .withTimeout(List.of()));
            context.moves().storage().setCancelled(part.get(), false);
        }
        context.slurm().change(slurmId, now -> settings(job, now, acceptsChangedFiles));
        return Optional.empty();
    }

    /**
     * Returns the settings that give the Slurm job {@code next} a ticket. An existing ticket stays, because it counts
     * the job's total time, and a user can ask for an adoption in the job's own allocation.
     */
    static List<String> settings(Job job, SlurmJob next, boolean acceptsChangedFiles) {
        if (Ticket.of(next).isPresent()) {
            return List.of();
        }
        Ticket ticket = Ticket.issue(
                        next,
                        job.id(),
                        Ticket.State.QUEUED,
                        job.isProtected() ? Set.of(Ticket.Flag.PROTECTED) : Set.of(),
                        next.times().startSeconds() * 1000)
                .withRestarts(next.restarts() - 1);
        return List.of(TicketSettings.comment(next, acceptsChangedFiles ? ticket.with(Ticket.Flag.FORCE) : ticket));
    }

    /** Returns why the Slurm job {@code next} must not take a job. */
    static Optional<String> obstacle(Job job, Optional<SlurmJob> former, SlurmJob next) {
        if (next.owner().uid() != job.uid()
                || Ticket.of(next)
                        .filter(ticket ->
                                !ticket.job().equals(job.id()) || !job.slurmId().equals(next.id()))
                        .isPresent()) {
            return Optional.of("this allocation belongs to another job");
        }
        Optional<SlurmJob> own =
                former.filter(found -> !found.id().equals(next.id()) && StoredSlurmJobs.isRecordOf(job, found));
        if (own.filter(found -> !found.isOver()).isPresent()) {
            return Optional.of("Slurm still has the stored job as " + job.slurmId() + "; use `fulcrum resume`");
        }
        if (own.filter(found -> StoredSlurmJobs.careFor(found) == StoredSlurmJobs.Care.END)
                .isPresent()) {
            return Optional.of("the stored job has used up its time");
        }
        int nodes = Math.max(1, job.parts().size());
        return Optional.of("the stored job needs --nodes=" + nodes)
                .filter(_ -> next.demands().nodeCount() != nodes);
    }

    private Optional<StoreEntry> entryOf(String id, int uid) throws OperatorException {
        return context.images().imageOf(id).filter(entry -> jobIn(entry).uid() == uid);
    }

    private static Job jobIn(StoreEntry entry) {
        return entry.label().orElseThrow().job();
    }
}
