package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class RankPlacesTest {
    @Test
    void ranksAwayFromHomeTalkDirectly() {
        List<ProcessSnapshot> ranks = List.of(
                Samples.process("n1", 10, "n2"), Samples.process("n1", 11, "n3"), Samples.process("n1", 12, "n2"));
        JobSnapshot job = new JobSnapshot(
                new JobKey("j-1", "n1", 9),
                "ring",
                "running",
                "ada",
                "mpirun ring",
                ranks.stream()
                        .map(rank -> new JobSnapshot.Member(
                                rank.key().pid(), "n1", "ring", rank.key().pid() - 10, true))
                        .toList(),
                Samples.TAKEN_AT,
                Optional.empty(),
                "",
                List.of(),
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        SnapshotIndex cluster =
                ScriptedJobs.index(Samples.cluster(ranks.toArray(ProcessSnapshot[]::new)), "admin", job);

        RankPlaces places = RankPlaces.of(cluster.jobs().job("j-1").orElseThrow(), cluster.snapshot())
                .orElseThrow();

        assertEquals(
                "n1: home; n2: ranks 0, 2; n3: rank 1. The ranks on n2, n3 talk directly through DiCOM.",
                places.describe());
        assertEquals(Set.of(List.of("n1", "n2"), List.of("n1", "n3")), places.away());
    }
}
