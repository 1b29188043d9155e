package org.fulcrum.views.maintenance;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;

/** Texts of the pane that prepares a node for switching off. */
final class MaintenanceText {
    /** A node moves this many jobs at a time, but they share its network and its processors. */
    private static final double SPEED_UP = 2;

    private static final int MAX_WARNINGS = 2;
    private static final int WARNING_CHARACTERS = 110;

    private MaintenanceText() {}

    static String headline(MaintenanceModel model, String node, List<NeedRow> rows) {
        if (model.refusal().isPresent()) {
            return "You may not see the plan for " + node + ".";
        }
        if (!model.failure().isEmpty() && model.stage() != MaintenanceModel.Stage.OFF) {
            return "No answer from " + node + ": " + model.failure();
        }
        return switch (model.stage()) {
            case ASKING -> "Asking " + node + "…";
            case PLANNING ->
                model.plan().map(plan -> plan(plan, rows, node)).orElse("Examining the jobs of " + node + "…");
            case EMPTYING ->
                "%s of %s jobs and guests still need %s."
                                .formatted(
                                        Formats.count(model.progress().remaining()),
                                        Formats.count(model.progress().total()),
                                        node)
                        + leavingTime(model.remainingSteps())
                                .filter(_ -> openObstacles(model, rows) == 0)
                                .map(time -> " The jobs need about " + time + " more.")
                                .orElse("");
            case ONLY_LEFT ->
                Formats.quantity(rows.size(), "job or process", "jobs and processes")
                        + " that you leave will notice the switch-off, and may die.";
            case READY -> "No job needs " + node + " any more.";
            case OFF ->
                node + (model.isOff() ? " is off for maintenance." : " is not in the cluster now.")
                        + " When it is back, you can open it again here.";
        };
    }

    private static String plan(MaintenanceModel.Plan plan, List<NeedRow> rows, String node) {
        List<SwitchOffPlan.Step> leaving =
                plan.jobs().jobs().stream().filter(step -> !step.to().isEmpty()).toList();
        List<DrainPlan.Departure> guests = plan.programs().departures().stream()
                .filter(guest -> !guest.process().home().equals(node))
                .toList();
        if (rows.isEmpty()) {
            return "Nothing needs " + node + ". It will take no programs.";
        }
        long guestBytes = guests.stream().mapToLong(DrainPlan.Departure::bytes).sum();
        double millis = leavingMillis(leaving);
        double guestMillis = 1e3
                * plan.programs().seconds()
                * guestBytes
                / Math.max(1, plan.programs().bytes());
        return "%s and %s would leave with %s, in about %s."
                .formatted(
                        Formats.quantity(leaving.size(), "job"),
                        Formats.quantity(guests.size(), "guest"),
                        Formats.bytes(guestBytes
                                + leaving.stream()
                                        .mapToLong(SwitchOffPlan.Step::bytes)
                                        .sum()),
                        Formats.age(Math.round(Math.max(1_000, millis + guestMillis))));
    }

    private static double leavingMillis(List<SwitchOffPlan.Step> steps) {
        DoubleSummaryStatistics times = steps.stream()
                .filter(step -> !step.to().isEmpty())
                .mapToDouble(SwitchOffPlan.Step::millis)
                .summaryStatistics();
        return Math.max(times.getMax(), times.getSum() / SPEED_UP);
    }

    /** Returns the time that some jobs need to leave; empty if there are none, or if one of them would stay. */
    static Optional<String> leavingTime(List<SwitchOffPlan.Step> steps) {
        return steps.isEmpty() || steps.stream().anyMatch(step -> step.to().isEmpty())
                ? Optional.empty()
                : Optional.of(Formats.age(Math.round(Math.max(1_000, leavingMillis(steps)))));
    }

    /** Returns the number of obstacles that the user has not freed. A job that the user leaves still needs the node. */
    static long openObstacles(MaintenanceModel model, List<NeedRow> rows) {
        return rows.stream()
                .filter(row -> row.isObstacle() && !model.has(row.subject(), MaintenanceModel.Choice.FREE))
                .count();
    }

    /** Returns whether the machine is or will be needed; empty while this is unknown. */
    static String verdict(MaintenanceModel model, String node, List<NeedRow> rows) {
        long obstacles = openObstacles(model, rows);
        String count = Formats.quantity(obstacles, "obstacle");
        return switch (model.stage()) {
            case ASKING, OFF -> "";
            case PLANNING ->
                model.plan().isEmpty()
                        ? ""
                        : obstacles == 0
                                ? "Afterwards " + node + " will not be needed"
                                : node + " will still be needed: " + count;
            case EMPTYING -> node + " is still needed" + (obstacles == 0 ? "" : ": " + count);
            case ONLY_LEFT -> node + " is not safe to switch off";
            case READY -> node + " can be switched off";
        };
    }

    static String warnings(List<String> all) {
        List<String> lines = NodeWords.condensed(all);
        return lines.stream()
                        .limit(MAX_WARNINGS)
                        .map(line -> PlainText.shortened(line, WARNING_CHARACTERS))
                        .collect(Collectors.joining("\n"))
                + (lines.size() > MAX_WARNINGS
                        ? "; and " + Formats.quantity(lines.size() - MAX_WARNINGS, "more warning")
                        : "");
    }
}
