package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a proxy must start its script, or must wait for a job that has started before. Thread-safe. */
final class AwaitedJobs {
    private static final Logger LOG = LoggerFactory.getLogger(AwaitedJobs.class);

    private final SlurmContext context;
    private final AtomicBoolean isStoreFailing = new AtomicBoolean();

    AwaitedJobs(SlurmContext context) {
        this.context = context;
    }

    /**
     * A job for which a proxy must wait. With {@code restarts}, the job has died, and continues from its checkpoint.
     */
    record Awaited(String id, boolean restarts) {}

    /**
     * Returns the job of a proxy that starts after a requeue.
     *
     * @param mayBeProtected whether the job has asked for checkpoints, which may precede its ticket
     * @throws OperatorException {@code not-now} while the last copy of a protected job may still run, or while the
     *     checkpoint directory with the job's image cannot be read
     */
    Optional<Awaited> afterRequeue(String slurmId, int uid, boolean mayBeProtected)
            throws IOException, OperatorException {
        Optional<SlurmJob> job = context.slurm().job(slurmId);
        Optional<Ticket> ticket = job.flatMap(Ticket::of);
        if (ticket.isEmpty() && job.filter(found -> found.restarts() == 0).isPresent()) {
            return Optional.empty(); // sbatch has passed on the variables of a requeued job
        }
        boolean expectsImage = mayBeProtected
                || ticket.filter(found -> found.isOpen() || found.isProtected()).isPresent();
        try {
            return find(
                    slurmId,
                    uid,
                    job.filter(found -> found.demands().nodeCount() > 1).isPresent(),
                    ticket);
        } catch (StoreFailure e) {
            if (!expectsImage) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "a requeued job without a handover starts again, without a search for its image: {}",
                        e.getMessage());
                if (ticket.isPresent()) {
                    context.tickets().remove(slurmId, ticket.get().job(), false);
                }
                return Optional.empty();
            }
            if (job.isPresent() && context.tickets().requeueIfLate(job.get())) {
                LOG.warn(LogEvent.SLURM_FAILED, "Slurm job {} is requeued: {}", slurmId, e.getMessage());
            }
            throw later(e);
        }
    }

    private Optional<Awaited> find(String slurmId, int uid, boolean hasSeveralNodes, Optional<Ticket> ticket)
            throws IOException, OperatorException, StoreFailure {
        if (hasSeveralNodes
                && ticket.map(Ticket::isOfRestart).orElse(true)
                && discardLoneFirstPart(slurmId, uid, ticket)) {
            return Optional.empty();
        }
        // Somebody has requeued a job that has timed out. It continues if its image still exists.
        boolean hasTimedOut =
                ticket.filter(found -> found.state() == Ticket.State.TIMEOUT).isPresent();
        if (ticket.filter(Ticket::isOpen).isPresent() && !hasTimedOut) {
            return ticket.map(open -> new Awaited(open.job(), open.isOfRestart()));
        }
        Optional<String> protectedId =
                ticket.filter(found -> found.isProtected() || hasTimedOut).map(Ticket::job);
        if (protectedId.isPresent() && !context.canStore()) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(),
                    "the job may have a checkpoint, but this node has no checkpoint.directory");
        }
        // A controller that has crashed may have lost the ticket.
        List<StoreEntry> entries = protectedId.isPresent()
                ? list(protectedId.get(), uid).stream()
                        .filter(entry -> entry.user().uid() == uid)
                        .toList()
                : entriesOf(slurmId, uid);
        Optional<StoreEntry> stored = entries.stream().filter(StoreEntry::isJob).findFirst();
        if (stored.isPresent()) {
            return Optional.of(new Awaited(stored.get().jobId(), protectedId.isPresent() && !hasTimedOut));
        }

        Optional<String> home = entries.stream()
                .filter(AwaitedJobs::mayBecomeJob)
                .map(entry -> entry.lease().map(ImageLease::node).orElse(""))
                .findFirst()
                .or(() -> protectedId.flatMap(context.ports().site()::livingHome));
        if (home.isPresent()) {
            context.peers().reportChange(List.of(SlurmController.slurmName(home.get())), slurmId);
            throw new OperatorException("not-now", "the last copy of the job may still run");
        }
        if (ticket.isPresent()) {
            context.tickets().remove(slurmId, ticket.get().job(), hasTimedOut);
        }
        return Optional.empty();
    }

    /**
     * Ends a protected job that has only an image of its first part, because it was requeued while it got its guards.
     * The further parts ran meanwhile, and have ended with their allocation. Returns false for any other job.
     */
    private boolean discardLoneFirstPart(String slurmId, int uid, Optional<Ticket> ticket)
            throws IOException, OperatorException, StoreFailure {
        Optional<StoredJob> label = entriesOf(slurmId, uid).stream()
                .filter(StoreEntry::isJob)
                .findFirst()
                .flatMap(StoreEntry::label);
        // Without an open ticket, the further parts of a hibernated job may have resumed already.
        Optional<Job> lone = label.map(StoredJob::job)
                .filter(job ->
                        job.awaitsFirstGuard() || ticket.filter(Ticket::isOpen).isPresent());
        if (lone.isEmpty() || context.images().isWhole(label.orElseThrow())) {
            return false;
        }
        context.tickets().remove(slurmId, lone.get().id(), true);
        try {
            context.images().end(lone.get().id(), SIGKILL);
        } catch (OperatorException e) {
            throw new OperatorException("not-now", "the job must start again, but " + e.getMessage());
        }
        return true;
    }

    /** A listing may miss a lease that is being renamed. */
    static boolean mayBecomeJob(StoreEntry entry) {
        return entry.lease()
                .map(lease -> lease.stage() == ImageLease.Stage.GUARDED)
                .orElse(entry.label().isPresent());
    }

    /** Returns the job of a proxy whose script was killed, if that was the first step of its protection. */
    Optional<Awaited> afterKill(String slurmId, int uid) throws OperatorException {
        try {
            return entriesOf(slurmId, uid).stream()
                    .filter(StoreEntry::isJob)
                    .findFirst()
                    .map(entry -> new Awaited(entry.jobId(), false));
        } catch (StoreFailure e) {
            throw later(e);
        }
    }

    /** The checkpoint directory cannot be read. */
    private static final class StoreFailure extends Exception {
        private static final long serialVersionUID = 1;

        StoreFailure(OperatorException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** After any other error than {@code not-now}, a proxy decides by the ticket alone, or gives up after 30 min. */
    private OperatorException later(StoreFailure failure) {
        if (!isStoreFailing.getAndSet(true)) {
            LOG.warn(
                    LogEvent.SLURM_FAILED,
                    "a requeued job waits for the checkpoint directory, where it may be stored: {}",
                    failure.getMessage());
        }
        return new OperatorException("not-now", "the job may be stored, but " + failure.getMessage());
    }

    private List<StoreEntry> list(String jobId, int uid) throws StoreFailure {
        try {
            List<StoreEntry> entries = context.images().entries(jobId);
            for (StoreEntry entry : entries) {
                // A damaged label of another job must not keep all requeued jobs of its user waiting.
                if (entry.isUnreadable() && entry.mayBelongTo(uid)) {
                    throw new OperatorException(
                            Obstacle.STORAGE.code(), entry.name() + " cannot be read: " + entry.problem());
                }
            }
            isStoreFailing.set(false);
            return entries;
        } catch (OperatorException e) {
            throw new StoreFailure(e);
        }
    }

    /** The youngest job is first. */
    private List<StoreEntry> entriesOf(String slurmId, int uid) throws StoreFailure {
        return list("", uid).stream()
                .filter(entry -> entry.label()
                        .map(StoredJob::job)
                        .filter(job -> job.slurmId().equals(slurmId) && job.uid() == uid && job.position() == 0)
                        .isPresent())
                .sorted(Comparator.comparingLong(
                        entry -> -entry.label().orElseThrow().job().startedMillis()))
                .toList();
    }
}
