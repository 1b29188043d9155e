package org.fulcrum.views.map.model;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/**
 * Model of the map: the shown snapshot grouped by node, and the selected and the dragged programs. Does not use JavaFX.
 * Calls one listener after every change.
 */
public final class MapModel {

    private final NodeOrder order = new NodeOrder();
    private final Set<ProcessKey> selected = new LinkedHashSet<>();
    private @Nullable SnapshotIndex live;
    private @Nullable SnapshotIndex past;
    private List<MapLane> lanes = List.of();
    private List<MapCard> cards = List.of();
    private @Nullable MapDrag drag;
    private @Nullable Zoom chosenZoom;
    private boolean byTrouble = true;
    private boolean pointerOnMap;
    private boolean hasFirstReports;
    private String openJobId = "";
    private Runnable listener = () -> {};
    private final ActiveMoves moves = new ActiveMoves(() -> listener.run());
    private final JobMarks jobMarks = new JobMarks(this::job, () -> listener.run());
    private final NodeSelection nodes = new NodeSelection(this::selectableNodes, () -> listener.run());

    /** Sets the listener that is called after every change. */
    public void onChange(Runnable newListener) {
        listener = newListener;
    }

    /** Applies a new snapshot. Selected and dragged programs that have ended or are lost are dropped. */
    public void apply(SnapshotIndex latest) {
        hasFirstReports = live != null
                && latest.jobs().reportCount() > live.jobs().reportCount()
                && cards.size() <= Zoom.MAX_CARDS;
        live = latest;
        moves.apply(latest.snapshot().activities());
        selected.removeIf(key -> process(key).isEmpty());
        jobMarks.update();
        MapDrag before = drag;
        if (before != null) {
            Optional<MapDrag> left = before.job().isPresent()
                    ? Optional.of(jobs(before.jobIds()))
                            .filter(jobs -> !jobs.isEmpty())
                            .map(MapDrag::ofJobs)
                    : Optional.of(processes(before.keys()))
                            .filter(programs -> !programs.isEmpty())
                            .map(MapDrag::of);
            drag = left.map(now -> now.at(before.over(), before.preflight())).orElse(null);
        }
        regroup();
    }

    /** Shows the cluster as it was at an earlier time; an empty value returns to the present. */
    public void showPast(Optional<SnapshotIndex> earlier) {
        past = earlier.orElse(null);
        regroup();
    }

    private void regroup() {
        shown().ifPresent(cluster -> {
            // During a drag, no node may take the place of the target.
            List<MapCard> byName = drag != null
                    ? cards.stream()
                            .map(old ->
                                    MapCard.of(cluster, cluster.node(old.name()).orElse(old.node())))
                            .toList()
                    : cardsOf(cluster);
            List<MapCard> arranged = order.arrange(
                    byName,
                    byTrouble && zoomFor(byName.size()) != Zoom.CARDS,
                    isHeld(),
                    cluster.snapshot().takenAt().toEpochMilli());
            lanes = MapLane.of(cluster.sites(), arranged, showsPast() ? List.of() : moves.reported());
            cards = lanes.stream().flatMap(lane -> lane.cards().stream()).toList();
        });
        listener.run();
    }

    private static List<MapCard> cardsOf(SnapshotIndex cluster) {
        return cluster.allNodes().stream()
                .map(node -> MapCard.of(cluster, node))
                .toList();
    }

    /** Returns the snapshot that the map shows; empty before the first snapshot. */
    public Optional<SnapshotIndex> shown() {
        return Optional.ofNullable(past == null ? live : past);
    }

    /** Returns whether the map shows an earlier time. The map then takes no orders. */
    public boolean showsPast() {
        return past != null;
    }

    /** Returns the zoom that the user has chosen, or else the zoom that suits the number of nodes. */
    public Zoom zoom() {
        return zoomFor(cards.size());
    }

    /** Chooses the zoom. */
    public void zoom(Zoom chosen) {
        chosenZoom = chosen;
        regroup();
    }

    private Zoom zoomFor(int nodes) {
        return chosenZoom == null ? Zoom.forNodes(nodes) : chosenZoom;
    }

    /** Returns whether all cards have the same number of places, so that none pushes other cards or lanes away. */
    public boolean hasFixedCards() {
        return lanes.size() > 1 || cards.size() > Zoom.MAX_CARDS;
    }

    /** Returns whether tiles are sorted by trouble. Cards are always sorted by name. */
    public boolean sortsByTrouble() {
        return byTrouble;
    }

    public void sortByTrouble(boolean trouble) {
        byTrouble = trouble;
        regroup();
    }

    /** Records whether the mouse pointer is over the nodes. */
    public void pointerOnMap(boolean inside) {
        pointerOnMap = inside;
        if (!inside) {
            listener.run();
        }
    }

    /**
     * Returns whether the nodes must keep their places and sizes, because the user points at them or drags something.
     */
    public boolean isHeld() {
        return pointerOnMap && !hasFirstReports || drag != null;
    }

    /**
     * Returns whether a node has just reported its jobs for the first time. Until then, each process has had a chip.
     */
    public boolean hasFirstReports() {
        return hasFirstReports;
    }

    /** Returns the nodes that the user has selected for a maintenance. */
    public NodeSelection nodes() {
        return nodes;
    }

    /** Returns one lane per site, the local site first. If there is only one site, its lane has no name. */
    public List<MapLane> lanes() {
        return lanes;
    }

    /** Returns the site with the given name. */
    public Optional<SiteSnapshot> site(String name) {
        return shown().stream()
                .flatMap(cluster -> cluster.snapshot().sites().stream())
                .filter(site -> site.name().equals(name))
                .findFirst();
    }

