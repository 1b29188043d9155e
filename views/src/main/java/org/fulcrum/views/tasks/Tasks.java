package org.fulcrum.views.tasks;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.Estimates;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.RebootTimeline;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Finds the tasks in the state of the cluster. Does not use JavaFX. */
final class Tasks {
    /** Max number of nodes in the timeline. The pane of the reboot lists all. */
    static final int MAX_STEPS = 12;

    /** Max number of drains, and of jobs, that get a task of their own. */
    private static final int MAX_OF_A_KIND = 4;

    /** A reboot that has ended stays for this time, unless the user hides it. */
    private static final Duration ENDED_TIME = Duration.ofMinutes(30);

    private final TaskCommands commands;
    private final ZoneId zone;
    private final Runnable onHide;
    private Instant hiddenReboot = Instant.EPOCH;

    /** {@code onHide} is called when the user has hidden a task. */
    Tasks(TaskCommands commands, ZoneId zone, Runnable onHide) {
        this.commands = commands;
        this.zone = zone;
        this.onHide = onHide;
    }

    List<Task> of(SnapshotIndex cluster) {
        List<Task> tasks = new ArrayList<>();
        if (isShown(cluster.reboot(), cluster.snapshot().takenAt())) {
            tasks.add(reboot(cluster));
        }
        List<NodeSnapshot> draining = cluster.presentNodes().stream()
                .filter(node -> node.availability().state() == NodeAvailability.State.DRAINING
                        && cluster.rebootStage(node.name()).isEmpty())
                .toList();
        draining.stream().limit(MAX_OF_A_KIND).forEach(node -> tasks.add(drain(node, cluster.access())));
        addRest(tasks, "drains", draining.size(), "more drain");
        Map<String, Activity> storage = new LinkedHashMap<>();
        cluster.snapshot().activities().stream()
                .filter(move -> move.result().isEmpty()
                        && List.of(move.from(), move.to()).contains(MoveCost.STORAGE))
                .forEach(move -> move.job().ifPresent(id -> storage.putIfAbsent(id, move)));
        storage.entrySet().stream()
                .limit(MAX_OF_A_KIND)
                .forEach(move -> tasks.add(storage(move.getKey(), move.getValue(), cluster)));
        addRest(tasks, "jobs", storage.size(), "more job");
        return tasks;
    }

    private static void addRest(List<Task> tasks, String id, int count, String noun) {
        if (count > MAX_OF_A_KIND) {
            tasks.add(new Task(
                    "more-" + id,
                    "and " + Formats.quantity(count - MAX_OF_A_KIND, noun),
                    "",
                    Task.State.ACTIVE,
                    List.of(),
                    List.of()));
        }
    }

    private boolean isShown(RebootProgress reboot, Instant now) {
        return reboot.isRunning()
                || !reboot.started().equals(hiddenReboot)
                        && reboot.nodes().stream()
                                .anyMatch(node -> node.since().plus(ENDED_TIME).isAfter(now));
    }

    private Task reboot(SnapshotIndex cluster) {
        RebootProgress reboot = cluster.reboot();
        RebootTimeline timeline = RebootTimeline.of(reboot, cluster);
        List<Notice.Action> actions =
                new ArrayList<>(List.of(new Notice.Action("Details", () -> commands.maintain(List.of()))));
        if (!reboot.isRunning()) {
            actions.add(new Notice.Action("Hide", () -> {
                hiddenReboot = reboot.started();
                onHide.run();
            }));
        } else if (reboot.stop().isEmpty()
                && cluster.access().refusalForReboots().isEmpty()) {
            actions.add(new Notice.Action("Stop…", commands::stopReboot));
        }
        String status = Stream.of(
                        reboot.count(RebootStage.DONE) + " of "
                                + Formats.quantity(reboot.nodes().size(), "node is", "nodes are") + " done.",
                        reboot.stop().isEmpty() ? "" : "Stopped: " + reboot.stop() + ".",
                        reboot.isRunning()
                                ? timeline.describeEnd(cluster.snapshot().takenAt(), zone)
                                : "",
                        reboot.note())
                .filter(sentence -> !sentence.isEmpty())
                .collect(Collectors.joining(" "));
        Task.State state =
                reboot.count(RebootStage.FAILED) > 0 || reboot.nodes().stream().anyMatch(node -> isDown(node, cluster))
                        ? Task.State.FAILED
                        : reboot.count(RebootStage.BLOCKED) > 0
                                ? Task.State.OBSTACLE
                                : reboot.isRunning() ? Task.State.ACTIVE : Task.State.DONE;
        return new Task("reboot", "Rolling reboot", PlainText.of(status), state, actions, steps(cluster, timeline));
    }

