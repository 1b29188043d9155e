package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Handles the user's actions on the map: drags, preflight checks, and the dismissal of a node's death. */
public final class MapController {
    private final Operator operator;
    private final MapModel model;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final PreflightCache preflight;
    private final MoveSender moves;

    /**
     * Creates a controller for one map.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     * @param clockMillis monotonic clock, in milliseconds
     */
    public MapController(
            Operator operator, MapModel model, Notice.Board notices, Executor fxThread, LongSupplier clockMillis) {
        this.operator = operator;
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
        this.preflight = new PreflightCache(operator, fxThread, clockMillis);
        this.moves = new MoveSender(operator, model, notices, fxThread);
    }

    /** Returns the sender of all move orders of the window. */
    public MoveSender moves() {
        return moves;
    }

    /** Applies a new snapshot. If all dragged programs have ended, the drag ends with a notice. */
    public void apply(SnapshotIndex cluster) {
        Optional<MapModel.Drag> before = model.drag();
        model.apply(cluster);
        if (before.isPresent() && model.drag().isEmpty()) {
            showWarning(ProcessText.shortName(before.get().programs()) + " ended during the drag; nothing was moved.");
        }
    }

    /** Starts to drag programs. Returns false if none of them can move. */
    public boolean startDrag(List<ProcessKey> keys) {
        List<ProcessSnapshot> programs = moves.movable(keys);
        if (!programs.isEmpty()) {
            model.drag(new MapModel.Drag(programs, Optional.empty(), Optional.empty()));
        }
        return !programs.isEmpty();
    }

    /** Asks whether the dragged programs can move to the node that the mouse pointer has entered. */
    public void hover(String node) {
        model.drag().ifPresent(started -> {
            model.drag(new MapModel.Drag(started.programs(), Optional.of(node), Optional.of(new Preflight.Checking())));
            Set<ProcessKey> asked = Set.copyOf(started.keys());
            requestPreflight(
                    started.programs(),
                    node,
                    answer -> model.drag()
                            .filter(drag -> drag.over().equals(Optional.of(node)) && asked.containsAll(drag.keys()))
                            .ifPresent(drag ->
                                    model.drag(new MapModel.Drag(drag.programs(), drag.over(), Optional.of(answer)))));
        });
    }

    /** Clears the preflight result. Called when the mouse pointer leaves a node. */
    public void endHover() {
        model.drag()
                .ifPresent(drag -> model.drag(new MapModel.Drag(drag.programs(), Optional.empty(), Optional.empty())));
    }

    /** Ends the drag. Orders the moves to the node under the pointer, unless preflight has found them impossible. */
    public void drop() {
        Optional<MapModel.Drag> dropped = model.drag();
        cancelDrag();
        dropped.ifPresent(drag -> drag.over()
                .ifPresent(node ->
                        orderMove(drag.programs(), node, drag.preflight().orElseGet(Preflight.Checking::new))));
    }

    /** Ends a drag without moving anything. */
    public void cancelDrag() {
        if (model.drag().isPresent()) {
            model.drag(null);
        }
    }

    /** Asks whether programs can move to a node. Calls the listener immediately, and again with the answer. */
    public void requestPreflight(List<ProcessSnapshot> programs, String node, Consumer<Preflight> listener) {
        if (model.isDown(node)) {
            listener.accept(new Preflight.Answered(
                    Verdict.of(List.of(Reason.blocker("dead", node + " is " + model.downWord(node))), 0, 0)));
        } else {
            GroupPreflight.request(preflight, programs, node, listener);
        }
    }

    /** Orders moves to a node, unless preflight has found that they are impossible. */
    public void orderMove(List<ProcessSnapshot> programs, String node, Preflight result) {
        if (result instanceof Preflight.Answered(Verdict verdict) && !verdict.possible()) {
            showWarning(ProcessText.shortName(programs) + " cannot move to " + node + ": " + verdict.blockers()
                    + ". Nothing was moved.");
        } else {
            moves.move(programs.stream().map(ProcessSnapshot::key).toList(), new Destination.Node(node));
        }
    }

    /** Removes the outage of a node, and the list of its lost programs, from all consoles. */
    public void dismiss(String node) {
        Answer.deliver(
                operator.dismissLoss(node),
                fxThread,
                loss -> notices.show(
                        Notice.of(Notice.Tone.NEUTRAL, "Dismissed the outage of " + node + ". Events still lists it.")),
                why -> showWarning("The outage of " + node + " was not dismissed: " + why));
    }

    private void showWarning(String text) {
        notices.show(Notice.of(Notice.Tone.WARNING, text));
    }
}
