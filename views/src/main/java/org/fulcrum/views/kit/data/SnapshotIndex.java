package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteSnapshot;

/**
 * A snapshot with its programs grouped by node. {@link SnapshotFeed} builds the index before it reaches the JavaFX
 * thread, so screens need not read all programs of a large cluster. Immutable.
 */
public final class SnapshotIndex {
    private final ClusterSnapshot snapshot;
    private final List<NodeSnapshot> nodes;
    private final Map<String, NodeSnapshot> nodesByName = new HashMap<>();
    private final Map<String, NodeLoss> losses = new HashMap<>();
    private final Map<ProcessKey, String> lostWith = new HashMap<>();
    private final Map<ProcessKey, String> unreachableWith;
    private final Map<String, List<ProcessSnapshot>> programsByNode = new HashMap<>();
    private final Map<String, List<ProcessSnapshot>> awayByHome = new HashMap<>();
    private final int awayCount;
    private final int runningCount;

    private final ClusterDetails details;
    private final JobIndex jobs;

    /** Builds the index of a snapshot without details. */
    public SnapshotIndex(ClusterSnapshot snapshot) {
        this(snapshot, ClusterDetails.NONE);
    }

    /** Builds the index of a snapshot. */
    public SnapshotIndex(ClusterSnapshot snapshot, ClusterDetails details) {
        this.snapshot = snapshot;
        this.details = details;
        nodes = snapshot.nodes().stream()
                .filter(node -> !node.observer())
                .sorted(Comparator.comparing(NodeSnapshot::name, NameOrder.INSTANCE))
                .toList();
        nodes.forEach(node -> nodesByName.put(node.name(), node));
        for (NodeLoss loss : snapshot.losses()) {
            losses.put(loss.node(), loss);
            loss.programs().forEach(program -> lostWith.put(program.key(), loss.node()));
        }
        unreachableWith = snapshot.unreachablePrograms();
        int away = 0;
        for (ProcessSnapshot program : snapshot.processes()) {
            if (isLost(program)) {
                lostWith.putIfAbsent(program.key(), program.node());
                continue;
            }
            add(programsByNode, program.node(), program);
            if (!program.node().equals(program.key().home())) {
                add(awayByHome, program.key().home(), program);
                away++;
            }
        }
        awayCount = away;
        jobs = new JobIndex(snapshot, details.jobs(), this::isDown);
        runningCount = programsByNode.values().stream().mapToInt(List::size).sum();
        programsByNode.replaceAll((node, programs) -> List.copyOf(programs));
        awayByHome.replaceAll((node, programs) -> List.copyOf(programs));
    }

    private static void add(Map<String, List<ProcessSnapshot>> groups, String node, ProcessSnapshot program) {
        groups.computeIfAbsent(node, name -> new ArrayList<>()).add(program);
    }

    /** Returns the snapshot itself. */
    public ClusterSnapshot snapshot() {
        return snapshot;
    }

    /**
     * Returns the nodes without observers, sorted by name. A node that is down is among them while its last report is
     * known.
     */
    public List<NodeSnapshot> nodes() {
        return nodes;
    }

    /** Returns the node with this name. */
    public Optional<NodeSnapshot> node(String name) {
        return Optional.ofNullable(nodesByName.get(name));
    }

    /** Returns the outage of a node that nobody has dismissed yet. */
    public Optional<NodeLoss> loss(String node) {
        return Optional.ofNullable(losses.get(node));
    }

    /** Returns the state of a node that is down, for people: "not responding" or "dead". */
    public String downWord(String node) {
        return loss(node).map(NodeLoss::word).orElse("dead");
    }

    /** Returns whether a node does not respond, but is not known to be dead. */
    public boolean isNotResponding(String node) {
        return loss(node).filter(NodeLoss::isNotResponding).isPresent();
    }

    /** Returns the programs that may still run, each with the node that gives no answer. */
    public Map<ProcessKey, String> unreachablePrograms() {
        return Collections.unmodifiableMap(unreachableWith);
    }

    /** Returns whether a node does not respond or has died, and has not come back. */
    public boolean isDown(String node) {
        NodeLoss loss = losses.get(node);
        return loss != null && !loss.back();
    }

