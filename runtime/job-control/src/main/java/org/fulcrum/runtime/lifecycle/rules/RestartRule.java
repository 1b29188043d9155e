package org.fulcrum.runtime.lifecycle.rules;

import java.util.Comparator;
import java.util.Optional;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.LastAttempt;
import org.fulcrum.runtime.lifecycle.SharedFacts;
import org.fulcrum.runtime.lifecycle.StartRule;

/** Resumes the stored jobs that wait for room, and the protected jobs that have died. Slurm starts its own jobs. */
public final class RestartRule implements StartRule {
    /** A new protected job is stored for a moment. Its own node resumes it, unless that takes longer than this time. */
    private static final long OWN_RESUME_MILLIS = 30_000;

    @Override
    public JobOperation operation() {
        return JobOperation.RESTART;
    }

    @Override
    public Optional<Long> dueMillis(JobStatus status, SharedFacts facts) {
        return currentListing(status, facts, operation())
                .flatMap(listing -> status.image().filter(image -> mustResume(image, listing)))
                .map(_ -> AT_ONCE);
    }

    /** Returns the latest listing, unless it has begun before the last attempt had ended. */
    static Optional<SharedFacts.Listing> currentListing(JobStatus status, SharedFacts facts, JobOperation operation) {
        return facts.listing()
                .filter(listing -> status.lastAttempt(operation)
                        .filter(last -> last.endedMillis() >= listing.millis())
                        .isEmpty());
    }

    private static boolean mustResume(StoreEntry image, SharedFacts.Listing listing) {
        return image.label()
                        .filter(label -> label.resumesAutomatically()
                                && !label.job().isOfSlurm()
                                && label.memoryBytes() < listing.maxFreeBytes()
                                && !isStarting(label, listing.epochMillis()))
                        .isPresent()
                && image.lease()
                        .filter(lease -> lease.stage() != ImageLease.Stage.RESUMED
                                && !listing.presentNodes().contains(lease.node()))
                        .isPresent();
    }

    private static boolean isStarting(StoredJob label, long epochMillis) {
        return label.job().awaitsFirstGuard() && epochMillis - label.storedMillis() < OWN_RESUME_MILLIS;
    }

    /** The oldest job is first. But jobs that fail again and again must not keep the others from their turn. */
    @Override
    public Comparator<JobStatus> precedence(SharedFacts facts) {
        return Comparator.comparing((JobStatus status) -> status.lastAttempt(JobOperation.RESTART)
                        .filter(LastAttempt::isRepeatedFailure)
                        .isPresent())
                .thenComparingLong(status ->
                        status.image().flatMap(StoreEntry::label).orElseThrow().storedMillis());
    }
}
