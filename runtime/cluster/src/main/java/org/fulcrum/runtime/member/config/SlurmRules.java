package org.fulcrum.runtime.member.config;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.room.RoomPlanner;

/**
 * The site's permissions for Fulcrum beside Slurm.
 *
 * @param followsReboots {@code slurm.follow=reboot}: empty the node when Slurm is about to reboot it or power it down
 * @param followsDrains {@code slurm.follow=drain}: empty the node when Slurm has drained it
 * @param maxTotalTime {@code slurm.total.time}: the limit of {@code FULCRUM_TOTAL_TIME}; zero forbids that variable
 * @param movablePartitions {@code slurm.movable}: the partitions whose jobs get a job network
 */
public record SlurmRules(
        boolean followsReboots,
        boolean followsDrains,
        Duration maxTotalTime,
        Set<String> movablePartitions,
        Timeouts timeouts,
        Defragmentation defragmentation) {
    /** Nothing is allowed. */
    public static final SlurmRules DEFAULT =
            new SlurmRules(false, false, Duration.ZERO, Set.of(), Timeouts.DEFAULT, Defragmentation.DEFAULT);

    /** Returns the settings for time limits and defragmentation, by their keys, for people. */
    public Map<String, String> scheduleSettings() {
        return new TreeMap<>(Map.of(
                "slurm.timeout",
                timeouts.stores ? "store" : "kill",
                "slurm.timeout.minimum",
                timeouts.minimum.toMinutes() + " min",
                "slurm.timeout.expiry",
                timeouts.expiry.toMinutes() + " min",
                "slurm.timeout.budget",
                ByteSize.of(timeouts.budgetBytes),
                "slurm.timeout.budget.user",
                ByteSize.of(timeouts.userBudgetBytes),
                "slurm.total.time",
                maxTotalTime.toMinutes() + " min",
                "slurm.defragment",
                defragmentation.mode.name().toLowerCase(Locale.ROOT),
                "slurm.defragment.wait",
                defragmentation.minWait.toSeconds() + " s"));
    }

    /** The keys that begin with {@code slurm.timeout}. */
    public record Timeouts(boolean stores, Duration minimum, Duration expiry, long budgetBytes, long userBudgetBytes) {
        public static final Timeouts DEFAULT =
                new Timeouts(false, Duration.ofHours(1), Duration.ofDays(3), 1L << 40, 256L << 30);
    }

    /** The values of {@code slurm.defragment}. */
    public enum Mode {
        OFF,
        RECOMMEND,
        ON
    }

    /** {@code slurm.defragment} and {@code slurm.defragment.wait}. */
    public record Defragmentation(Mode mode, Duration minWait) {
        public static final Defragmentation DEFAULT = new Defragmentation(Mode.OFF, RoomPlanner.DEFAULT_WAIT);
    }
}
