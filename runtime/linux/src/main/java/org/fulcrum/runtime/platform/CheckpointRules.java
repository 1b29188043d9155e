package org.fulcrum.runtime.platform;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings for protected jobs.
 *
 * @param lease {@code checkpoint.lease}: a job ends if its lease is not renewed for this time
 * @param copyLimitBytes {@code checkpoint.copy.limit}: max size of the old file contents in one undo log
 */
public record CheckpointRules(Duration lease, long copyLimitBytes) {
    /** The defaults of both keys. */
    public static final CheckpointRules DEFAULT = new CheckpointRules(Duration.ofMinutes(2), 1L << 30);

    /**
     * Returns a warning if protected jobs can end during the recovery of a file server. An outage may begin a sixth of
     * the lease after the last renewal.
     */
    public Optional<String> warningFor(Duration recovery) {
        Duration needed = recovery.multipliedBy(6).dividedBy(5);
        return Optional.of(
                        "the file system of the checkpoint directory can take %d s to recover from a failover, which would end all protected jobs; checkpoint.lease is %d s, but needs more than %d s"
                                .formatted(recovery.toSeconds(), lease.toSeconds(), needed.toSeconds()))
                .filter(_ -> lease.compareTo(needed) <= 0);
    }
}
