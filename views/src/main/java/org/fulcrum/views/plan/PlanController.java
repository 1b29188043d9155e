package org.fulcrum.views.plan;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * Sends the orders of a plan pane. Answers appear in the pane, or as notices if the pane does not show the ordered node
 * or site.
 */
public abstract class PlanController {
    private final PlanModel model;
    private final Notice.Board notices;
    private final Executor fxThread;

    /**
     * Creates a controller for one pane.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    protected PlanController(PlanModel model, Notice.Board notices, Executor fxThread) {
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
    }

    /** Applies a new snapshot. */
    public final void apply(SnapshotIndex cluster) {
        update(() -> model.apply(cluster));
    }

    /** Runs a task that passes a snapshot to the model. A subclass can compare the model before and after. */
    protected void update(Runnable applySnapshot) {
        applySnapshot.run();
    }

    /** Closes the pane. An order that was sent is still carried out. */
    public void close() {
        model.close();
    }

    /** Calls {@code order} with the shown node or site. Does nothing while another order is pending. */
    protected final void orderForSubject(Consumer<String> order) {
        if (!model.orderPending() && model.refusal().isEmpty()) {
            model.subject().ifPresent(order);
        }
    }

    /**
     * Sends an order for a node or site.
     *
     * @param request the pending answer to the order
     * @param succeeded called with the answer
     * @param failureNotice returns the text of the notice about a failure from its cause
     */
    protected final <T> void sendOrder(
            String subject, CompletableFuture<T> request, Consumer<T> succeeded, UnaryOperator<String> failureNotice) {
        if (model.isShown(subject)) {
            model.orderSent();
        }
        Answer.deliver(request, fxThread, succeeded, why -> orderFailed(subject, why, failureNotice.apply(why)));
    }

    private void orderFailed(String subject, String why, String notice) {
        if (model.isShown(subject)) {
            model.orderFailed(why);
        } else {
            notices.show(Notice.of(Notice.Tone.WARNING, notice));
        }
    }

    /**
     * Shows a success in the pane, by calling {@code update}. If the pane does not show the given node or site now,
     * shows a notice instead.
     */
    protected final void showSuccess(String subject, Runnable update, String notice) {
        if (model.isShown(subject)) {
            update.run();
        } else {
            notices.show(Notice.of(Notice.Tone.SUCCESS, notice));
        }
    }

    /** Closes the pane if it shows the given node or site, and shows a notice about the success. */
    protected final void closeAfterSuccess(String subject, String notice) {
        if (model.isShown(subject)) {
            close();
        }
        notices.show(Notice.of(Notice.Tone.SUCCESS, notice));
    }
}
