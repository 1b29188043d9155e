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
    private static final Pattern OF_PARTITION = Pattern.compile("^PartitionName=(\\S+) .* SuspendTime=(\\S+)");
    private static final Pattern SECONDS = Pattern.compile("(\\d{1,9})(?: sec)?");

    private PowerSaving() {}

    /** Returns the time after which Slurm switches off the idle node; empty for never. May ask the controller. */
    public static Optional<Duration> idleLimit(SlurmSettings settings, SlurmNode node) throws IOException {
        String excluded = settings.get("SuspendExcNodes");
        // With a colon, Slurm spares only some of the nodes.
        if (settings.get("SuspendProgram").isEmpty()
                || !excluded.contains(":") && SlurmController.names(excluded).contains(node.name())) {
            return Optional.empty();
        }
        return idleLimit(settings, node, SlurmController.partitions());
    }

    /** The highest time of the node's partitions counts. If none has a time, the time of the cluster counts. */
    static Optional<Duration> idleLimit(SlurmSettings settings, SlurmNode node, List<String> partitions) {
        if (!Collections.disjoint(node.partitions(), SlurmNode.words(settings.get("SuspendExcParts")))) {
            return Optional.empty();
        }
        long seconds = partitions.stream()
                .flatMap(line -> OF_PARTITION.matcher(line).results())
                .filter(found -> node.partitions().contains(found.group(1))
                        && !found.group(2).equals("GLOBAL"))
                .map(found -> seconds(found.group(2)))
                .max(Comparator.naturalOrder())
                .orElse(seconds(settings.get("SuspendTime")));
        return seconds == Long.MAX_VALUE ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
    }

    private static long seconds(String text) {
        Matcher number = SECONDS.matcher(text);
        return number.matches() ? Long.parseLong(number.group(1)) : Long.MAX_VALUE;
    }
}
