package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;

/**
 * The last steps of a {@link Requeue}. They complete its result, and remove what it has left in Slurm and on the node.
 */
record RequeueEnd(RequeueState state) {
    void finish(Optional<SlurmJob> living) throws IOException {
        boolean hasResumed = living.filter(found -> found.isOn(state.record().target())
                        && (hasResumedHere()
                                || Ticket.of(found).filter(Ticket::isOpen).isEmpty()))
                .isPresent();
        if (hasResumed
                && state.result() instanceof MoveResult.Moved(MoveCost cost, List<Reason> _)
                && cost.to().equals(Job.STORAGE)) {
            double totalMillis = (double) state.totalMillis();
            state.setResult(new MoveResult.Moved(
                    new MoveCost(cost.from(), state.record().target(), cost.bytes(), totalMillis, (double)
                            (state.context().clock().epochMillis()
                                    - state.record().pausedMillis()))));
        }
        state.store(state.record().with(RequeueRecord.Stage.DONE));
        state.context().reached(SlurmFaultPoint.SLURM_MOVED);
    }

    void cleanUp(RequeueRules.Answer answer, Optional<SlurmJob> living) throws IOException {
        state.context().local().removeDetached(state.job());
        if (answer instanceof RequeueRules.Answer.Silence) {
            throw new IOException(state.trouble());
        }
        if (!state.record().drainReason().isEmpty()) {
            state.context().slurm().drain(state.context().self(), state.record().drainReason());
        }
        state.context().local().keepOpen(state.job().id(), false);
        state.turn().pass();
        Ticket ticket = state.ticket();
        boolean isLatest = living.flatMap(Ticket::of)
                .filter(stored -> stored.isOpen() && stored.restarts() > ticket.restarts())
                .isEmpty();
        if (isLatest && !state.record().firstTarget().equals(Job.STORAGE)) {
            state.reservation().remove(living);
        }
        // The node that resumes a stored job in a new allocation settles its ticket.
        boolean isSettledByResume = hasResumedHere()
                || living.filter(this::isLeftToARestart).isPresent()
                || state.fate() == JobProcesses.Fate.IS_STORED
                        && living.filter(found -> found.restarts() > ticket.restarts()
                                        || !found.isOn(state.context().self()))
                                .isPresent();
        if (isLatest && living.isPresent() && !isSettledByResume) {
            settle(ticket);
            state.context().peers().wakeFurtherParts(living.get());
        }
        state.context().slurmPorts().records().delete(state.job().id());
    }

    private boolean hasResumedHere() {
        return state.record().isPaused() && state.fate() == JobProcesses.Fate.HAS_LEFT;
    }

    /** A protected job can die during its handover. The handover's end time then belongs to an earlier allocation. */
    private boolean isLeftToARestart(SlurmJob slurmJob) {
        if (state.fate() == JobProcesses.Fate.HAS_ENDED) {
            return state.job().isProtected()
                    && slurmJob.restarts() > state.ticket().restarts();
        }
        return state.context().jobs().running().stream()
                .anyMatch(job -> job.id().equals(state.job().id())
                        && job.epoch() > state.job().epoch());
    }

    private void settle(Ticket ticket) throws IOException {
        if (state.record().ticketText().isEmpty()) { // release 0.2 has begun the handover
            state.context()
                    .slurm()
                    .change(
                            state.job().slurmId(),
                            now -> now.isRequeueable() && !state.record().wasRequeueable()
                                    ? List.of("Requeue=0")
                                    : List.of());
            return;
        }
        state.context()
                .tickets()
                .settle(
                        state.job().slurmId(),
                        ticket,
                        state.record().endMillis(state.context().clock().epochMillis()));
    }
}
