package org.fulcrum.runtime.api.readiness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;

/**
 * One kind of obstacle, with the jobs that have it.
 *
 * @param code the code of the blockers
 * @param remedy what an administrator or a user can do about the obstacle
 * @param prevents the abilities that at least one job lacks because of the obstacle
 * @param jobs the ids of the jobs
 */
public record RankedObstacle(
        String code, String title, String remedy, List<Ability> prevents, List<String> jobs, long cores) {
    /** Copies the lists. */
    public RankedObstacle {
        prevents = List.copyOf(prevents);
        jobs = List.copyOf(jobs);
    }

    private record Occurrence(Reason blocker, Ability ability, String job, int cores) {}

    /** Groups blockers by their kind, or else by their code. */
    static List<RankedObstacle> rank(List<JobReadiness> jobs) {
        Map<String, List<Occurrence>> byKind = new LinkedHashMap<>();
        for (JobReadiness job : jobs) {
            for (Ability ability : Ability.values()) {
                for (Reason blocker : job.of(ability).blockers()) {
                    String kind = ObstacleKind.of(blocker).map(Enum::name).orElse(blocker.code());
                    byKind.computeIfAbsent(kind, _ -> new ArrayList<>())
                            .add(new Occurrence(blocker, ability, job.id(), job.cores()));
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
        Reason example = occurrences.getFirst().blocker;
        Optional<ObstacleKind> kind = ObstacleKind.of(example);
        return new RankedObstacle(
                kind.map(ObstacleKind::code).orElse(example.code()),
                kind.map(ObstacleKind::title).orElse(example.code() + ", for example: " + example.text()),
                kind.map(ObstacleKind::remedy).orElse("see " + example.code() + " in docs/reference/reasons.md"),
                occurrences.stream()
                        .map(Occurrence::ability)
                        .distinct()
                        .sorted()
                        .toList(),
                List.copyOf(coresByJob.keySet()),
                coresByJob.values().stream().mapToLong(Integer::longValue).sum());
    }
}
