package org.fulcrum.views.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.decisions.ReasonText;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Converts the recent moves and the deaths of nodes in a snapshot to rows of text. */
public final class ActivityModel {
    private static final int COMMAND_CHARACTERS = 28;

    /** State of a row. */
    public enum State {
        /** The move is in progress. */
        RUNNING,
        /** The program now runs on the target node. */
        SUCCEEDED,
        /** The move succeeded, and the program has ended since. */
        ENDED,
        /** The program was not moved. It continues on its old node, or it has ended. Or a node does not respond. */
        FAILED,
        /** The program or the node is gone. */
        LOST
    }

    /**
     * One move or death, as text for one row.
     *
     * @param key key of the row, unique in the cluster
     * @param state state of the row
     * @param process short command and key of the program, or the name of the dead node
     * @param route source node and target node
     * @param progress progress of the move, 0 to 1; negative while the amount of memory is unknown
     * @param detail current step and bytes sent, or the result; also the reason if a node ordered the move
     * @param ageMillis time since the move was ordered or the node died
     */
    public record Row(
            String key, State state, String process, String route, double progress, String detail, long ageMillis) {
        /** Returns the age as text. */
        public String age() {
            return Formats.age(ageMillis) + " ago";
        }
    }

    /** The names of the programs and jobs that have moved, by the key of their row. They may have ended since. */
    private final Map<String, String> names = new HashMap<>();

    private final EndedMoves ended = new EndedMoves();
    private final GuestVisits visits = new GuestVisits();

    /** Returns one row per move, guest of another site and death, newest first. Repeated failures share a row. */
    public List<Row> rows(SnapshotIndex cluster) {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<Activity> all = ended.with(snapshot);
        Map<Object, List<Activity>> alike = all.stream()
                .collect(Collectors.groupingBy(ActivityModel::likeness, LinkedHashMap::new, Collectors.toList()));
        names.keySet().retainAll(all.stream().map(EndedMoves::key).collect(Collectors.toSet()));
        return Stream.of(
                        alike.values().stream().map(moves -> row(moves.getFirst(), moves.size(), cluster)),
                        visits.update(cluster).stream().map(change -> row(change, cluster)),
                        snapshot.losses().stream().map(loss -> row(loss, snapshot.takenAt())))
                .flatMap(part -> part)
                .sorted(Comparator.comparingLong(Row::ageMillis))
                .toList();
    }

    private static Object likeness(Activity move) {
        return move.result()
                .filter(result -> !result.succeeded())
                .<Object>map(result -> List.of(move.process(), NodeWords.withoutNumbers(result.describe())))
                .orElse(EndedMoves.key(move));
    }

    private static Row row(GuestVisits.Change change, SnapshotIndex cluster) {
        String home = change.guest().home();
        return new Row(
                change.toString(),
                State.SUCCEEDED,
                "guest  " + change.guest(),
                change.hasArrived() ? home + " → " + change.node() : change.node() + " →",
                1,
                "a guest of " + cluster.siteOf(home).map(site -> "site " + site).orElse("another site")
                        + (change.hasArrived() ? " has arrived" : " has left or ended"),
                Math.max(
                        0,
                        Duration.between(change.time(), cluster.snapshot().takenAt())
                                .toMillis()));
    }

    private static Row row(NodeLoss loss, Instant now) {
        String programs = OutageText.programs(loss);
        String what = !loss.silent() ? "died" : loss.back() ? "was cut off" : "not responding";
        return new Row(
                loss.node(),
                loss.silent() && loss.programs().isEmpty() ? State.FAILED : State.LOST,
                "node " + loss.node(),
                "",
                1,
                what + (programs.isEmpty() ? "" : "; " + programs) + (loss.back() ? "; runs again" : ""),
                Math.max(0, Duration.between(loss.since(), now).toMillis()));
    }

    private Row row(Activity move, int count, SnapshotIndex cluster) {
        Optional<ProcessSnapshot> program = cluster.snapshot().process(move.process());
        Optional<JobEntry> job = move.job().flatMap(cluster.jobs()::job);
        Optional<String> lostWith = Optional.ofNullable(cluster.lostPrograms().get(move.process()));
        move.job()
                .flatMap(cluster.jobs()::shortName)
                .or(() -> program.filter(_ -> move.job().isEmpty())
                        .map(p -> Formats.shortCommand(p.command(), COMMAND_CHARACTERS)
                                + cluster.jobs()
                                        .of(p.key())
                                        .filter(own -> !own.job().name().isEmpty())
                                        .map(own -> " of " + own.shortName())
                                        .orElse("")))
                .filter(name -> !name.isBlank())
                .filter(_ ->
                        move.job().isPresent() || move.result().isEmpty() || !names.containsKey(EndedMoves.key(move)))
                .ifPresent(name -> names.put(EndedMoves.key(move), name + "  "));
        boolean stillRuns =
                move.job().isPresent() ? job.filter(JobEntry::hasEnded).isEmpty() : program.isPresent();
        return new Row(
                EndedMoves.key(move),
                lostWith.isPresent() ? State.LOST : state(move.result(), stillRuns),
                names.getOrDefault(EndedMoves.key(move), "")
                        + move.job()
                                .map(id -> names.containsKey(EndedMoves.key(move)) ? "" : "job " + id)
                                .orElse(move.process().toString()),
                move.from() + " → " + move.to(),
                move.result().isPresent() ? 1 : MoveProgress.fraction(move),
                (count > 1 ? count + " times " : "")
                        + lostWith.map(node -> "lost with " + node + "; before that ")
                                .orElse("")
                        + detail(move),
                move.ageMillis());
    }

    private static State state(Optional<MoveResult> result, boolean stillRuns) {
        return switch (result.orElse(null)) {
            case null -> State.RUNNING;
            case MoveResult.Moved moved -> stillRuns ? State.SUCCEEDED : State.ENDED;
            case MoveResult.Lost lost -> State.LOST;
            case MoveResult.Refused refused -> State.FAILED;
            case MoveResult.RolledBack back -> State.FAILED;
            case MoveResult.Ended ended -> State.FAILED;
        };
    }

    /** Returns the progress or the result of a move. Adds the reason if a node ordered the move automatically. */
    private static String detail(Activity activity) {
        String state = activity.result().map(Formats::result).orElseGet(() -> MoveProgress.text(activity));
        if (activity.job().isPresent()
                && List.of(activity.from(), activity.to()).contains(MoveCost.STORAGE)) {
            return (activity.to().equals(MoveCost.STORAGE) ? "hibernation; " : "resume; ") + state;
        }
        if (activity.job().isPresent()) {
            return "live migration; " + state;
        }
        if (activity.reason().isEmpty()) {
            return state;
        }
        String cause = activity.askedBy().isEmpty() ? "; load balancing: the program " : "; the program ";
        return state + cause + ReasonText.of(activity.reason());
    }
}
