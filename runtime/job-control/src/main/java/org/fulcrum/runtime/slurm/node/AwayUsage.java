package org.fulcrum.runtime.slurm.node;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the processes of a Slurm job have used on other nodes. The names of the components are keys of {@code fulcrum
 * jobs --json}.
 *
 * @param maxBytes the largest sum of their memory
 */
public record AwayUsage(double cpuSeconds, long maxBytes) {
    /** The usage of a job that has never been away. */
    public static final AwayUsage NONE = new AwayUsage(0, 0);

    private static final Pattern COMMENT = Pattern.compile(" ?fulcrum:away-cpu=(\\d{1,15})s,away-mem=(\\d{1,9})M");

    /** Reads the usage that an earlier runtime or home has stored in Slurm. */
    static AwayUsage inComment(String comment) {
        Matcher stored = COMMENT.matcher(comment);
        return stored.find()
                ? new AwayUsage(Long.parseLong(stored.group(1)), Long.parseLong(stored.group(2)) << 20)
                : NONE;
    }

    /** Returns a job's AdminComment with this usage. Other words stay. */
    String toComment(String comment) {
        return (COMMENT.matcher(comment).replaceAll("") + " fulcrum:away-cpu=" + Math.round(cpuSeconds) + "s,away-mem="
                        + (maxBytes >> 20) + "M")
                .strip();
    }

    AwayUsage plus(AwayUsage other) {
        return new AwayUsage(cpuSeconds + other.cpuSeconds, Math.max(maxBytes, other.maxBytes));
    }
}
