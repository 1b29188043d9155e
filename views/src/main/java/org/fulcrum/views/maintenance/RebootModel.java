package org.fulcrum.views.maintenance;

import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.RebootTimeline;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanModel;

/** Model of the pane that plans a rolling reboot, and follows it. Does not use JavaFX. */
final class RebootModel extends PlanModel {
    /**
     * Max number of nodes that are asked for their plans or their needs at a time. Each plan examines all jobs of its
     * node.
     */
    static final int MAX_ASKED = 8;

    /** The stages of the pane. */
    enum Stage {
        PLANNING,
        RUNNING,
        ENDED
    }

    private final ZoneId zone;
    private final JobWays ways = new JobWays();
    private final Map<String, SwitchOffPlan> plans = new HashMap<>();
    private final Map<String, String> planFailures = new HashMap<>();
    private final Map<String, List<NodeNeed>> needs = new HashMap<>();
    private RebootProgress reboot = RebootProgress.NONE;
    private Optional<Instant> followed = Optional.empty();
    private Optional<List<String>> problems = Optional.empty();
    private List<String> nodes = List.of();
    private boolean hibernates;

    RebootModel(ZoneId zone) {
        this.zone = zone;
    }

    /** Opens the pane for some nodes. Without nodes, it shows the latest reboot. */
    void open(List<String> names) {
        nodes = names;
        hibernates = false;
        reboot = index().map(SnapshotIndex::reboot).orElse(RebootProgress.NONE);
        followed = Optional.of(reboot.started()).filter(_ -> reboot.isRunning() || names.isEmpty());
        needs.clear();
        forgetPlans();
        show("reboot " + names);
    }

    void forgetPlans() {
        plans.clear();
        planFailures.clear();
        problems = Optional.empty();
    }

    @Override
    protected void snapshotChanged(ClusterSnapshot latest) {
        index().ifPresent(cluster -> ways.update(cluster, subject().isPresent() ? reboot : cluster.reboot()));
    }

    @Override
    protected Optional<Long> ageMillis() {
        return Optional.empty();
    }

    @Override
    protected Optional<String> refusal(Access access) {
        return access.refusalForReboots();
    }

    /** Returns whether the user may see plans and needs. */
    boolean seesJobs() {
        return index().flatMap(cluster -> cluster.access().refusalForNodes()).isEmpty();
    }

    Stage stage() {
        return reboot.isRunning()
                ? Stage.RUNNING
                : followed.equals(Optional.of(reboot.started())) ? Stage.ENDED : Stage.PLANNING;
    }

    List<String> nodes() {
        return nodes;
    }

    RebootProgress reboot() {
        return reboot;
    }

    /** Takes the latest progress. A node that was off may answer with an earlier reboot. */
    void progressReceived(RebootProgress latest) {
        if (!latest.started().isBefore(reboot.started())) {
            reboot = latest;
        }
        if (reboot.isRunning()) {
            followed = Optional.of(reboot.started());
        }
        needs.keySet().retainAll(emptyingNodes());
        changed();
    }

    void orderSucceeded(RebootProgress latest) {
        progressReceived(latest);
        index().ifPresent(cluster -> ways.update(cluster, reboot));
        orderAnswered();
    }

    void ordersAnswered() {
        orderAnswered();
    }

    /** Returns the first nodes whose jobs are leaving, or cannot leave. */
    List<String> emptyingNodes() {
        return reboot.nodes().stream()
                .filter(node -> node.stage() == RebootStage.EMPTYING || node.stage() == RebootStage.BLOCKED)
                .map(RebootProgress.Node::name)
                .limit(MAX_ASKED)
                .toList();
    }

    void needsReceived(String node, SwitchOffState state) {
        if (emptyingNodes().contains(node)) {
            needs.put(node, state.needs());
            changed();
        }
    }

    void planReceived(String node, SwitchOffPlan plan) {
        plans.put(node, plan);
        changed();
    }

    void planFailed(String node, String why) {
        planFailures.put(node, why);
        changed();
    }

    /** Returns whether a node has an obstacle, and has not said whether room is its cause. */
    boolean lacksPlan(String node) {
        return !plans.containsKey(node)
                && !planFailures.containsKey(node)
                && needs.getOrDefault(node, List.of()).stream().anyMatch(need -> !need.underWay());
    }

    void problemsReceived(List<String> found) {
        problems = Optional.of(found);
        changed();
    }

    List<String> problems() {
        return problems.orElse(List.of());
    }

    boolean hibernates() {
        return hibernates;
    }

    void hibernates(boolean isWanted) {
        hibernates = isWanted;
    }

    boolean canStore() {
        return index().filter(cluster -> cluster.jobs().canStore()).isPresent();
    }