    /** Returns whether a program of the snapshot is lost, or depends on a dead node and is not known to outlive it. */
    public boolean isLost(ProcessSnapshot program) {
        return program.residency() == Residency.LOST
                || (!unreachableWith.containsKey(program.key())
                        && (isDown(program.node()) || isDown(program.key().home())));
    }

    /** Returns the lost programs, each with the node that the program was lost with. */
    public Map<ProcessKey, String> lostPrograms() {
        return Collections.unmodifiableMap(lostWith);
    }

    /** Returns the programs that run on a node, guests included, sorted by home node and pid. */
    public List<ProcessSnapshot> programsOn(String node) {
        return programsByNode.getOrDefault(node, List.of());
    }

    /** Returns the programs that run elsewhere and need this node as their home. */
    public List<ProcessSnapshot> programsAwayFrom(String home) {
        return awayByHome.getOrDefault(home, List.of());
    }

    /** Returns the programs whose node is not in the snapshot. */
    public List<ProcessSnapshot> programsOnAbsentNodes() {
        return programsByNode.entrySet().stream()
                .filter(group -> !nodesByName.containsKey(group.getKey()))
                .flatMap(group -> group.getValue().stream())
                .sorted(Comparator.comparing(ProcessSnapshot::key))
                .toList();
    }

    /** Returns the nodes of the local site that are not down, sorted by name. */
    public List<NodeSnapshot> presentNodes() {
        Optional<String> site = localSite();
        return nodes.stream()
                .filter(node ->
                        !isDown(node.name()) && (site.isEmpty() || site.get().equals(node.site())))
                .toList();
    }

    /** Returns the name of the local site, which is also the name of the cluster. */
    public Optional<String> localSite() {
        return snapshot.sites().stream()
                .filter(SiteSnapshot::local)
                .map(SiteSnapshot::name)
                .findFirst();
    }

    /** Returns the number of programs that are not lost. */
    public int runningCount() {
        return runningCount;
    }

    /** Returns the number of programs that run away from home. */
    public int awayCount() {
        return awayCount;
    }

    public JobIndex jobs() {
        return jobs;
    }

    /** Returns the name and the role of the console's user. */
    public Access access() {
        return details.access();
    }

    /** Returns the site of a node, also of one that sends no news. */
    public Optional<String> siteOf(String node) {
        return node(node).map(NodeSnapshot::site).or(() -> partners(node).map(NodePartners::site));
    }

    /** Returns whose guests a node accepts; empty if the node has not answered. */
    public Optional<NodePartners> partners(String node) {
        return Optional.ofNullable(details.partners().get(node));
    }

    /** Returns the number of a node's programs that no list has. The home of a guest also lists the guest. */
    public int omittedCount(NodeSnapshot node) {
        if (node.omittedProcesses() == 0) {
            return 0;
        }
        long guests = programsOn(node.name()).stream()
                .filter(program -> !program.key().home().equals(node.name()))
                .count();
        return (int) Math.max(0, node.omittedProcesses() - Math.max(0, guests - node.guests()));
    }

    /** Returns the sites, without the figures of nodes that are down. */
    public List<SiteSnapshot> sites() {
        return snapshot.sites().stream().map(this::withoutDownNodes).toList();
    }

    private SiteSnapshot withoutDownNodes(SiteSnapshot site) {
        List<NodeSnapshot> down = losses.keySet().stream()
                .filter(this::isDown)
                .flatMap(name -> node(name).stream())
                .filter(node -> node.site().equals(site.name()))
                .toList();
        return new SiteSnapshot(
                site.name(),
                site.local(),
                site.priority(),
                site.attached(),
                site.nodes() - down.size(),
                site.cpuCount()
                        - down.stream().mapToDouble(NodeSnapshot::cpuCount).sum(),
                Math.max(
                        0,
                        site.demand()
                                - down.stream()
                                        .mapToDouble(NodeSnapshot::demand)
                                        .sum()),
                site.memoryTotalBytes()
                        - down.stream()
                                .mapToLong(NodeSnapshot::memoryTotalBytes)
                                .sum(),
                site.memoryAvailableBytes()
                        - down.stream()
                                .mapToLong(NodeSnapshot::memoryAvailableBytes)
                                .sum(),
                site.guestsHere(),
                site.localProcessesThere(),
                site.ageMillis(),
                site.conflict());
    }
}
