package org.fulcrum.views.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.api.readiness.Share;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class ReadinessModelTest {
    private final Map<String, CompletableFuture<NodeReadiness>> asked = new HashMap<>();
    private final ReadinessModel model = new ReadinessModel(this::questionTo, Runnable::run, Runnable::run, () -> {});

    private CompletableFuture<NodeReadiness> questionTo(String node) {
        return asked.computeIfAbsent(node, _ -> new CompletableFuture<>());
    }

    private void answer(String node, String job, int nodes, Reason... reasons) {
        Prospect prospect = Prospect.of(List.of(reasons));
        questionTo(node)
                .complete(new NodeReadiness(
                        node,
                        0,
                        List.of(new JobReadiness(job, "ada", 4, nodes, false, prospect, prospect, prospect)),
                        List.of()));
    }

    @Test
    void obstacleNamesAllNodesOfItsJobsAndASilentNodeIsNotSurveyed() {
        model.survey(new SlurmSamples().build());
        answer("n1", "slurm/1", 1);
        answer("n2", "slurm/2", 2, ObstacleKind.NO_JOB_NETWORK.blocker("has several nodes"));
        answer("n3", "slurm/2", 2);
        assertEquals("Examining the jobs: 3 of 4 nodes…", model.status(ZoneOffset.UTC));
        questionTo("n4").completeExceptionally(new OperatorException("unreachable", "no answer"));

        ReadinessModel.Result result = model.result().orElseThrow();
        assertEquals(List.of("n2", "n3"), result.obstacles().getFirst().nodes());
        assertEquals(
                new Share(1, 1, 0),
                Objects.requireNonNull(result.shares().get(Ability.MIGRATE)).jobs());
        assertEquals("n4 was not surveyed: no answer", ReadinessModel.limits(result.survey()));
    }

    @Test
    void largeClusterIsAskedAFewNodesAtATime() {
        SnapshotIndex cluster = new SnapshotIndex(new ClusterBuilder()
                .nodes(IntStream.range(0, 100)
                        .mapToObj(i -> Samples.node("n" + i))
                        .toArray(NodeSnapshot[]::new))
                .build());
        model.survey(cluster);
        model.survey(cluster);
        answer("n0", "slurm/1", 1);

        assertEquals(ReadinessModel.MAX_ASKED_AT_ONCE + 1, asked.size());
    }
}
