package org.fulcrum.runtime.api.readiness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Reason;

/**
 * One kind of obstacle, with the jobs that have it.
 *
 * @param prevents the abilities that at least one job lacks because of the obstacle
 * @param jobs the ids of the jobs
 */
public record RankedObstacle(ObstacleKind kind, List<Ability> prevents, List<String> jobs, long cores) {
    /** Copies the lists. */
    public RankedObstacle {
        prevents = List.copyOf(prevents);
        jobs = List.copyOf(jobs);
    }

    private record Occurrence(ObstacleKind kind, Ability ability, String job, int cores) {}

    static List<RankedObstacle> rank(List<JobReadiness> jobs) {
        Map<ObstacleKind, List<Occurrence>> byKind = new LinkedHashMap<>();
        for (JobReadiness job : jobs) {
            for (Ability ability : Ability.values()) {
                for (Reason blocker : job.of(ability).blockers()) {
                    ObstacleKind kind = ObstacleKind.of(blocker);
                    byKind.computeIfAbsent(kind, _ -> new ArrayList<>())
                            .add(new Occurrence(kind, ability, job.id(), job.cores()));
                }
            }
        }
        return byKind.values().stream()
                .map(RankedObstacle::of)
                .sorted(Comparator.comparingLong(RankedObstacle::cores)
                        .thenComparingInt(obstacle -> obstacle.jobs.size())
                        .reversed())
                .toList();
    }

    private static RankedObstacle of(List<Occurrence> occurrences) {
        Map<String, Integer> coresByJob = new LinkedHashMap<>();
        occurrences.forEach(occurrence -> coresByJob.put(occurrence.job, occurrence.cores));
        return new RankedObstacle(
                occurrences.getFirst().kind,
                occurrences.stream()
                        .map(Occurrence::ability)
                        .distinct()
                        .sorted()
                        .toList(),
                List.copyOf(coresByJob.keySet()),
                coresByJob.values().stream().mapToLong(Integer::longValue).sum());
    }
}
