package org.fulcrum.views.maintenance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.plan.PlanController;

/** Asks the nodes for the plans and the progress of a rolling reboot, and sends the user's orders. */
final class RebootController extends PlanController {
    private static final long POLL_MILLIS = 700;
    private static final String STOPS = "The rolling reboot stops after the present nodes.";

    private final Operator operator;
    private final RebootModel model;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final LongSupplier clockMillis;

    /** The questions whose answers are awaited. */
    private final Map<String, CompletableFuture<?>> open = new HashMap<>();

    private long askedMillis;

    RebootController(
            Operator operator, RebootModel model, Notice.Board notices, Executor fxThread, LongSupplier clockMillis) {
        super(model, notices, fxThread);
        this.operator = operator;
        this.model = model;
        this.notices = notices;
        this.fxThread = fxThread;
        this.clockMillis = clockMillis;
    }

    /** Opens the pane for some nodes. Without nodes, it shows the latest reboot. */
    void open(List<String> nodes) {
        model.open(nodes);
        requestPlans();
        poll();
    }

    /** Asks for the plans again, and whether the order would be refused. */
    void requestPlans() {
        open.clear();
        model.forgetPlans();
        if (model.stage() != RebootModel.Stage.PLANNING || !model.seesJobs()) {
            return;
        }
        if (model.nodes().size() > RebootOrder.MAX_NODES) {
            model.problemsReceived(List.of("a reboot takes at most " + RebootOrder.MAX_NODES + " nodes"));
        } else if (model.refusal().isEmpty()) {
            ask("problems", () -> operator.reboots().problems(order(1, "")), model::problemsReceived, _ -> {});
        }
        model.nodes().stream().limit(RebootModel.MAX_ASKED).forEach(this::requestPlan);
    }

    private RebootOrder order(int atOnce, String reason) {
        return new RebootOrder(model.nodes(), atOnce, model.hibernates(), reason.strip());
    }

    private void requestPlan(String node) {
        ask(
                "plan " + node,
                () -> operator.jobs().planDrain(node, model.hibernates(), model.nodes()),
                plan -> model.planReceived(node, plan),
                why -> model.planFailed(node, why));
    }

    @Override
    protected void update(Runnable applySnapshot) {
        applySnapshot.run();
        if (model.subject().isPresent() && clockMillis.getAsLong() - askedMillis >= POLL_MILLIS) {
            poll();
        }
    }

    /** A question fails if its node has just gone off. The next one goes to another node. */
    private void poll() {
        askedMillis = clockMillis.getAsLong();
        ask("progress", operator.reboots()::latest, model::progressReceived, _ -> {});
        for (String node : model.seesJobs() ? model.emptyingNodes() : List.<String>of()) {
            ask(
                    "needs " + node,
                    () -> operator.jobs().drainState(node),
                    state -> model.needsReceived(node, state),
                    _ -> {});
            if (model.lacksPlan(node)) {
                requestPlan(node);
            }
        }
    }

    /** Sends a question, unless the same one is open. */
    private <T> void ask(
            String question, Supplier<CompletableFuture<T>> send, Consumer<T> answered, Consumer<String> failed) {
        if (!open.containsKey(question)) {
            CompletableFuture<T> answer = send.get();
            open.put(question, answer);
            Answer.deliver(
                    answer,
                    task -> fxThread.execute(() -> {
                        if (open.remove(question, answer)) {
                            task.run();
                        }
                    }),
                    answered,
                    failed);
        }
    }

    void chooseHibernation(boolean isWanted) {
        model.hibernates(isWanted);
        requestPlans();
    }

    /** Stores the jobs without room: from the start, or on the nodes that wait for room now. */
    void storeJobs() {
        if (model.stage() == RebootModel.Stage.PLANNING) {
            chooseHibernation(true);
            return;
        }
        orderForSubject(subject -> sendOrder(
                subject,
                CompletableFuture.allOf(model.withoutRoom().keySet().stream()
                        .map(node -> operator.jobs().drain(node, model.reboot().reason(), 0, true))
                        .toArray(CompletableFuture<?>[]::new)),
                _ -> showSuccess(subject, model::ordersAnswered, "The jobs without room are being stored."),
                why -> "The jobs are not stored: " + why));
    }

    void confirm(int atOnce, String reason) {
        if (model.stage() == RebootModel.Stage.PLANNING && model.problems().isEmpty()) {
            orderForSubject(subject -> sendOrder(
                    subject,
                    operator.reboots().order(order(atOnce, reason)),
                    progress -> {
                        model.orderSucceeded(progress);
                        closeAfterSuccess(subject, "The rolling reboot has begun. The overview shows it under Tasks.");
                    },
                    why -> "The rolling reboot has not begun: " + why));
        }
    }

    /** Stops the reboot after the present nodes. */
    void stop() {
        orderForSubject(subject -> sendOrder(
                subject,
                operator.reboots().cancel(),
                progress -> showSuccess(subject, () -> model.orderSucceeded(progress), STOPS),
                why -> "The rolling reboot was not stopped: " + why));
    }

    /** Does the same while the pane is closed. */
    void askAndStop() {
        notices.ask(new Notice.Question(
                "Stop the rolling reboot?",
                "The nodes in progress finish. The others are not rebooted, and need a new order.",
                new Notice.Action(
                        "Stop it",
                        () -> sendOrder(
                                "",
                                operator.reboots().cancel(),
                                _ -> notices.show(Notice.of(Notice.Tone.SUCCESS, STOPS)),
                                why -> "The rolling reboot was not stopped: " + why))));
    }

    @Override
    public void close() {
        open.clear();
        super.close();
    }
}