    /** Returns the name of the site to which a node belongs; empty if that is the local site. */
    public Optional<String> otherSite(String node) {
        return card(node)
                .flatMap(card -> site(card.node().site()))
                .filter(site -> !site.local())
                .map(SiteSnapshot::name);
    }

    /** Returns the cards of all nodes, dead nodes included, in the order of the map. */
    public List<MapCard> cards() {
        return cards;
    }

    public Optional<MapCard> card(String node) {
        return cards.stream().filter(card -> card.name().equals(node)).findFirst();
    }

    private List<String> selectableNodes() {
        return cards.stream()
                .filter(card -> !card.isAbsent() && live != null && LocalSite.contains(live, card.node()))
                .map(MapCard::name)
                .toList();
    }

    /** Returns the nodes to which a program could be sent now. */
    public List<NodeSnapshot> targets() {
        return live == null
                ? List.of()
                : live.nodes().stream().filter(node -> !isDown(node.name())).toList();
    }

    boolean isDown(String node) {
        return live != null && live.isDown(node);
    }

    String downWord(String node) {
        return live == null ? "" : live.downWord(node);
    }

    boolean isLost(ProcessKey key) {
        return live != null && live.lostPrograms().containsKey(key);
    }

    /** Returns the programs whose node is not in the cluster. */
    public List<ProcessSnapshot> processesOnAbsentNodes() {
        return shown().map(SnapshotIndex::programsOnAbsentNodes).orElse(List.of());
    }

    /** Returns a program as it is now; empty if it has ended or is lost. */
    public Optional<ProcessSnapshot> process(ProcessKey key) {
        return Optional.ofNullable(live)
                .flatMap(cluster -> cluster.snapshot().process(key).filter(p -> !cluster.isLost(p)));
    }

    /** Returns those of the programs that still run. */
    public List<ProcessSnapshot> processes(List<ProcessKey> keys) {
        return keys.stream().flatMap(key -> process(key).stream()).toList();
    }

    /** Returns a job as it is now; empty if it has ended. */
    public Optional<JobEntry> job(String id) {
        return Optional.ofNullable(live)
                .flatMap(cluster -> cluster.jobs().job(id))
                .filter(job -> !job.hasEnded());
    }

    /** Returns those of the jobs that have not ended. */
    public List<JobEntry> jobs(List<String> ids) {
        return ids.stream().flatMap(id -> job(id).stream()).toList();
    }

    /** Returns the job of a process. */
    public Optional<JobEntry> jobOf(ProcessKey key) {
        return Optional.ofNullable(live).flatMap(cluster -> cluster.jobs().of(key));
    }

    /** Returns the job whose processes are listed beside the map. */
    public Optional<JobEntry> openJob() {
        return showsPast() ? Optional.empty() : job(openJobId).filter(job -> !job.isStored());
    }

    /** Opens a job, or closes it if it is open. */
    public void toggleJob(String id) {
        openJobId = id.equals(openJobId) ? "" : id;
        listener.run();
    }

    /** Returns whether a job is the open job, or another part of the open job. */
    public boolean isPartOfOpenJob(JobEntry job) {
        return openJob().filter(open -> open.wholeId().equals(job.wholeId())).isPresent();
    }

    /** Returns whether a process belongs to the open job. */
    public boolean isInOpenJob(ProcessKey key) {
        return !openJobId.isEmpty() && jobOf(key).filter(this::isPartOfOpenJob).isPresent();
    }

    /** Returns the length of Slurm's queue. */
    public long waitingJobs() {
        return live == null ? 0 : live.slurm().waitingJobs();
    }

    /** Returns the selected jobs, and the job at which the user points. */
    public JobMarks jobMarks() {
        return jobMarks;
    }

    /** Returns the name and the role of the console's user. */
    public Access access() {
        return live == null ? Access.UNKNOWN : live.access();
    }

    /** Returns whether a node would certainly refuse what the user is dragging. */
    public boolean refusesDrag(NodeSnapshot node) {
        return drag != null && live != null && Admittance.refuses(live, drag, node);
    }

    /** Returns the moves that are ordered or in progress. */
    public ActiveMoves activeMoves() {
        return moves;
    }

    /** Returns why a node takes no programs of the local site now. */
    Optional<String> refusalOf(String node) {
        SnapshotIndex cluster = live;
        if (cluster == null) {
            return Optional.empty();
        }
        return cluster.off(node)
                .map(_ -> "off for maintenance")
                .or(() -> cluster.node(node).flatMap(known -> Admittance.refusal(cluster, known)));
    }

    boolean isOff(String node) {
        return live != null && live.off(node).isPresent();
    }

    /** Returns whether a person has selected a program or has moved it recently. Such a program gets a chip first. */
    public boolean isOfInterest(ProcessKey key) {
        return isInOpenJob(key) || selected.contains(key) || moves.isMovedByPerson(key);
    }

    public boolean isSelected(ProcessKey key) {
        return selected.contains(key);
    }

    /** Selects exactly these programs. */
    public void select(List<ProcessKey> keys) {
        selected.clear();
        selected.addAll(keys);
        listener.run();
    }

    /** Adds a program to the selection, or removes it. */
    public void toggle(ProcessKey key) {
        if (!selected.remove(key)) {
            selected.add(key);
        }
        listener.run();
    }

    /** Returns the programs that a command on a chip is meant for: the selection, if the chip belongs to it. */
    public List<ProcessKey> groupOf(ProcessKey key) {
        return selected.contains(key) ? List.copyOf(selected) : List.of(key);
    }

    /** Returns the dragged programs; empty if there is no drag. */
    public Optional<MapDrag> drag() {
        return Optional.ofNullable(drag);
    }

    /** Sets the dragged programs; null ends the drag. */
    void drag(@Nullable MapDrag next) {
        drag = next;
        listener.run();
    }
}
