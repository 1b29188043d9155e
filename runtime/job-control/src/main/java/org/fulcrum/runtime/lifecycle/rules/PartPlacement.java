package org.fulcrum.runtime.lifecycle.rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Chooses the nodes for the further parts of a job that restarts. */
public final class PartPlacement {

    /** Max number of nodes that are asked for one part. */
    private static final int MAX_ATTEMPTS = 8;

    /** A further part, with its last home and the memory that it needs. */
    public record Need(String lastHome, long bytes) {}

    /** A node that accepts jobs, with its demand per CPU and its free memory. */
    public record Room(String node, double load, long freeBytes) {}

    private PartPlacement() {}

    /**
     * Returns the possible homes of each part, the best one first. Parts share a node only if no other one has room,
     * and stay on their last homes if they can.
     *
     * @param firstNode the node that builds the first part, which needs {@code firstBytes} there
     */
    public static List<List<String>> of(String firstNode, long firstBytes, List<Need> parts, List<Room> rooms) {
        Map<String, List<Long>> assigned = new HashMap<>();
        Function<String, List<Long>> partsOn = node -> assigned.computeIfAbsent(node, _ -> new ArrayList<>());
        partsOn.apply(firstNode).add(firstBytes);
        List<List<String>> all = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Need part = parts.get(i);
            Set<String> homesOfLater = parts.subList(i + 1, parts.size()).stream()
                    .map(Need::lastHome)
                    .collect(Collectors.toSet());
            List<String> nodes = rooms.stream()
                    .sorted(Comparator.comparing((Room room) -> room.freeBytes
                                    < partsOn.apply(room.node).stream().reduce(part.bytes, Long::sum))
                            .thenComparing(room -> partsOn.apply(room.node).size())
                            .thenComparing(room -> !room.node.equals(part.lastHome))
                            .thenComparing(room -> homesOfLater.contains(room.node))
                            .thenComparingDouble(Room::load)
                            .thenComparing(Room::node))
                    .limit(MAX_ATTEMPTS)
                    .map(Room::node)
                    .toList();
            nodes.stream().findFirst().ifPresent(best -> partsOn.apply(best).add(part.bytes));
            all.add(nodes);
        }
        return all;
    }
}
