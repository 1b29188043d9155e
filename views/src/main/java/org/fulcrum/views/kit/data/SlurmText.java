package org.fulcrum.views.kit.data;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;

/** Describes Slurm's nodes and jobs. Does not use JavaFX. */
public final class SlurmText {
    private static final Pattern CLOSED =
            Pattern.compile("drain|(?<!powered_|powering_|power_)down|fail|maint|not_responding");

    private SlurmText() {}

    /** Returns the allocated processors and memory, such as {@code 2 of 4 CPUs, 400 MiB}. */
    public static String allocation(SlurmOverview.Node node) {
        return node.allocatedProcessors() + " of " + Formats.processors(node.processors(), 0)
                + (node.allocatedBytes() == 0 ? "" : ", " + Formats.bytes(node.allocatedBytes()));
    }

    /** Returns the state, the allocation and the reason in one line. */
    public static String line(SlurmOverview.Node node) {
        return PlainText.of(
                node.state() + ": " + allocation(node) + (node.reason().isEmpty() ? "" : "; " + node.reason()));
    }

    /** Returns whether Slurm starts jobs on a node, as soon as the node has room. */
    public static boolean startsJobs(SlurmOverview.Node node) {
        return !CLOSED.matcher(node.state()).find();
    }

    /** Returns the name of a job, such as {@code slurm/120_3 render}. */
    public static String name(SlurmOverview.Job job) {
        return PlainText.of(("slurm/" + job.handle() + " " + job.name()).strip());
    }

    /** Returns the remaining time of a job, such as {@code 25 min left}. */
    public static String remaining(Optional<Instant> end, Instant now) {
        return span(end, now) + (end.isPresent() ? " left" : "");
    }

    /** Returns the same without the word "left". */
    public static String span(Optional<Instant> end, Instant now) {
        return end.map(time -> Math.max(0, Duration.between(now, time).toMillis()))
                .map(millis -> shortSpan(Duration.ofMillis(millis)))
                .orElse("no limit");
    }

    /** A chip has little room, so the minutes of a long time are left out. */
    private static String shortSpan(Duration time) {
        if (time.toMinutes() == 0) {
            return "< 1 min";
        }
        return time.toHours() < 2
                ? time.toMinutes() + " min"
                : time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
    }
}
