package org.fulcrum.runtime.slurm.room;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.RoomPlan;

/** The sentences about a plan. Times are in the zone of the node. */
final class RoomTexts {
    private static final long DAY = 86_400;

    private RoomTexts() {}

    static String promise(RoomPlan plan, long now) {
        int count = plan.moves().size();
        long expected = plan.job().expectedStart();
        return "Moving " + count + (count == 1 ? " job" : " jobs") + " lets job "
                + plan.job().id() + " start now"
                + (expected == QueueState.NEVER
                        ? "; Slurm has no start time for it"
                        : " instead of at " + time(expected, now));
    }

    static String start(RoomPlan plan, long planned, long start) {
        long expected = plan.job().expectedStart();
        long minutes = (expected - start) / 60;
        return "job " + plan.job().id() + " started " + Math.max(0, start - planned) + " s after the plan"
                + (expected == QueueState.NEVER
                        ? ""
                        : ", " + minutes / 60 + " h " + minutes % 60 + " min earlier than Slurm had expected");
    }

    private static String time(long seconds, long now) {
        return DateTimeFormatter.ofPattern(seconds - now < DAY ? "HH:mm" : "HH:mm 'on' yyyy-MM-dd", Locale.ROOT)
                .format(Instant.ofEpochSecond(seconds).atZone(ZoneId.systemDefault()));
    }
}
