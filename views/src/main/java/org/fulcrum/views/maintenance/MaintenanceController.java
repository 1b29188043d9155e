package org.fulcrum.views.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.SignalMenu;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.plan.PlanController;

/** Asks a node for the plan and the progress of its emptying, and sends the user's orders. */
public final class MaintenanceController extends PlanController {
    private static final long POLL_MILLIS = 700;

    private final Operator operator;
    private final MaintenanceModel model;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final LongSupplier clockMillis;

    /** Rises when the answers to earlier questions become worthless. */
    private int generation;

    private boolean isAsking;
    private long askedMillis;
    private boolean hasAskedForPlan;
    private OptionalLong deadlineMillis = OptionalLong.empty();

    /** Creates a controller for one pane. {@code clockMillis} is a monotonic clock. */
    public MaintenanceController(
            Operator operator,
            MaintenanceModel model,
            Notice.Board notices,
            Executor fxThread,
            LongSupplier clockMillis) {
        super(model, notices, fxThread);
        this.operator = operator;
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
        this.clockMillis = clockMillis;
    }

    /** Opens the pane for a node. */
    public void open(String node) {
        model.open(node);
        hasAskedForPlan = false;
        deadlineMillis = OptionalLong.empty();
        askAgain();
    }

    private void askAgain() {
        generation++;
        isAsking = false;
        requestState();
    }

    @Override
    protected void update(Runnable applySnapshot) {
        applySnapshot.run();
        if (clockMillis.getAsLong() - askedMillis >= POLL_MILLIS) {
            requestState();
        }
    }

    private void requestState() {
        if (isAsking || model.node().isEmpty() || model.refusal().isPresent()) {
            return;
        }
        isAsking = true;
        askedMillis = clockMillis.getAsLong();
        deliver(
                operator.jobs().drainState(model.node().get().name()),
                state -> {
                    isAsking = false;
                    boolean wasPlanning = model.stage() == MaintenanceModel.Stage.PLANNING;
                    model.stateReceived(state);
                    // During a drain, the plan has the times of the jobs, and knows whether they lack room.
                    if (state.ordered() ? !hasAskedForPlan && !state.needs().isEmpty() : !wasPlanning) {
                        requestPlan();
                    }
                },
                why -> {
                    isAsking = false;
                    model.stateFailed(why);
                });
    }

    void requestPlan() {
        hasAskedForPlan = true;
        model.subject().ifPresent(node -> {
            model.plan(Optional.empty());
            deliver(
                    operator.jobs()
                            .planDrain(node, model.hibernates(), List.of())
                            .thenCombine(operator.drainPlan(node), MaintenanceModel.Plan::new),
                    plan -> model.plan(Optional.of(plan)),
                    model::planFailed);
        });
    }

    /** Asks for the plan with or without the storing of jobs. The answer to the other plan no longer counts. */
    void chooseHibernation(boolean isWanted) {
        model.hibernates(isWanted);
        generation++;
        isAsking = false;
        requestPlan();
    }

    private <T> void deliver(CompletableFuture<T> answer, Consumer<T> answered, Consumer<String> failed) {
        int current = generation;
        Answer.deliver(
                answer,
                task -> fxThread.execute(() -> {
                    if (current == generation) {
                        task.run();
                    }
                }),
                answered,
                failed);
    }

    /** Orders the node to empty itself, and then frees the jobs that the user has chosen. */
    void confirm(String reason, Duration deadline) {
        if (model.stage() != MaintenanceModel.Stage.PLANNING) {
            return;
        }
        deadlineMillis = deadline.isZero()
                ? OptionalLong.empty()
                : OptionalLong.of(clockMillis.getAsLong() + deadline.toMillis());
        order(reason, deadline);
    }

    /** Stores the jobs without room: from the start, or in the drain that is ordered. */
    void storeJobs() {
        if (model.stage() == MaintenanceModel.Stage.PLANNING) {
            chooseHibernation(true);
            return;
        }
        model.hibernates(true);
        order(
                model.orderedReason(),
                deadlineMillis.stream()
                        .mapToObj(end -> Duration.ofMillis(Math.max(1_000, end - clockMillis.getAsLong())))
                        .findFirst()
                        .orElse(Duration.ZERO));
    }

    private void order(String reason, Duration deadline) {
        List<String> toFree = model.subjectsToFree();
        orderForSubject(node -> sendOrder(
                node,
                operator.jobs().drain(node, reason.strip(), (int) deadline.toSeconds(), model.hibernates()),
                _ -> {
                    toFree.forEach(subject -> sendFree(node, subject));
                    showSuccess(
                            node,
                            () -> {
                                model.orderSucceeded();
                                askAgain();
                            },
                            node + " is being emptied.");
                },
                why -> node + " is not being emptied: " + why));
    }

    /** Frees a job from its terminal. While the pane shows the plan, only notes this, or takes the note back. */
    void free(NeedRow row) {
        model.toggle(row.subject(), MaintenanceModel.Choice.FREE);
        if (model.stage() != MaintenanceModel.Stage.PLANNING) {
            model.subject().ifPresent(node -> sendFree(node, row.subject()));
        }
    }

    private void sendFree(String node, String subject) {
        Answer.deliver(operator.jobs().free(node, subject), fxThread, _ -> {}, why -> {
            model.toggle(subject, MaintenanceModel.Choice.FREE);
            notices.show(Notice.of(Notice.Tone.WARNING, subject + " was not freed: " + why));
        });
    }

    void leave(NeedRow row) {
        model.toggle(row.subject(), MaintenanceModel.Choice.LEAVE);
    }

    void signal(NeedRow row, SignalMenu.Signal signal) {
        row.job().ifPresent(job -> signal.send(job, operator.jobs(), notices, fxThread));
    }

    /** Lets the node take programs again. This also stops its emptying. */
    void reopen() {
        orderForSubject(node -> sendOrder(
                node,
                operator.orderNode(node, NodeAvailability.Order.OPEN, ""),
                _ -> closeAfterSuccess(node, node + " takes programs again."),
                why -> node + " does not take programs again: " + why));
    }

    @Override
    public void close() {
        generation++;
        super.close();
    }
}
