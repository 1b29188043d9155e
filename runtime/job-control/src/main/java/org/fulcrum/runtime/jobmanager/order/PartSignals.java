package org.fulcrum.runtime.jobmanager.order;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Sends a signal to the parts of a job, and follows a moving part to its next place. */
record PartSignals(JobAccess site, JobOrder<Integer> order) {
    /** A signal waits at most this time for the end of a move. */
    private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long KILL_PAUSE_NANOS = 250_000_000;

    /**
     * Returns the number of processes. The first part comes first, so that its script does not continue after the death
     * of another part. If a part has no report, the others get the signal, and the order fails.
     */
    int send() throws OperatorException {
        FoundJob job = FoundJob.of(order.job(), order.isForAllParts(), site);
        if (job.first().checkpoint() != null) { // the restart would take the signal back
            job.requireAllParts("; the job restarts from its checkpoint, so send the signal again then");
        }
        CompletableFuture<Integer> ofFirst = CompletableFuture.completedFuture(signalWithRetries(job.first()));
        int count = Answers.await(job.rows().stream()
                .skip(1)
                .filter(part -> part.ended() == null || part.stored() != null)
                .map(part -> Answers.onNewThread(() -> signalUnlessEnded(part)))
                .reduce(ofFirst, (a, b) -> a.thenCombine(b, Integer::sum)));
        job.requireAllParts("; only the other parts have got the signal");
        return count;
    }

    /** A further part may end with the first part. */
    private int signalUnlessEnded(JobRow part) throws OperatorException {
        try {
            return signalWithRetries(part);
        } catch (OperatorException refused) {
            if (site.knownJob(part.id()).ended() == null) {
                throw refused;
            }
            return 0;
        }
    }

    private int signalWithRetries(JobRow known) throws OperatorException {
        long deadline = System.nanoTime() + KILL_TIMEOUT_NANOS;
        for (JobRow job = known; ; job = findAgain(job)) {
            boolean isLastTry = System.nanoTime() - deadline >= 0;
            try {
                return signalOnce(job);
            } catch (OperatorException refused) {
                if (isLastTry || !Set.of(Jobs.BUSY_CODE, "not-stored").contains(refused.code())) {
                    throw refused;
                }
            }
            LockSupport.parkNanos(KILL_PAUSE_NANOS);
        }
    }

    /** The last home may be switched off as soon as the part has left it. */
    private JobRow findAgain(JobRow part) throws OperatorException {
        try {
            return site.knownJob(part.key());
        } catch (OperatorException silentHome) {
            return site.knownJob(part.id());
        }
    }

    private int signalOnce(JobRow part) throws OperatorException {
        boolean isStored = part.state().equals(JobRow.STORED) || part.ended() != null && part.stored() != null;
        if (!isStored) {
            FoundJob.requireLiving(part);
        }
        return site.ask(isStored ? site.storingNode() : part.home(), order.forPart(part.key()));
    }
}
