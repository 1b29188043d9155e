package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that this member knows about the cluster at one moment.
 *
 * @param takenAt time when the snapshot was taken
 * @param self name of this member
 * @param nodes members sorted by name, observers included
 * @param processes managed processes of all nodes, sorted by home node and pid
 * @param activities moves in progress and moves that ended recently, newest first, at most 64
 * @param recommendations moves that nodes would order automatically if the policy allowed it
 * @param policy policy of the cluster: what nodes may do automatically
 * @param sites the local site first, then the other known sites in order of priority
 * @param losses nodes that do not respond or have died, and that nobody has dismissed yet, newest first
 * @param off nodes that are off for maintenance; they are not among the members
 */
public record ClusterSnapshot(
        Instant takenAt,
        String self,
        List<NodeSnapshot> nodes,
        List<ProcessSnapshot> processes,
        List<Activity> activities,
        List<Recommendation> recommendations,
        PolicySnapshot policy,
        List<SiteSnapshot> sites,
        List<NodeLoss> losses,
        List<OffNode> off) {
    /** Age of a host's news from which a home node counts its programs there as unreachable, in milliseconds. */
    private static final long SILENT_HOST_MILLIS = 10_000;

    /** Copies the lists, and sorts the processes. */
    public ClusterSnapshot {
        nodes = List.copyOf(nodes);
        processes = processes.stream()
                .sorted(Comparator.comparing(ProcessSnapshot::key))
                .toList();
        activities = List.copyOf(activities);
        recommendations = List.copyOf(recommendations);
        sites = List.copyOf(sites);
        losses = List.copyOf(losses);
        off = List.copyOf(Objects.requireNonNullElse(off, List.of()));
    }

    /** Creates a snapshot in which no node is off. */
    public ClusterSnapshot(
            Instant takenAt,
            String self,
            List<NodeSnapshot> nodes,
            List<ProcessSnapshot> processes,
            List<Activity> activities,
            List<Recommendation> recommendations,
            PolicySnapshot policy,
            List<SiteSnapshot> sites,
            List<NodeLoss> losses) {
        this(takenAt, self, nodes, processes, activities, recommendations, policy, sites, losses, List.of());
    }

    /** Returns the node with this name. */
    public Optional<NodeSnapshot> node(String name) {
        return nodes.stream().filter(n -> n.name().equals(name)).findFirst();
    }

    /**
     * Returns the programs that may still run, but depend on a node that gives no answer. The values are these nodes.
     * Losses do not cover other sites, or a member that is cut off itself. So a home node also checks its own hosts.
     */
    public Map<ProcessKey, String> unreachablePrograms() {
        Map<ProcessKey, String> unreachable = new HashMap<>();
        losses.forEach(loss -> loss.unreachable().forEach(program -> unreachable.put(program.key(), loss.node())));
        Set<String> silent = losses.stream()
                .filter(NodeLoss::mayOmitRunningPrograms)
                .map(NodeLoss::node)
                .collect(Collectors.toSet());
        Set<String> recent = nodes.stream()
                .filter(node -> node.ageMillis() < SILENT_HOST_MILLIS)
                .map(NodeSnapshot::name)
                .collect(Collectors.toSet());
        for (ProcessSnapshot process : processes) {
            String home = process.key().home();
            if (process.residency() == Residency.LOST) {
                unreachable.remove(process.key());
            } else if (silent.contains(home)) {
                unreachable.put(process.key(), home);
            } else if (silent.contains(process.node())
                    || (home.equals(self) && !process.node().equals(self) && !recent.contains(process.node()))) {
                unreachable.put(process.key(), process.node());
            }
        }
        losses.forEach(loss -> loss.programs().forEach(lost -> unreachable.remove(lost.key())));
        return unreachable;
    }

    /** Returns the process with this key. */
    public Optional<ProcessSnapshot> process(ProcessKey key) {
        int low = 0;
        int high = processes.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = processes.get(middle).key().compareTo(key);
            if (order == 0) {
                return Optional.of(processes.get(middle));
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return Optional.empty();
    }
}
