package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NameOrder;

/**
 * The nodes of an MPI job. Does not use JavaFX.
 *
 * @param homes the home nodes of the job's parts
 * @param ranks the ranks by the nodes on which they run
 * @param away the pairs of a home node and a node that runs some of its ranks
 * @param dicomNodes the nodes whose ranks exchange their messages directly, without their home node
 */
public record RankPlaces(
        Set<String> homes, Map<String, List<Integer>> ranks, Set<List<String>> away, List<String> dicomNodes) {
    private static final int NAMED_RANKS = 6;

    /** Returns the places of all parts of a job; empty if the job has no ranks. */
    public static Optional<RankPlaces> of(JobEntry job, ClusterSnapshot snapshot) {
        Set<String> homes = new HashSet<>();
        Map<String, List<Integer>> ranks = new TreeMap<>(NameOrder.INSTANCE);
        Set<List<String>> away = new LinkedHashSet<>();
        Set<String> dicomNodes = new TreeSet<>(NameOrder.INSTANCE);
        for (JobEntry part : job.reportedParts()) {
            homes.add(part.home());
            for (JobSnapshot.Member member : part.job().members()) {
                if (member.rank() < 0) {
                    continue;
                }
                // The snapshot is newer than the list of members.
                String node = snapshot.process(new ProcessKey(part.home(), member.pid()))
                        .map(ProcessSnapshot::node)
                        .orElse(member.node());
                ranks.computeIfAbsent(node, _ -> new ArrayList<>()).add(member.rank());
                if (!node.equals(part.home())) {
                    away.add(List.of(part.home(), node));
                }
                if (member.usesDicom()) {
                    dicomNodes.add(node);
                }
            }
        }
        ranks.replaceAll((_, numbers) -> numbers.stream().distinct().sorted().toList());
        return Optional.of(new RankPlaces(homes, ranks, away, List.copyOf(dicomNodes)))
                .filter(_ -> !ranks.isEmpty());
    }

    /** Returns the nodes that are a home, or that run a rank. */
    public List<String> nodes() {
        return Stream.concat(homes.stream(), ranks.keySet().stream())
                .distinct()
                .sorted(NameOrder.INSTANCE)
                .toList();
    }

    /** Returns the role of a node, such as {@code home, ranks 0, 3}. */
    public String roleOf(String node) {
        List<Integer> own = ranks.getOrDefault(node, List.of());
        String text = own.size() > NAMED_RANKS
                ? own.size() + " ranks"
                : own.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", own.size() == 1 ? "rank " : "ranks ", ""));
        return own.isEmpty() ? "home" : homes.contains(node) ? "home, " + text : text;
    }

    /** Returns the same as the lines on the map, in sentences. */
    public String describe() {
        return nodes().stream().map(node -> node + ": " + roleOf(node)).collect(Collectors.joining("; ", "", "."))
                + (dicomNodes.size() < 2
                        ? ""
                        : " The ranks on " + String.join(", ", dicomNodes) + " talk directly through DiCOM.");
    }
}
