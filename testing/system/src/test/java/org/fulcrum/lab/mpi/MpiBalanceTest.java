package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests the load balancing of MPI jobs on two nodes with a part of a CPU each and a slow link. */
@SecondTier
@Tag("lab")
@Tag("runtime.scheduling")
@Tag("runtime.core.mpi")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@MeasuresLoad
class MpiBalanceTest {
    private final Lab lab = Lab.upWithArguments(
            "t-mpi-balance", "--nodes", "2", "--cpus", "0.7", "--link", "500", "--automation", "full");
    private final MpiLab mpi = MpiLab.on(lab);

    @AfterAll
    void down() {
        lab.close();
    }

    /** Runs the solver until its planner finds no faster placement, and returns the node of each rank. */
    private List<String> finalPlacement(String hosts, int ranks, String arguments) {
        String words = "--oversubscribe --host " + hosts + " -n " + ranks + " " + mpi.path("solver") + " " + arguments;
        MpiJob job = mpi.startJob(List.of("n1", "n2"), "solver", List.of(words.split(" ", -1)));
        JsonObject status = mpi.awaitStatus(
                MpiLab.keyOf(job.awaitRanks(ranks).getFirst()), "No other placement is clearly faster."::equals);
        job.requestEnd();
        assertTrue(job.end().requireSuccess().contains(" errors=0"));
        return status.getAsJsonArray("ranks").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .sorted(Comparator.comparingInt(row -> row.get("rank").getAsInt()))
                .map(row -> row.get("node").getAsString())
                .toList();
    }

    private long migrations() {
        return lab.fulcrum("n1", "events")
                .text()
                .lines()
                .filter(line -> line.contains("moved from"))
                .count();
    }

    @Test
    void heavyRanksGetDifferentNodes() {
        List<String> nodes = finalPlacement("n1:2,n2:2", 4, "0 5 5 1 1");
        assertNotEquals(nodes.get(0), nodes.get(1), nodes::toString);
    }

    @Test
    void partnersComeTogether() {
        long before = migrations();
        List<String> nodes = finalPlacement("n1:2,n2:2", 4, "2048 1 1 1 1");
        assertEquals(nodes.subList(0, 2), nodes.subList(2, 4));
        assertTrue(migrations() >= before + 2);
    }

    @Test
    void partnersOnOneNodeNeverMigrate() {
        long before = migrations();
        assertEquals(List.of("n1", "n1"), finalPlacement("n1:2", 2, "4096 1 1"));
        assertEquals(before, migrations());
    }
}
