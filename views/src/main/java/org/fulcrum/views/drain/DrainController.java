package org.fulcrum.views.drain;

import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.plan.PlanController;

/**
 * Handles the user's actions in the drain pane. Asks a node for its drain plan. Sends orders to cordon the node, to
 * drain it, or to let it take processes again.
 */
public final class DrainController extends PlanController {
    private final Operator operator;
    private final DrainModel model;
    private final Executor fxThread;
    private int requestNumber;

    /**
     * Creates a controller for one drain pane.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    public DrainController(Operator operator, DrainModel model, Notice.Board notices, Executor fxThread) {
        super(model, notices, fxThread);
        this.operator = operator;
        this.model = model;
        this.fxThread = fxThread;
    }

    /**
     * Applies a new snapshot. If the pane now needs a drain plan, for example because somebody stopped the drain, asks
     * the shown node for a new plan.
     */
    @Override
    protected void update(Runnable applySnapshot) {
        DrainStage before = model.stage();
        applySnapshot.run();
        if (before != DrainStage.PLANNING && model.stage() == DrainStage.PLANNING) {
            requestPlan();
        }
    }

    /** Opens the pane that explains what cordoning a node means, and asks for a reason. */
    public void cordon(String node) {
        openPane(node, false);
    }

    /** Opens the pane with the plan or the progress of a drain. */
    public void drain(String node) {
        openPane(node, true);
    }

    private void openPane(String node, boolean toDrain) {
        requestNumber++;
        model.open(node, toDrain);
        if (model.stage() == DrainStage.PLANNING) {
            requestPlan();
        }
    }

    /** Asks the shown node for a new drain plan. */
    public void requestPlan() {
        model.subject().ifPresent(node -> {
            int number = ++requestNumber;
            model.plan(new PlanRequest.Pending());
            Answer.deliver(
                    operator.drainPlan(node),
                    fxThread,
                    plan -> planReceived(number, new PlanRequest.Answered(plan)),
                    why -> planReceived(number, new PlanRequest.Failed(why)));
        });
    }

    /** Passes a plan to the model. Ignores the plan if a newer request was made in the meantime. */
    private void planReceived(int number, PlanRequest plan) {
        if (number == requestNumber) {
            model.plan(plan);
        }
    }

    /**
     * Sends the order to cordon or drain the shown node, with the reason that the user entered. Does nothing while
     * another order is pending.
     */
    public void confirm(String reason) {
        DrainStage stage = model.stage();
        if (stage.asksForReason()) {
            NodeAvailability.Order order =
                    stage == DrainStage.CORDONING ? NodeAvailability.Order.CORDON : NodeAvailability.Order.DRAIN;
            orderForSubject(node -> sendOrder(node, order, reason.strip()));
        }
    }

    /** Orders the shown node to take processes again. This also stops a drain. */
    public void acceptProcesses() {
        orderForSubject(this::acceptProcesses);
    }

    /** Orders a node to take processes again. */
    public void acceptProcesses(String node) {
        sendOrder(node, NodeAvailability.Order.OPEN, "");
    }

    @Override
    public void close() {
        requestNumber++;
        super.close();
    }

    private void sendOrder(String node, NodeAvailability.Order order, String reason) {
        sendOrder(
                node,
                operator.orderNode(node, order, reason),
                availability -> orderSucceeded(node, availability),
                why -> DrainText.failure(node, order, why));
    }

    private void orderSucceeded(String node, NodeAvailability availability) {
        if (availability.isOpen()) {
            closeAfterSuccess(node, node + " takes programs again.");
        } else {
            String notice = node + " is " + Formats.availability(availability) + ".";
            showSuccess(node, () -> model.orderSucceeded(availability), notice);
        }
    }
}
