package org.fulcrum.runtime.cli.cluster;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.RoomDecision;

/** A plan that makes room for a waiting Slurm job, for people. Does no I/O. */
final class RoomText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT);

    private RoomText() {}

    static List<String> lines(RoomDecision room) {
        List<String> lines = new ArrayList<>();
        lines.add(TIME.format(room.time().atZone(ZoneId.systemDefault())) + "  " + room.promise());
        room.moves().forEach(move -> lines.add("    job " + move.job() + " from " + move.from() + " to " + move.to()));
        lines.add("    " + room.status()
                + (room.state() == RoomDecision.State.RECOMMENDED
                        ? "; `fulcrum decisions --apply` carries it out"
                        : ""));
        return lines.stream().map(PlainText::of).toList();
    }
}
