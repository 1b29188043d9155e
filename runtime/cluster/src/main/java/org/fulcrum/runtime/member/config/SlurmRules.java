package org.fulcrum.runtime.member.config;

import java.time.Duration;
import java.util.Set;

/**
 * The site's permissions for Fulcrum beside Slurm.
 *
 * @param followsReboots {@code slurm.follow=reboot}: empty the node when Slurm is about to reboot it or power it down
 * @param followsDrains {@code slurm.follow=drain}: empty the node when Slurm has drained it
 * @param maxTotalTime {@code slurm.total.time}: the limit of {@code FULCRUM_TOTAL_TIME}; zero forbids that variable
 * @param movablePartitions {@code slurm.movable}: the partitions whose jobs get a job network
 */
public record SlurmRules(
        boolean followsReboots, boolean followsDrains, Duration maxTotalTime, Set<String> movablePartitions) {
    /** Nothing is allowed. */
    public static final SlurmRules DEFAULT = new SlurmRules(false, false, Duration.ZERO, Set.of());
}
