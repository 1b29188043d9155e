package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;

/** Sends the move orders of a window, shows one notice per order, and undoes orders. */
public final class MoveSender {
    /** Max number of programs of one order that move at the same time. The others keep running until their turn. */
    static final int MAX_CONCURRENT = 4;

    private final Operator operator;
    private final MapModel model;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final MoveHistory history = new MoveHistory();

    MoveSender(Operator operator, MapModel model, Notice.Board notices, Executor fxThread) {
        this.operator = operator;
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
    }

    /** Orders moves. Leaves out programs that have ended, are lost, are moving, or already run at the target. */
    public void move(List<ProcessKey> programs, Destination to) {
        send(programs, key -> to, true);
    }

    /** Undoes the latest order: moves its programs back to their previous nodes. */
    public void undo() {
        history.latest()
                .ifPresentOrElse(
                        this::undo, () -> notices.show(Notice.of(Notice.Tone.NEUTRAL, "There is no move to undo.")));
    }

    private void undo(MoveHistory.CompletedOrder order) {
        history.remove(order);
        Map<ProcessKey, String> origins = order.origins();
        send(List.copyOf(origins.keySet()), key -> new Destination.Node(origins.getOrDefault(key, key.home())), false);
    }

    private void send(List<ProcessKey> keys, Function<ProcessKey, Destination> target, boolean canUndo) {
        List<ProcessSnapshot> programs = movable(keys, target);
        if (!programs.isEmpty()) {
            new Order(programs, target, canUndo).start();
        }
    }

    /** Returns the programs that can be ordered to move. If there is none, shows a notice with the reason. */
    public List<ProcessSnapshot> movable(List<ProcessKey> keys) {
        return movable(keys, key -> new Destination.Best());
    }

    private List<ProcessSnapshot> movable(List<ProcessKey> keys, Function<ProcessKey, Destination> target) {
        List<ProcessKey> free = keys.stream()
                .filter(key -> obstacle(key, target.apply(key)).isEmpty())
                .toList();
        if (free.isEmpty() && !keys.isEmpty()) {
            obstacle(keys.getFirst(), target.apply(keys.getFirst())).ifPresent(notices::show);
        }
        return model.processes(free);
    }

    private Optional<Notice> obstacle(ProcessKey key, Destination to) {
        ProcessSnapshot program = model.process(key).orElse(null);
        if (program == null) {
            String end = model.isLost(key) ? " is lost" : " has ended";
            return Optional.of(Notice.of(Notice.Tone.WARNING, key + end + "; nothing was moved."));
        }
        String why = model.isMoving(key)
                ? "is already moving"
                : switch (to) {
                    case Destination.Home home
                    when program.node().equals(key.home()) -> "is already at home on " + key.home();
                    case Destination.Node node
                    when program.node().equals(node.name()) -> "already runs on " + node.name();
                    default -> "";
                };
        return why.isEmpty()
                ? Optional.empty()
                : Optional.of(Notice.of(Notice.Tone.NEUTRAL, ProcessText.shortName(program) + " " + why + "."));
    }

    /** One order of the user, for one or more programs. */
    private final class Order {
        private final List<ProcessSnapshot> programs;
        private final Function<ProcessKey, Destination> target;
        private final boolean canUndo;
        private final Map<ProcessKey, String> origins = new LinkedHashMap<>();
        private final List<Notice> results = new ArrayList<>();
        private int sent;

        Order(List<ProcessSnapshot> programs, Function<ProcessKey, Destination> target, boolean canUndo) {
            this.programs = programs;
            this.target = target;
            this.canUndo = canUndo;
        }

        void start() {
            model.ordered(programs.stream().map(ProcessSnapshot::key).toList(), true);
            for (int i = 0; i < MAX_CONCURRENT; i++) {
                sendNext();
            }
        }

        private void sendNext() {
            if (sent == programs.size()) {
                return;
            }
            ProcessSnapshot program = programs.get(sent++);
            Destination to = target.apply(program.key());
            String name = ProcessText.shortName(program);
            Answer.deliver(
                    operator.move(program.key(), to),
                    fxThread,
                    result -> {
                        if (result instanceof MoveResult.Moved moved) {
                            origins.put(program.key(), moved.cost().from());
                        }
                        answered(program, notice(name, result));
                    },
                    why -> answered(
                            program,
                            Notice.of(
                                    Notice.Tone.WARNING,
                                    "The order to move " + name + " to " + to.word() + " failed: " + why)));
        }

        private void answered(ProcessSnapshot program, Notice result) {
            model.ordered(List.of(program.key()), false);
            results.add(result);
            if (results.size() < programs.size()) {
                sendNext();
                return;
            }
            Notice summary = programs.size() == 1 ? result : summary();
            if (canUndo && !origins.isEmpty()) {
                MoveHistory.CompletedOrder completed = new MoveHistory.CompletedOrder(origins);
                history.add(completed);
                summary = summary.withAction("Move back", () -> undo(completed));
            }
            notices.show(summary);
        }

        /** Counts the moved programs, and quotes the worst result. */
        private Notice summary() {
            Notice worst = Collections.max(results, Comparator.comparing(Notice::tone));
            String all = Formats.quantity(programs.size(), "program");
            return Notice.of(
                    worst.tone(),
                    origins.size() == programs.size()
                            ? all + " moved."
                            : origins.size() + " of " + all + " moved. " + worst.text());
        }
    }

    private static Notice notice(String name, MoveResult result) {
        return switch (result) {
            case MoveResult.Moved moved ->
                Notice.of(
                        Notice.Tone.SUCCESS,
                        "%s moved from %s to %s: %s"
                                .formatted(
                                        name, moved.cost().from(), moved.cost().to(), Formats.cost(moved.cost())));
            case MoveResult.Refused refused ->
                Notice.of(Notice.Tone.WARNING, name + " was not moved; " + refused.describe());
            case MoveResult.RolledBack back -> Notice.of(Notice.Tone.WARNING, name + " " + back.describe());
            case MoveResult.Ended ended -> Notice.of(Notice.Tone.WARNING, name + ": " + ended.describe());
            case MoveResult.Lost lost -> Notice.of(Notice.Tone.DANGER, name + " " + lost.describe());
        };
    }
}