    /** Returns the number of jobs without room on each node that does not store them. */
    Map<String, Long> withoutRoom() {
        SnapshotIndex cluster = index().orElse(null);
        Map<String, Long> counts = new TreeMap<>();
        if (cluster != null && stage() == Stage.PLANNING) {
            // A multi-node job counts only at its first node.
            Set<String> counted = new HashSet<>();
            new TreeMap<>(plans)
                    .forEach((node, plan) -> counts.put(
                            node,
                            plan.jobs().stream()
                                    .filter(SwitchOffPlan.Step::lacksRoom)
                                    .map(step -> cluster.jobs()
                                            .job(step.id())
                                            .map(JobEntry::wholeId)
                                            .orElse(step.id()))
                                    .filter(counted::add)
                                    .count()));
        } else if (cluster != null) {
            needs.forEach((node, own) ->
                    counts.put(node, RoomOffer.count(cluster, node, own, Optional.ofNullable(plans.get(node)))));
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    @Override
    public Progress progress() {
        return new Progress(
                (int) reboot.nodes().stream()
                        .filter(node -> !node.stage().isFinal())
                        .count(),
                reboot.nodes().size());
    }

    /** Returns a row per node, and below it a row per job. */
    List<RebootRow> rows() {
        SnapshotIndex cluster = index().orElse(null);
        if (cluster == null) {
            return List.of();
        }
        Stream<RebootRow> rows = stage() == Stage.PLANNING
                ? nodes.stream().flatMap(node -> planned(node, cluster))
                : reboot.nodes().stream().flatMap(node -> present(node, cluster));
        Set<String> keys = new HashSet<>();
        return rows.filter(row -> keys.add(row.key())).toList();
    }

    private Stream<RebootRow> planned(String node, SnapshotIndex cluster) {
        Optional<SwitchOffPlan> plan = Optional.ofNullable(plans.get(node));
        String text = plan.map(known -> known.jobs().isEmpty() && known.needs().isEmpty()
                        ? "has no jobs"
                        : Formats.quantity(known.jobs().size(), "job")
                                + MaintenanceText.leavingTime(known.jobs())
                                        .map(time -> ", which would leave in about " + time)
                                        .orElse(""))
                .or(() -> Optional.ofNullable(planFailures.get(node)).map(why -> "no plan: " + why))
                .orElse(seesJobs() && nodes.indexOf(node) < MAX_ASKED ? "examining its jobs…" : "");
        return Stream.concat(
                Stream.of(new RebootRow(node, true, node, text, RebootRow.State.WAITING)),
                plan.stream()
                        .flatMap(known -> Stream.concat(
                                known.jobs().stream().map(step -> NeedRow.of(step, cluster)),
                                known.needs().stream().map(need -> NeedRow.of(need, cluster))))
                        .map(need -> RebootRow.of(node, need, RebootRow.State.WAITING)));
    }

    private Stream<RebootRow> present(RebootProgress.Node node, SnapshotIndex cluster) {
        List<NodeNeed> own = needs.getOrDefault(node.name(), List.of());
        return Stream.of(
                        Stream.of(RebootRow.of(node, !own.isEmpty())),
                        ways.of(node.name()),
                        own.stream()
                                .map(need ->
                                        RebootRow.of(node.name(), NeedRow.of(need, cluster), RebootRow.State.ACTIVE)))
                .flatMap(part -> part);
    }

    /** Returns one or two sentences about the whole reboot. */
    String headline() {
        String done = reboot.count(RebootStage.DONE) + " of "
                + Formats.quantity(reboot.nodes().size(), "node is", "nodes are") + " done";
        String stop = PlainText.of(reboot.stop());
        return switch (stage()) {
            case PLANNING ->
                "Each plan assumes that the previous node is idle, and the others as they are now. The reboot continues without this console.";
            case RUNNING ->
                done + ". " + (stop.isEmpty() ? "" : "It stops after the present nodes: " + stop + ". ")
                        + expectedEnd();
            case ENDED ->
                reboot.nodes().isEmpty()
                        ? "The nodes know no rolling reboot."
                        : done + (stop.isEmpty() ? "." : "; " + stop + ".");
        };
    }

    private String expectedEnd() {
        return index().map(cluster -> RebootTimeline.of(reboot, cluster)
                        .describeEnd(cluster.snapshot().takenAt(), zone))
                .orElse("");
    }

    /** Returns who has ordered the reboot, and why. */
    String order() {
        return stage() == Stage.PLANNING || reboot.nodes().isEmpty()
                ? ""
                : PlainText.of("Ordered " + Formats.time(reboot.started(), zone) + " by " + reboot.by() + " ("
                        + reboot.reason() + ")" + (reboot.note().isEmpty() ? "" : ". " + reboot.note()));
    }
}
