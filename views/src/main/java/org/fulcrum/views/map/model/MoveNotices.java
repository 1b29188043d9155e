package org.fulcrum.views.map.model;

import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;

/** Describes the answer to a move order. */
final class MoveNotices {
    private MoveNotices() {}

    static Notice failure(String name, Destination to, String why) {
        return Notice.of(Notice.Tone.WARNING, "The order to move " + name + " to " + to.word() + " failed: " + why);
    }

    static Notice of(String name, MoveResult result) {
        return switch (result) {
            case MoveResult.Moved moved ->
                Notice.of(
                        moved.warnings().isEmpty() ? Notice.Tone.SUCCESS : Notice.Tone.WARNING,
                        "%s moved from %s to %s: %s%s"
                                .formatted(
                                        name,
                                        moved.cost().from(),
                                        moved.cost().to(),
                                        Formats.cost(moved.cost()),
                                        moved.warnings().stream()
                                                .map(warning -> "; warning: " + NodeWords.of(warning.text()))
                                                .collect(Collectors.joining())));
            case MoveResult.Refused refused ->
                Notice.of(Notice.Tone.WARNING, name + " was not moved; " + Formats.result(refused));
            case MoveResult.RolledBack back
            when back.isCancelled() ->
                Notice.of(Notice.Tone.NEUTRAL, "The move of " + name + " was cancelled. It continues where it was.");
            case MoveResult.RolledBack back -> Notice.of(Notice.Tone.WARNING, name + " " + Formats.result(back));
            case MoveResult.Ended ended -> Notice.of(Notice.Tone.WARNING, name + ": " + ended.describe());
            case MoveResult.Lost lost -> Notice.of(Notice.Tone.DANGER, name + " " + lost.describe());
        };
    }
}
