package org.fulcrum.views.kit;

import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.Formats;

/** Progress of moves, as numbers and texts. */
public final class MoveProgress {
    private MoveProgress() {}

    /** Returns the part of the memory that has been sent, 0 to 1; negative while the amount of memory is unknown. */
    public static double fraction(Activity move) {
        return move.bytesTotal() <= 0 ? -1 : Math.min(1, (double) move.bytesDone() / move.bytesTotal());
    }

    /** Returns the current step and the amount of memory sent, for example {@code streaming, 1.00 of 4.00 MiB}. */
    public static String text(Activity move) {
        Activity.Copy copy = move.copy();
        if (copy.round() > 0 && move.phase() == MovePhase.STREAM) {
            return "round %d, %s, %s left%s"
                    .formatted(
                            copy.round(),
                            Formats.bytesOf(move.bytesDone(), move.bytesTotal()),
                            Formats.millis((double) copy.remainingMillis()),
                            copy.runPercent() < 100 ? ", slowed down" : "");
        }
        String phase = Formats.phase(move.phase());
        return move.bytesTotal() <= 0 ? phase : phase + ", " + Formats.bytesOf(move.bytesDone(), move.bytesTotal());
    }

    /** Returns the target and the progress of a process's current move; empty if the process is not moving. */
    public static Optional<String> of(ProcessKey process, ClusterSnapshot snapshot) {
        return snapshot.activities().stream()
                .filter(move -> move.result().isEmpty() && move.process().equals(process))
                .findFirst()
                .map(MoveProgress::withTarget);
    }

    /** Returns the target and the progress of a move. */
    public static String withTarget(Activity move) {
        return "goes to " + move.to() + ", " + text(move);
    }
}
