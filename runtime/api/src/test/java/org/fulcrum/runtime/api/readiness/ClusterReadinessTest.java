package org.fulcrum.runtime.api.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.Reason;
import org.junit.jupiter.api.Test;

class ClusterReadinessTest {
    private static final Prospect YES = Prospect.of(List.of());

    private static Prospect no(String code, String text) {
        return Prospect.of(List.of(Reason.blocker(code, text)));
    }

    private static JobReadiness job(String id, int cores, int nodes, Prospect migrate) {
        return new JobReadiness(id, "ann", cores, nodes, false, migrate, migrate, YES);
    }

    private static NodeReadiness node(String name, JobReadiness... jobs) {
        return new NodeReadiness(name, 1, List.of(jobs), List.of());
    }

    private static ClusterReadiness cluster(NodeReadiness... nodes) {
        return new ClusterReadiness(List.of(nodes), List.of());
    }

    @Test
    void multiNodeJobCountsOnceAndBlocksAllItsNodes() {
        ClusterReadiness survey = cluster(
                node("n1", job("a", 1, 1, YES), job("mpi", 64, 2, YES)),
                node("n2", job("mpi", 64, 2, no("stopped", "process 7 is stopped"))),
                node("n3", job("b", 2, 1, YES)),
                node("n4", job("c", 4, 1, YES), job("d", 8, 1, Prospect.unknown("not root"))),
                node("idle"));
        assertEquals(
                new ClusterReadiness.Shares(new Share(3, 1, 1), new Share(7, 64, 8), new Share(1, 2, 1)),
                survey.shares(Ability.MIGRATE));
        assertEquals(new Share(4, 0, 0), survey.shares(Ability.PROTECT).nodes());
    }

    @Test
    void jobWithUnseenNodeIsUnknown() {
        assertEquals(
                new Share(0, 0, 1),
                cluster(node("n1", job("mpi", 64, 2, YES)))
                        .shares(Ability.MIGRATE)
                        .jobs());
    }

    @Test
    void mergeKeepsTheLatestSurveyOfANode() {
        NodeReadiness later = new NodeReadiness("n1", 2, List.of(), List.of());
        UnseenNode dead = new UnseenNode("n2", "down");
        ClusterReadiness merged = ClusterReadiness.merge(List.of(
                new ClusterReadiness(List.of(later), List.of(dead)),
                cluster(node("n1", job("a", 1, 1, YES))),
                new ClusterReadiness(List.of(), List.of(new UnseenNode("n1.example", "slow"), dead))));
        assertEquals(List.of(later), merged.nodes());
        assertEquals(List.of(dead), merged.unseen());
    }

    @Test
    void obstaclesAreGroupedByKindOrCodeAndRankedByCores() {
        List<RankedObstacle> ranking = cluster(node(
                        "n1",
                        job("a", 1, 1, no("job-scratch", "process 7 (du): it lists /tmp/a; wait")),
                        job("b", 2, 1, no("job-scratch", "process 81 (ls) and 2 more: it lists /tmp/b; wait")),
                        job("c", 4, 1, Prospect.of(List.of(ObstacleKind.GENERIC_RESOURCES.blocker("has GPUs")))),
                        job("d", 8, 1, Prospect.of(List.of(ObstacleKind.SECCOMP.blocker("has a filter")))),
                        job("e", 1, 1, no("own-filter", "has its own filter")),
                        job("f", 5, 1, Prospect.of(List.of(ObstacleKind.INTERACTIVE.blocker("is interactive"))))))
                .obstacles();
        assertEquals(
                List.of(List.of("d", "e"), List.of("f"), List.of("c"), List.of("a", "b")),
                ranking.stream().map(RankedObstacle::jobs).toList());
        assertEquals(
                new RankedObstacle(
                        "job-scratch",
                        "job-scratch, for example: process 7 (du): it lists /tmp/a; wait",
                        "see job-scratch in docs/reference/reasons.md",
                        List.of(Ability.MIGRATE, Ability.HIBERNATE),
                        List.of("a", "b"),
                        3),
                ranking.getLast());
    }
}
