package org.fulcrum.runtime.api.readiness;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.job.SlurmOverview;

/**
 * The survey of any number of nodes. Both lists are sorted by name, and contain each node at most once.
 *
 * @param unseen the nodes that were asked in vain, or that could not be asked
 */
public record ClusterReadiness(List<NodeReadiness> nodes, List<UnseenNode> unseen) {
    /** Sorts n2 before n10. */
    private static final Comparator<String> BY_NAME =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** Keeps the latest survey of each node. A node with a survey does not count as unseen. */
    public ClusterReadiness {
        Map<String, NodeReadiness> latest = new TreeMap<>(BY_NAME);
        nodes.forEach(node -> latest.merge(
                node.name(), node, BinaryOperator.maxBy(Comparator.comparingLong(NodeReadiness::surveyedMillis))));
        Set<String> named =
                latest.keySet().stream().map(SlurmOverview::slurmName).collect(Collectors.toCollection(HashSet::new));
        nodes = List.copyOf(latest.values());
        unseen = unseen.stream()
                .filter(node ->
                        named.add(node.name().matches("[0-9.]+") ? node.name() : SlurmOverview.slurmName(node.name())))
                .sorted(Comparator.comparing(UnseenNode::name, BY_NAME))
                .toList();
    }

    /** Combines surveys. */
    public static ClusterReadiness merge(List<ClusterReadiness> surveys) {
        return new ClusterReadiness(
                surveys.stream().flatMap(survey -> survey.nodes.stream()).toList(),
                surveys.stream().flatMap(survey -> survey.unseen.stream()).toList());
    }

    /** Returns each job once. A multi-node job has an ability only if all its nodes report that. */
    public List<JobReadiness> jobs() {
        return nodes.stream()
                .flatMap(node -> node.jobs().stream())
                .collect(Collectors.groupingBy(JobReadiness::id, () -> new TreeMap<>(BY_NAME), Collectors.toList()))
                .values()
                .stream()
                .map(ClusterReadiness::combine)
                .toList();
    }

    private static JobReadiness combine(List<JobReadiness> reports) {
        JobReadiness job = reports.stream().reduce(JobReadiness::and).orElseThrow();
        return reports.size() < job.nodeCount()
                ? job.and(Prospect.unknown("the survey lacks some nodes of the job"))
                : job;
    }

    /** Returns the nodes that have jobs. */
    public List<NodeReadiness> busyNodes() {
        return nodes.stream().filter(node -> !node.jobs().isEmpty()).toList();
    }

    /**
     * The shares for one ability.
     *
     * @param nodes counts only nodes with jobs. A node has the ability if all its jobs have it.
     */
    public record Shares(Share jobs, Share cores, Share nodes) {}

    /** Returns how much of the running work has an ability. */
    public Shares shares(Ability ability) {
        List<JobReadiness> jobs = jobs();
        Map<String, Prospect.Answer> answers = jobs.stream()
                .collect(Collectors.toMap(
                        JobReadiness::id, job -> job.of(ability).answer()));
        Function<JobReadiness, Prospect.Answer> ofJob = job -> Objects.requireNonNull(answers.get(job.id()));
        return new Shares(
                Share.of(jobs, ofJob, _ -> 1),
                Share.of(jobs, ofJob, JobReadiness::cores),
                Share.of(
                        busyNodes(),
                        node -> Collections.max(node.jobs().stream().map(ofJob).toList()),
                        _ -> 1));
    }

    /** Returns the obstacles, first the one that affects the most cores. */
    public List<RankedObstacle> obstacles() {
        return RankedObstacle.rank(jobs());
    }
}
