package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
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
    private Runnable dropListener = () -> {};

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
        Optional<MapDrag> before = model.drag();
        model.apply(cluster);
        if (before.isPresent() && model.drag().isEmpty()) {
            showWarning(before.get().name() + " ended during the drag; nothing was moved.");
        }
    }

    /** Starts to drag programs. Returns false if none of them can move. */
    public boolean startDrag(List<ProcessKey> keys) {
        List<ProcessSnapshot> programs = moves.movable(keys);
        if (!programs.isEmpty()) {
            model.drag(MapDrag.of(programs));
        }
        return !programs.isEmpty();
    }

    /** Starts to drag a job to a new home. Returns false if the user cannot order this now. */
    public boolean startJobDrag(String id) {
        return startJobDrag(List.of(id));
    }

    /** Does the same for those of several jobs that can move. */
    public boolean startJobDrag(List<String> ids) {
        List<JobEntry> jobs =
                ids.stream().flatMap(id -> moves.movableJob(id).stream()).toList();
        if (!jobs.isEmpty()) {
            model.drag(MapDrag.ofJobs(jobs));
        }
        return !jobs.isEmpty();
    }

    /** Asks whether the dragged programs can move to the node that the mouse pointer has entered. */
    public void hover(String node) {
        model.drag().ifPresent(started -> {
            Optional<String> over = Optional.of(node);
            model.drag(started.at(over, Optional.of(new Preflight.Checking())));
            Set<ProcessKey> asked = Set.copyOf(started.keys());
            Consumer<Preflight> listener = answer -> model.drag()
                    .filter(drag -> drag.over().equals(over)
                            && asked.containsAll(drag.keys())
                            && drag.job().isPresent() == started.job().isPresent())
                    .ifPresent(drag -> model.drag(drag.at(over, Optional.of(answer))));
            started.job()
                    .ifPresentOrElse(
                            _ -> checkJobs(started.jobs(), node, listener),
                            () -> requestPreflight(started.programs(), node, listener));
        });
    }

    /** Clears the preflight result. Called when the mouse pointer leaves a node. */
    public void endHover() {
        model.drag().ifPresent(drag -> model.drag(drag.at(Optional.empty(), Optional.empty())));
    }

    /** Ends the drag. Orders the moves to the node under the pointer, unless preflight has found them impossible. */
    public void drop() {
        Optional<MapDrag> dropped = model.drag();
        cancelDrag();
        dropped.ifPresent(drag -> drag.over().ifPresent(node -> {
            Preflight result = drag.preflight().orElseGet(Preflight.Checking::new);
            drag.job()
                    .ifPresentOrElse(
                            _ -> moveJobs(drag.jobs(), node, result), () -> orderMove(drag.programs(), node, result));
            dropListener.run();
        }));
    }

    /** Sets the listener that is called when the user has dropped something on a node. */
    public void onDrop(Runnable listener) {
        dropListener = listener;
    }

    /** Ends a drag without moving anything. */
    public void cancelDrag() {
        if (model.drag().isPresent()) {
            model.drag(null);
        }
    }

    /** Asks whether programs can move to a node. Calls the listener immediately, and again with the answer. */
    public void requestPreflight(List<ProcessSnapshot> programs, String node, Consumer<Preflight> listener) {
        if (!refusesAsDown(node, listener)) {
            new GroupPreflight<ProcessSnapshot>(
                            "programs",
                            MoveSender.MAX_CONCURRENT,
                            ProcessText::shortName,
                            (program, answer) -> preflight.request(program, node, answer))
                    .request(programs, program -> program.node().equals(node), listener);
        }
    }

    /** Does the same for a new home of one or more jobs. */
    public void checkJobs(List<JobEntry> jobs, String node, Consumer<Preflight> listener) {
        new GroupPreflight<JobEntry>(
                        "jobs", 1, JobEntry::shortName, (job, answer) -> requestPreflight(job, node, answer))
                .request(jobs, job -> job.home().equals(node), listener);
    }

    /** Asks whether a job can get a node as its new home. Calls the listener immediately, and again with the answer. */
    public void requestPreflight(JobEntry job, String node, Consumer<Preflight> listener) {
        if (refusesAsDown(node, listener)) {
            return;
        }
        if (!job.isStored() || node.equals(MoveCost.STORAGE)) {
            preflight.request(job, node, listener);
            return;
        }
        boolean isOfSlurm = !job.job().slurmId().isEmpty();
        listener.accept(model.otherSite(node)
                .map(site -> "a node of site " + site)
                .or(() -> model.refusalOf(node).filter(_ -> !isOfSlurm))
                .map(state -> refusal(node, state))
                .orElse(new Preflight.Resumable(isOfSlurm)));
    }

    private static Preflight refusal(String node, String state) {
        return new Preflight.Answered(Verdict.of(List.of(Reason.blocker("closed", node + " is " + state)), 0, 0));
    }

    private boolean refusesAsDown(String node, Consumer<Preflight> listener) {
        boolean isAbsent = model.isDown(node) || model.isOff(node);
        if (isAbsent) {
            listener.accept(refusal(node, model.isOff(node) ? "off for maintenance" : model.downWord(node)));
        }
        return isAbsent;
    }

    /** Orders moves to a node, unless preflight has found that they are impossible. */
    public void orderMove(List<ProcessSnapshot> programs, String node, Preflight result) {
        refusalNotice(ProcessText.shortName(programs), node, result)
                .ifPresentOrElse(
                        notices::show,
                        () -> moves.move(
                                programs.stream().map(ProcessSnapshot::key).toList(), new Destination.Node(node)));
    }

    /** Gives one or more jobs a new home, unless preflight has found that this is impossible. */
    public void moveJobs(List<JobEntry> jobs, String node, Preflight result) {
        if (jobs.size() == 1) {
            orderMove(jobs.getFirst(), node, result);
        } else {
            refusalNotice(jobs.size() + " jobs", node, result)
                    .ifPresentOrElse(notices::show, () -> moves.moveJobs(jobs, Destination.parse(node)));
        }
    }

    private void orderMove(JobEntry job, String node, Preflight result) {
        // The refusal of a hibernation offers a remedy, and costs no pause.
        Optional<Notice> refusal =
                refusalNotice(job.shortName(), node, result).filter(_ -> !node.equals(MoveCost.STORAGE));
        if (refusal.isEmpty()) {
            moves.moveJob(job.id(), Destination.parse(node));
            return;
        }
        notices.show(refusal.get());
        new Alternatives(operator, model, moves, fxThread).offer(job, node, refusal.get(), offer -> {
            notices.withdraw(refusal.get());
            notices.show(offer);
        });
    }

    private static Optional<Notice> refusalNotice(String name, String node, Preflight result) {
        return result instanceof Preflight.Answered(Verdict verdict) && !verdict.possible()
                ? Optional.of(Notice.of(
                        Notice.Tone.WARNING,
                        name + " cannot move to " + node + ": " + NodeWords.cause(verdict.blockers())
                                + ". Nothing was moved."))
                : Optional.empty();
    }

    /** Removes the outage of a node with the list of its lost programs, or a node that is off, from all consoles. */
    public void dismiss(String node) {
        Answer.deliver(
                operator.dismissLoss(node),
                fxThread,
                loss -> notices.show(Notice.of(
                        Notice.Tone.NEUTRAL,
                        (loss.back() && loss.programs().isEmpty() ? "Forgot " : "Dismissed the outage of ") + node
                                + ". Events still lists it.")),
                why -> showWarning("The outage of " + node + " was not dismissed: " + why));
    }

    private void showWarning(String text) {
        notices.show(Notice.of(Notice.Tone.WARNING, text));
    }
}
