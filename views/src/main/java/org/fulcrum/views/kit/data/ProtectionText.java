package org.fulcrum.views.kit.data;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.job.JobSnapshot;

/** Describes the protection of a job against crashes. Does not use JavaFX. */
public final class ProtectionText {
    private ProtectionText() {}

    /** Returns whether the job would not survive a crash now, or its latest checkpoint has failed. */
    public static boolean needsAttention(JobSnapshot.Checkpoints checkpoints) {
        return checkpoints.latest().isEmpty() || !checkpoints.problem().isEmpty();
    }

    /** Returns the interval, and the age of the last usable checkpoint or why there is none. */
    public static String of(JobSnapshot.Checkpoints checkpoints, Instant now) {
        String interval = checkpoints.intervalMillis() == 0
                ? ""
                : "Checkpoints every "
                        + Formats.millis((double) checkpoints.intervalMillis()).replaceFirst(" 0 \\w+$|\\.0(?= s)", "")
                        + ". ";
        String problem = NodeWords.of(ReasonMarks.causeIn(checkpoints.problem()));
        return interval
                + checkpoints
                        .latest()
                        .map(time -> "The last usable one is "
                                + Formats.age(Duration.between(time, now).toMillis()) + " old"
                                + (problem.isEmpty() ? "." : "; " + problem + "."))
                        .orElse("No usable checkpoint" + (problem.isEmpty() ? " yet." : ": " + problem + "."));
    }

    /**
     * Describes the latest restart among the events of a job, which are in the order of time. Empty without a restart.
     */
    public static String restarts(List<ClusterEvent> events, ZoneId zone) {
        List<ClusterEvent> restarts =
                events.stream().filter(event -> event.restart().isPresent()).toList();
        if (restarts.isEmpty()) {
            return "";
        }
        ClusterEvent last = restarts.getLast();
        return "Restarted " + (restarts.size() > 1 ? restarts.size() + " times, last " : "") + "on "
                + PlainText.of(last.to()) + " at "
                + Formats.timeOfDay(last.time().toInstant(), zone) + ": "
                + NodeWords.of(last.restart().orElseThrow()) + ".";
    }
}
