package org.fulcrum.runtime.lifecycle;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides when one kind of operation starts. All methods are pure functions. */
public interface StartRule {
    /** The due time of an operation that must start as soon as its limit and its retry time allow. */
    long AT_ONCE = Long.MIN_VALUE;

    /** Returns the operation. */
    JobOperation operation();

    /** Returns when a job needs the operation, by {@code NodeClock.millis}; empty if it does not. */
    Optional<Long> dueMillis(JobStatus status, SharedFacts facts);

    /** Returns the order of the jobs that are due. Among equals, the earlier due time is first. */
    default Comparator<JobStatus> precedence(SharedFacts facts) {
        return (_, _) -> 0;
    }

    /** Returns whether the next job may start beside others. If not, the jobs behind it wait too. */
    default boolean fitsBeside(JobStatus next, List<JobStatus> started, SharedFacts facts) {
        return true;
    }
}
