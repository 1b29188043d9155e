package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.CpuSnapshot;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.OffNode;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * A snapshot with its programs grouped by node. {@link SnapshotFeed} builds the index before it reaches the JavaFX
 * thread, so screens need not read all programs of a large cluster. Immutable.
 */
public final class SnapshotIndex {
    private final ClusterSnapshot snapshot;
    private final List<NodeSnapshot> nodes;
    private final List<NodeSnapshot> allNodes;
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
    private final SlurmIndex slurm;
    private final Map<String, OffNode> off = new HashMap<>();
    private final Map<String, RebootStage> rebootStages = new HashMap<>();
    private final Map<ProcessKey, JobName> jobsOfLosses = new HashMap<>();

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
            Stream.concat(loss.programs().stream(), loss.unreachable().stream())
                    .forEach(program -> program.job()
                            .filter(job -> !job.id().isEmpty())
                            .ifPresent(job -> jobsOfLosses.put(program.key(), job)));
        }
        snapshot.off().forEach(node -> off.put(node.node(), node));
        details.reboot().nodes().stream()
                .filter(node -> details.reboot().isRunning() && !node.stage().isFinal())
                .forEach(node -> rebootStages.put(node.name(), node.stage()));
        allNodes = withAbsentNodes();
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
        jobs = new JobIndex(snapshot, details, this::isDown);
        slurm = new SlurmIndex(
                details.slurm(),
                jobs,
                losses.keySet().stream()
                        .filter(this::isDown)
                        .map(SlurmOverview::slurmName)
                        .collect(Collectors.toSet()));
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

    /** Returns the state of a node that is down or off, for people. */
    public Optional<String> absenceWord(String node) {
        return isDown(node) ? Optional.of(downWord(node)) : off(node).map(_ -> "off");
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

    /** Returns the plans for waiting Slurm jobs, the latest first. */
    public List<RoomDecision> rooms() {
        return details.rooms();
    }

    /** Returns where the load of a node is heading. */
    public NodeOutlook outlook(String node) {
        return details.outlooks().getOrDefault(node, NodeOutlook.NONE);
    }

    public SlurmIndex slurm() {
        return slurm;
    }

    /** Returns a node as Slurm sees it. Nodes of other sites may have the same names as Slurm's. */
    public Optional<SlurmOverview.Node> inSlurm(NodeSnapshot node) {
        return slurm.node(node.name()).filter(_ -> LocalSite.contains(this, node));
    }

    /** Returns the node that answers questions about Slurm. */
    public Optional<String> slurmNode() {
        return SlurmIndex.askedNode(snapshot, details.jobs());
    }

    /** Returns the latest rolling reboot. */
    public RebootProgress reboot() {
        return details.reboot();
    }

    /** Returns the stage of a node that the present rolling reboot has not finished. */
    public Optional<RebootStage> rebootStage(String node) {
        return Optional.ofNullable(rebootStages.get(node));
    }

    /** Returns a node that is off for maintenance. */
    public Optional<OffNode> off(String node) {
        return Optional.ofNullable(off.get(node));
    }

    /**
     * Returns {@link #nodes} with the nodes that are off or were forgotten after their death. These have no figures.
     */
    public List<NodeSnapshot> allNodes() {
        return allNodes;
    }

    private List<NodeSnapshot> withAbsentNodes() {
        Map<String, String> siteByAbsent = new HashMap<>();
        losses.values().forEach(loss -> siteByAbsent.put(loss.node(), loss.site()));
        off.values().forEach(node -> siteByAbsent.put(node.node(), node.site()));
        siteByAbsent.keySet().removeIf(nodesByName::containsKey);
        List<NodeSnapshot> all = new ArrayList<>(nodes);
        siteByAbsent.forEach((name, site) -> {
            NodeSnapshot absent = withoutFigures(name, site);
            all.add(
                    -Collections.binarySearch(all, absent, Comparator.comparing(NodeSnapshot::name, NameOrder.INSTANCE))
                            - 1,
                    absent);
        });
        return List.copyOf(all);
    }

    private static NodeSnapshot withoutFigures(String name, String site) {
        return new NodeSnapshot(
                name,
                "",
                false,
                false,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                -1,
                -1,
                -1,
                -1,
                0,
                0,
                CpuSnapshot.NONE,
                NodeAvailability.OPEN,
                site,
                "",
                Optional.empty(),
                Freshness.SILENT_MILLIS);
    }

    /** Returns the name of the job of a living, unreachable or lost process. */
    public Optional<String> jobNameOf(ProcessKey process) {
        return Optional.ofNullable(jobsOfLosses.get(process))
                .map(job -> Formats.job(job.name(), job.command()))
                .or(() -> jobs.of(process).map(JobEntry::name));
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
