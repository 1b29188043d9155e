package org.fulcrum.views.drain;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.data.SwitchOff;
import org.fulcrum.views.plan.PlanModel;
import org.jspecify.annotations.Nullable;

/**
 * Model of the drain pane: the state of one node and of the latest order to that node.
 *
 * <p>The answer to an order arrives earlier than the next snapshot of the node. So the model shows the availability
 * from the answer until a snapshot shows the change. Otherwise the pane would briefly show the old state again.
 */
public final class DrainModel extends PlanModel {
    private record OrderAnswer(OrderState previousState, NodeAvailability availability) {}

    /**
     * The part of an availability that changes only with an order, not while programs leave. Used to detect the effect
     * of an order.
     */
    private record OrderState(boolean open, Instant since) {
        static OrderState of(NodeAvailability availability) {
            return new OrderState(availability.isOpen(), availability.since());
        }
    }

    private final DrainTotals totals = new DrainTotals();
    private boolean toDrain;
    private PlanRequest plan = new PlanRequest.Pending();
    private @Nullable OrderAnswer latestAnswer;

    @Override
    protected void snapshotChanged(ClusterSnapshot latest) {
        totals.update(latest);
        discardOldAnswer();
    }

    /**
     * Discards the answer to the latest order once the snapshot shows its effect, or any other change since the order.
     */
    private void discardOldAnswer() {
        OrderAnswer answer = latestAnswer;
        OrderState current = OrderState.of(reportedAvailability());
        if (answer != null
                && (!current.equals(answer.previousState()) || current.equals(OrderState.of(answer.availability())))) {
            latestAnswer = null;
        }
    }

    /** Opens the pane for a node, to drain the node or only to cordon it. */
    void open(String name, boolean wantsDrain) {
        toDrain = wantsDrain;
        plan = new PlanRequest.Pending();
        latestAnswer = null;
        show(name);
    }

    /** Returns the latest information about the shown node; empty if the node is not in the cluster now. */
    public Optional<NodeSnapshot> nodeSnapshot() {
        return subject().flatMap(name -> index().flatMap(cluster -> cluster.node(name)));
    }

    @Override
    protected Optional<Long> ageMillis() {
        return nodeSnapshot().map(NodeSnapshot::ageMillis);
    }

    private NodeAvailability reportedAvailability() {
        return nodeSnapshot().map(NodeSnapshot::availability).orElse(NodeAvailability.OPEN);
    }

    /** Returns the availability of the shown node. Uses the answer to the latest order while the snapshot is older. */
    public NodeAvailability availability() {
        return latestAnswer == null ? reportedAvailability() : latestAnswer.availability();
    }

    /** Returns what the pane shows now. */
    public DrainStage stage() {
        if (subject()
                .flatMap(name -> index().filter(cluster -> cluster.isDown(name)))
                .isPresent()) {
            return DrainStage.DOWN;
        }
        return nodeSnapshot().isEmpty()
                ? DrainStage.ABSENT
                : DrainStage.of(availability().state(), toDrain);
    }

    /** Returns the drain plan of the shown node, as far as it is known. */
    public PlanRequest plan() {
        return plan;
    }

    void plan(PlanRequest next) {
        plan = next;
        changed();
    }

    /** Records that the node has carried out an order, and its new availability. */
    void orderSucceeded(NodeAvailability availability) {
        latestAnswer = new OrderAnswer(OrderState.of(reportedAvailability()), availability);
        discardOldAnswer();
        subject().ifPresent(name -> totals.update(name, availability));
        orderAnswered();
    }

    @Override
    public Progress progress() {
        NodeAvailability availability = availability();
        int highest = subject().map(name -> totals.total(name, availability)).orElse(availability.remaining());
        return new Progress(availability.remaining(), highest);
    }

    /**
     * Returns how many programs of the shown node run on other nodes. The deputies of these programs stay on the shown
     * node.
     */
    public long deputies() {
        return subject()
                .flatMap(name ->
                        index().map(cluster -> cluster.programsAwayFrom(name).size()))
                .orElse(0);
    }

    /** Returns whether the machine of the shown node can be switched off without losing a program. */
    public boolean isSafeToSwitchOff() {
        return subject()
                .flatMap(name -> index().filter(cluster -> SwitchOff.isSafe(cluster, name)))
                .isPresent();
    }

    /** Returns whether the machine can be switched off, as text; empty before a drain is ordered. */
    public String switchOffText() {
        return stage() == DrainStage.DRAINING || stage() == DrainStage.DRAINED
                ? subject()
                        .flatMap(name -> index().map(cluster -> SwitchOff.text(cluster, name)))
                        .orElse("")
                : "";
    }

    /** Returns the programs of the drain plan or, during a drain, the programs that are still on the node. */
    public List<ProgramRow> rows() {
        if (stage() == DrainStage.PLANNING) {
            return plan instanceof PlanRequest.Answered known ? ProgramRow.of(known.plan()) : List.of();
        }
        return stage() != DrainStage.DRAINING
                ? List.of()
                : snapshot()
                        .flatMap(s -> subject().map(name -> ProgramRow.remaining(s, name, availability())))
                        .orElse(List.of());
    }
}
