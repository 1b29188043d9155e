package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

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
 * @param losses deaths of nodes that nobody has dismissed yet, newest first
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
        List<NodeLoss> losses) {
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
    }

    /** Returns the node with this name. */
    public Optional<NodeSnapshot> node(String name) {
        return nodes.stream().filter(n -> n.name().equals(name)).findFirst();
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
