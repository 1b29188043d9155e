package org.fulcrum.views.activity;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.Formats;
import org.fulcrum.views.kit.MoveProgress;

/**
 * Converts the activities of a snapshot to rows of text. An activity is a move that is in progress or has recently
 * ended.
 */
public final class ActivityModel {
    /** State of a move. */
    public enum State {
        /** The move is in progress. */
        RUNNING,
        /** The process now runs on the target node. */
        SUCCEEDED,
        /** The process was not moved. It continues on its old node, or it has ended. */
        FAILED,
        /** The process is lost: its only running copy is gone. */
        LOST
    }

    /**
     * One move, as text for one row.
     *
     * @param key key of the move, unique in the cluster
     * @param state state of the move
     * @param process short command and key of the process
     * @param route source node and target node
     * @param progress progress of the move, 0 to 1; negative while the amount of memory is unknown
     * @param detail current step and bytes sent, or the result; also the reason if a node ordered the move
     *     automatically
     * @param age time since the move was ordered
     */
    public record Row(
            String key, State state, String process, String route, double progress, String detail, String age) {}

    /** Returns one row per move in the snapshot, newest first. */
    public List<Row> rows(ClusterSnapshot snapshot) {
        return snapshot.activities().stream().map(a -> row(a, snapshot)).toList();
    }

    private static Row row(Activity activity, ClusterSnapshot snapshot) {
        String command = snapshot.process(activity.process())
                .map(p -> Formats.shortCommand(p.command(), 28) + "  ")
                .orElse("");
        return new Row(
                activity.process().home() + "#" + activity.id(),
                state(activity.result()),
                command + activity.process(),
                activity.from() + " → " + activity.to(),
                activity.result().isPresent() ? 1 : MoveProgress.fraction(activity),
                detail(activity),
                Formats.age(activity.ageMillis()) + " ago");
    }

    private static State state(Optional<MoveResult> result) {
        return switch (result.orElse(null)) {
            case null -> State.RUNNING;
            case MoveResult.Moved moved -> State.SUCCEEDED;
            case MoveResult.Lost lost -> State.LOST;
            case MoveResult.Refused refused -> State.FAILED;
            case MoveResult.RolledBack back -> State.FAILED;
            case MoveResult.Ended ended -> State.FAILED;
        };
    }

    /** Returns the progress or the result of a move. Adds the reason if a node ordered the move automatically. */
    private static String detail(Activity activity) {
        String state = activity.result().map(Formats::result).orElseGet(() -> MoveProgress.text(activity));
        return activity.reason().isEmpty()
                ? state
                : state + PlainText.of("; automatic move: the process " + activity.reason());
    }
}