    private static boolean isDown(RebootProgress.Node node, SnapshotIndex cluster) {
        return !node.stage().isFinal() && cluster.isDown(node.name());
    }

    /** Of many nodes, the timeline shows first those that need help, and then those in progress. */
    private List<Task.Step> steps(SnapshotIndex cluster, RebootTimeline timeline) {
        RebootProgress reboot = cluster.reboot();
        Instant now = cluster.snapshot().takenAt();
        Instant last = timeline.spans().values().stream()
                .map(RebootTimeline.Span::to)
                .reduce(reboot.isRunning() ? now : reboot.started(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        double millis =
                Math.max(1.0, (double) Duration.between(reboot.started(), last).toMillis());
        ToDoubleFunction<Instant> place =
                time -> Math.clamp(Duration.between(reboot.started(), time).toMillis() / millis, 0, 1);
        List<Task.State> urgency =
                List.of(Task.State.FAILED, Task.State.ACTIVE, Task.State.OBSTACLE, Task.State.WAITING, Task.State.DONE);
        Set<RebootProgress.Node> shown = reboot.nodes().stream()
                .sorted(Comparator.comparingInt(node -> urgency.indexOf(stateOf(node, cluster))))
                .limit(MAX_STEPS)
                .collect(Collectors.toSet());
        return reboot.nodes().stream()
                .filter(shown::contains)
                .map(node -> {
                    RebootTimeline.Span span =
                            timeline.spans().getOrDefault(node.name(), new RebootTimeline.Span(last, last));
                    return new Task.Step(
                            node.name(),
                            textOf(node, cluster),
                            stateOf(node, cluster),
                            place.applyAsDouble(span.from()),
                            place.applyAsDouble(span.to()),
                            place.applyAsDouble(now),
                            () -> commands.maintain(List.of()));
                })
                .toList();
    }

    private String textOf(RebootProgress.Node node, SnapshotIndex cluster) {
        if (isDown(node, cluster)) {
            return cluster.downWord(node.name());
        }
        return Optional.of(node)
                .filter(_ -> node.stage() == RebootStage.BLOCKED)
                .flatMap(_ -> RebootTimeline.endOfBlockers(cluster, node.name()))
                .map(end ->
                        "waits until " + Estimates.time(end, cluster.snapshot().takenAt(), zone))
                .orElse(RebootTimeline.step(node.stage()));
    }

    private static Task.State stateOf(RebootProgress.Node node, SnapshotIndex cluster) {
        return isDown(node, cluster)
                ? Task.State.FAILED
                : switch (node.stage()) {
                    case WAITING, SKIPPED -> Task.State.WAITING;
                    case BLOCKED -> Task.State.OBSTACLE;
                    case DONE -> Task.State.DONE;
                    case FAILED -> Task.State.FAILED;
                    case CLOSING, EMPTYING, REBOOTING, CHECKING, OPENING, REOPENING -> Task.State.ACTIVE;
                };
    }

    private Task drain(NodeSnapshot node, Access access) {
        NodeAvailability state = node.availability();
        List<Notice.Action> actions =
                new ArrayList<>(List.of(new Notice.Action("Details", () -> commands.maintain(List.of(node.name())))));
        if (access.refusalForNodes().isEmpty()) {
            actions.add(new Notice.Action("Cancel", () -> commands.open(node.name())));
        }
        return new Task(
                "drain-" + node.name(),
                "Drain " + node.name(),
                Formats.count(state.remaining()) + " left"
                        + (state.stuck().isEmpty()
                                ? ""
                                : state.remaining() == 1 ? ", which cannot leave now" : ", and some cannot leave now")
                        + (state.reason().isEmpty() ? "" : " (" + PlainText.of(state.reason()) + ")"),
                state.stuck().isEmpty() ? Task.State.ACTIVE : Task.State.OBSTACLE,
                actions,
                List.of());
    }

    private Task storage(String id, Activity move, SnapshotIndex cluster) {
        boolean mayCancel = cluster.jobs()
                .job(id)
                .filter(job ->
                        cluster.access().refusalForProgramsOf(job.job().user()).isEmpty())
                .isPresent();
        return new Task(
                id,
                move.to().equals(MoveCost.STORAGE) ? "Hibernate" : "Resume on " + move.to(),
                cluster.jobs().shortName(id).orElse("job " + id) + ": " + Formats.phase(move.phase()),
                Task.State.ACTIVE,
                mayCancel ? List.of(new Notice.Action("Cancel", () -> commands.cancelMove(id))) : List.of(),
                List.of());
    }
}
