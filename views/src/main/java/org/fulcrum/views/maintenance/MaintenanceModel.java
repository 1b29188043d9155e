package org.fulcrum.views.maintenance;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanModel;

/** Model of the pane that prepares a node for switching off. Does not use JavaFX. */
public final class MaintenanceModel extends PlanModel {
    /** The stages of the pane. */
    enum Stage {
        /** The node has not said yet whether it is being emptied. */
        ASKING,
        /** The pane shows the plan. */
        PLANNING,
        /** Something still needs the node. */
        EMPTYING,
        /** Only what the user has chosen to leave still needs the node. */
        ONLY_LEFT,
        /** The node reports that nothing needs it. */
        READY,
        /** The node is not in the cluster, or gives no answer. */
        OFF
    }

    /** The user's answer to an obstacle. */
    enum Choice {
        FREE,
        LEAVE
    }

    /** The plans for the jobs and for the guests. */
    record Plan(SwitchOffPlan jobs, DrainPlan programs) {}

    private final Map<String, Choice> choices = new HashMap<>();
    private Optional<SwitchOffState> state = Optional.empty();
    private Optional<Plan> plan = Optional.empty();
    /** The latest plan for the jobs, also during their drain. */
    private Optional<SwitchOffPlan> jobPlan = Optional.empty();

    private String failure = "";
    private String chosenFor = "";
    private int peak;
    private boolean hibernates;

    void open(String node) {
        if (!node.equals(chosenFor)) {
            choices.clear();
        }
        chosenFor = node;
        hibernates = false;
        state = Optional.empty();
        plan = Optional.empty();
        jobPlan = Optional.empty();
        failure = "";
        peak = 0;
        show(node);
    }

    @Override
    protected void snapshotChanged(ClusterSnapshot latest) {
        if (subject().isPresent() && node().isEmpty()) {
            state = Optional.empty(); // the node must answer again after its return
            choices.clear();
        }
    }

    /** Returns the shown node; empty if it is not in the cluster or gives no answer. */
    Optional<NodeSnapshot> node() {
        return subject()
                .flatMap(name ->
                        index().filter(cluster -> !cluster.isDown(name)).flatMap(cluster -> cluster.node(name)));
    }

    @Override
    protected Optional<Long> ageMillis() {
        return node().map(NodeSnapshot::ageMillis);
    }

    Stage stage() {
        if (node().isEmpty()) {
            return Stage.OFF;
        }
        if (state.isEmpty()) {
            return Stage.ASKING;
        }
        if (!state.get().ordered()) {
            return Stage.PLANNING;
        }
        if (state.get().needs().isEmpty()) {
            return Stage.READY;
        }
        return progress().remaining() == 0 ? Stage.ONLY_LEFT : Stage.EMPTYING;
    }

    void stateReceived(SwitchOffState latest) {
        state = Optional.of(latest);
        if (latest.ordered()) {
            plan = Optional.empty();
            failure = "";
        }
        peak = latest.ordered() ? Math.max(peak, latest.needs().size()) : 0;
        changed();
    }

    /** Forgets the state, because an old answer must not say that the machine can be switched off. */
    void stateFailed(String why) {
        state = Optional.empty();
        planFailed(why);
    }

    void plan(Optional<Plan> latest) {
        plan = latest;
        jobPlan = latest.map(Plan::jobs);
        failure = "";
        changed();
    }

    void planFailed(String why) {
        failure = why;
        changed();
    }

    Optional<Plan> plan() {
        return plan;
    }

    /** Returns why the node has given no answer; may be empty. */
    String failure() {
        return failure;
    }

    void orderSucceeded() {
        peak = rows().size();
        state = Optional.empty();
        orderAnswered();
    }

    /** Makes a choice for a job or process, or takes the same choice back. */
    void toggle(String subject, Choice choice) {
        if (!choices.remove(subject, choice)) {
            choices.put(subject, choice);
        }
        changed();
    }

    boolean has(String subject, Choice choice) {
        return choices.get(subject) == choice;
    }

    /** Returns whether the jobs are stored for which no node has room. */
    boolean hibernates() {
        return hibernates;
    }

    void hibernates(boolean isWanted) {
        hibernates = isWanted;
    }

    boolean isOff() {
        return subject()
                .flatMap(name -> index().flatMap(cluster -> cluster.off(name)))
                .isPresent();
    }

    /** Returns the number of jobs that stay only because no node has room, and that could be stored. */
    long withoutRoom() {
        if (stage() == Stage.PLANNING) {
            return plan.stream()
                    .flatMap(known -> known.jobs().jobs().stream())
                    .filter(SwitchOffPlan.Step::lacksRoom)
                    .count();
        }
        return index().flatMap(
                        cluster -> state.map(known -> RoomOffer.count(cluster, chosenFor, known.needs(), jobPlan)))
                .orElse(0L);
    }

    /** Returns the planned steps of the jobs that have not left yet. */
    List<SwitchOffPlan.Step> remainingSteps() {
        Set<String> ids = state.stream()
                .flatMap(known -> known.needs().stream())
                .map(NodeNeed::subject)
                .collect(Collectors.toSet());
        return jobPlan.stream()
                .flatMap(known -> known.jobs().stream())
                .filter(step -> ids.contains(step.id()))
                .toList();
    }

    /** Returns the reason of the drain that is ordered. */
    String orderedReason() {
        return node().map(known -> known.availability().reason()).orElse("");
    }

    List<String> subjectsToFree() {
        return choices.keySet().stream()
                .filter(subject -> has(subject, Choice.FREE))
                .toList();
    }

    @Override
    public Progress progress() {
        int remaining = (int) state.stream()
                .flatMap(known -> known.needs().stream())
                .filter(need -> !has(need.subject(), Choice.LEAVE))
                .count();
        return new Progress(remaining, Math.max(peak, remaining));
    }

    /** Returns one row per job or process, the obstacles first. */
    List<NeedRow> rows() {
        SnapshotIndex cluster = index().orElse(null);
        if (cluster == null || state.isEmpty()) {
            return List.of();
        }
        Stream<NeedRow> rows = state.get().ordered()
                ? state.get().needs().stream().map(need -> NeedRow.of(need, cluster))
                : plan.stream().flatMap(known -> planned(known, cluster));
        Set<String> subjects = new HashSet<>();
        return rows.sorted(Comparator.comparing(row -> !row.isObstacle()))
                .filter(row -> subjects.add(row.subject()))
                .toList();
    }

    private static Stream<NeedRow> planned(Plan plan, SnapshotIndex cluster) {
        String node = plan.programs().node();
        return Stream.of(
                        plan.jobs().jobs().stream().map(step -> NeedRow.of(step, cluster)),
                        plan.jobs().needs().stream().map(need -> NeedRow.of(need, cluster)),
                        plan.programs().departures().stream()
                                .filter(guest -> !guest.process().home().equals(node))
                                .map(NeedRow::of),
                        plan.programs().blocked().stream()
                                .filter(guest -> !guest.process().home().equals(node))
                                .map(NeedRow::of))
                .flatMap(part -> part);
    }

    /** Returns what does not keep the machine on, but should be known before the switch-off. */
    List<String> warnings() {
        return state.filter(SwitchOffState::ordered)
                .map(known -> withNames(known.warnings()))
                .or(() -> plan.map(known -> known.jobs().unmanaged().stream()
                        .map(line -> "not managed: " + line)
                        .toList()))
                .orElse(List.of());
    }
}
