package org.fulcrum.views.drain;

import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.plan.PlanModel;

/** Texts of the drain pane. */
final class DrainText {
    private static final double MILLIS_PER_SECOND = 1_000;

    private DrainText() {}

    /** Returns the heading of the pane. */
    static String title(DrainStage stage, String node) {
        return switch (stage) {
            case CORDONING, CORDONED -> "Cordon " + node;
            case PLANNING, DRAINING, DRAINED -> "Drain " + node;
            case DOWN, ABSENT -> node;
        };
    }

    /** Returns a sentence about the current state of the node. */
    static String headline(DrainModel model, String node) {
        return switch (model.stage()) {
            case CORDONING -> node + " will take no more programs. Its current programs stay.";
            case CORDONED -> node + " takes no programs. Its current programs stay.";
            case PLANNING -> model.refusal().isPresent() ? "You may not drain " + node + "." : plan(model.plan(), node);
            case DRAINING -> progress(model.progress(), node);
            case DRAINED -> "Nothing runs on " + node + " any more.";
            case DOWN -> node + " gives no answer, so it cannot be drained or cordoned.";
            case ABSENT -> node + " is not in the cluster now. Its state is shown when it is back.";
        };
    }

    private static String plan(PlanRequest plan, String node) {
        return switch (plan) {
            case PlanRequest.Pending asked ->
                "Asking " + node + " which programs would leave, and where they would go…";
            case PlanRequest.Failed unknown ->
                "No drain plan: " + unknown.why() + ". You can still drain " + node + ".";
            case PlanRequest.Answered known -> plan(known.plan());
        };
    }

    private static String plan(DrainPlan plan) {
        if (plan.departures().isEmpty() && plan.blocked().isEmpty()) {
            return "Nothing runs on " + plan.node() + ". It will take no programs.";
        }
        String leave = "%s would leave %s with at most %s, in about %s"
                .formatted(
                        Formats.quantity(plan.departures().size(), "program"),
                        plan.node(),
                        Formats.bytes(plan.bytes()),
                        Formats.millis(plan.seconds() * MILLIS_PER_SECOND));
        return plan.blocked().isEmpty()
                ? leave + "."
                : leave + "; " + Formats.count(plan.blocked().size()) + " cannot leave.";
    }

    private static String progress(PlanModel.Progress progress, String node) {
        return "%s of %s still on %s."
                .formatted(Formats.count(progress.remaining()), Formats.quantity(progress.total(), "program"), node);
    }

    /**
     * Returns a note that the node's runtime must keep running, because deputies on the node serve programs elsewhere.
     * Empty if there are no such deputies.
     */
    static String deputies(DrainModel model, String node) {
        long count = switch (model.stage()) {
            case PLANNING ->
                model.plan() instanceof PlanRequest.Answered known
                        ? known.plan().deputies()
                        : 0;
            case DRAINED -> model.deputies();
            case CORDONING, CORDONED, DRAINING, DOWN, ABSENT -> 0;
        };
        String elsewhere = count == 1
                ? " runs on another node. It still needs %s for its files and connections, and is lost"
                : " run on other nodes. They still need %s for their files and connections, and are lost";
        return count == 0
                ? ""
                : Formats.quantity(count, "program") + " of " + node + elsewhere.replace("%s", node) + " if " + node
                        + " is switched off.";
    }

    /** Returns the label of the button that sends the order. */
    static String confirmLabel(DrainStage stage) {
        return stage == DrainStage.CORDONING ? "Cordon" : "Drain";
    }

    /** Returns the label of the button that lets the node take processes again. */
    static String acceptLabel(DrainStage stage) {
        return stage == DrainStage.DRAINING ? "Stop draining" : "Take programs again";
    }

    /** Returns the text of the notice about a failed order. */
    static String failure(String node, NodeAvailability.Order order, String why) {
        String result = switch (order) {
            case CORDON -> "is not cordoned";
            case DRAIN -> "is not drained";
            case OPEN -> "does not take programs again";
        };
        return node + " " + result + ": " + why;
    }
}
