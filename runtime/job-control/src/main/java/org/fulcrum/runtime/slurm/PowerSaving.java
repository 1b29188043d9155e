package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out when Slurm switches off a node that has no allocation. */
public final class PowerSaving {

    private static final Pattern SECONDS = Pattern.compile("(\\d{1,9})(?: sec)?");

    /** A node must stay on for this time after a requeue, and then for the move itself. */
    public static final Duration HANDOVER_TIME = Duration.ofSeconds(90);

    private PowerSaving() {}

    /** Returns the time after which Slurm switches off the idle node; empty for never. */
    public static Optional<Duration> idleLimit(
            SlurmController slurm, SlurmSettings settings, SlurmNode node, List<SlurmPartition> partitions)
            throws IOException {
        String excluded = settings.get("SuspendExcNodes");
        // With a colon, Slurm spares only some of the nodes.
        if (settings.get("SuspendProgram").isEmpty()
                || !excluded.contains(":") && slurm.names(excluded).contains(node.name())) {
            return Optional.empty();
        }
        return suspendTime(settings, node, partitions);
    }

    /** The highest time of the node's partitions counts. If none has a time, the time of the cluster counts. */
    static Optional<Duration> suspendTime(SlurmSettings settings, SlurmNode node, List<SlurmPartition> partitions) {
        if (!Collections.disjoint(node.partitions(), SlurmNode.words(settings.get("SuspendExcParts")))) {
            return Optional.empty();
        }
        long seconds = partitions.stream()
                .filter(partition -> node.partitions().contains(partition.name()))
                .map(partition -> partition.get("SuspendTime"))
                .filter(time -> !time.isEmpty() && !time.equals("GLOBAL"))
                .map(PowerSaving::seconds)
                .max(Comparator.naturalOrder())
                .orElse(seconds(settings.get("SuspendTime")));
        return seconds == Long.MAX_VALUE ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
    }

    private static long seconds(String text) {
        Matcher number = SECONDS.matcher(text);
        return number.matches() ? Long.parseLong(number.group(1)) : Long.MAX_VALUE;
    }
}
