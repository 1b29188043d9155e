package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.jobmanager.ScriptedJobMoves;
import org.fulcrum.runtime.jobmanager.survey.PartSamples;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the verbs for jobs between real members, with states that real moves rarely reach. */
@SecondTier
@Timeout(120)
class JobVerbsTest {
    @Test
    void drainNamesAPartByItsJobAndItsFirstNode(@TempDir Path directory) throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1")) {
            cluster.awaitAllSeeEachOther("n1");
            Job part = PartSamples.FIRST.newPart(1);
            cluster.jobMoves("n1").begin(new JobMoves.OpenMove(part, "n3", Optional.empty()));

            String text = cluster.verb("n1", "drain", "n1", "--jobs", "--wait", "--deadline", "1s")
                    .err();
            assertTrue(text.contains("job j-aaaaaaaaaaaa/n2: is moving"), text);
            String json = cluster.verb("n1", "drain", "n1", "--jobs", "--wait", "--deadline", "1s", "--json")
                    .out();
            assertTrue(json.contains("\"subject\": \"" + part.id() + "\""), json);
        }
    }

    @Test
    void drainWaitsForJobInDoubtAndForMovingJobAlsoAfterRestart(@TempDir Path directory) throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2")) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            ScriptedJobMoves moves = cluster.jobMoves("n1");
            moves.begin(new JobMoves.OpenMove(
                    new Job("j-a", "", "sh", 0, "root", 0, 2, 77, 1, 76, ""), "n3", Optional.of("n3 is silent")));
            JobMoves.OpenMove moving = new JobMoves.OpenMove(
                    new Job("j-b", "", "sh", 0, "root", 0, 2, 79, 1, 78, ""), "n3", Optional.empty());
            moves.begin(moving);

            SmallCluster.Said drain = cluster.verb("n2", "drain", "n1", "--jobs", "--wait", "--deadline", "1s");
            assertEquals(1, drain.status());
            assertTrue(
                    drain.err().contains("j-a: is in doubt: n3 is silent")
                            && drain.err().contains("j-b"),
                    drain.err());
            assertTrue(cluster.verb("n2", "jobs").out().contains("in-doubt"));
            assertEquals(1, cluster.verb("n2", "kill", "-9", "j-a").status());
            assertEquals(2, cluster.verb("n2", "kill", "-NONE", "j-a").status());
            assertEquals(2, cluster.verb("n2", "resolve", "j-a").status());
            assertEquals(0, cluster.verb("n2", "resolve", "j-a", "--discard").status());
            assertEquals(List.of(moving), moves.open);

            cluster.stop("n1");
            cluster.start("n1");
            Await.until(
                    "the next runtime continues the drain",
                    () -> cluster.verb("n1", "nodes").out().contains("draining"));
            SmallCluster.Said again = cluster.verb("n1", "drain", "n1", "--jobs", "--wait", "--deadline", "1s");
            assertTrue(again.status() == 1 && again.err().contains("j-b"), again.err());
            moves.resolve("j-b", false);
            assertEquals(
                    0, cluster.verb("n1", "drain", "n1", "--jobs", "--wait").status());
        }
    }
}
