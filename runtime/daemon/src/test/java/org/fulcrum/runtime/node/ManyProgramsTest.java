package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.guest.pending.CallTotals;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with more programs than a report has room for. */
class ManyProgramsTest {
    private static final int PROGRAMS = 1_024;

    /** No process has such a pid. */
    private static final int FIRST_PID = 5_000_000;

    @TempDir
    private Path directory;

    @SecondTier
    @Test
    void commandsPlansAndConsolesListAllPrograms() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2")) {
            try {
                assertAllAreListed(cluster);
            } finally {
                cluster.engines
                        .values()
                        .forEach(engine -> engine.guests.clear()); // a node that stops waits for its guests
            }
        }
    }

    private static void assertAllAreListed(SmallCluster cluster) throws Exception {
        addPrograms(cluster, "n1", "n2", FIRST_PID);
        addPrograms(cluster, "n2", "n1", FIRST_PID);
        addPrograms(cluster, "n1", "n1", FIRST_PID + PROGRAMS);
        cluster.awaitAllSeeEachOther("n1", "n2");

        for (String node : List.of("n1", "n2")) {
            Await.until(node + " lists all programs", () -> {
                SmallCluster.Said ps = cluster.verb(node, "ps", "--all");
                return ps.out().lines().count() == 1 + 3 * PROGRAMS && ps.err().isEmpty();
            });
        }
        SmallCluster.Said said = cluster.verb("n2", "drain", "n1", "--plan", "--json");
        JsonObject plan = JsonParser.parseString(said.out()).getAsJsonObject();
        assertEquals("", said.err());
        assertEquals(
                2 * PROGRAMS,
                plan.getAsJsonArray("departures").size()
                        + plan.getAsJsonArray("staying").size());
        assertFalse(said.out().contains("try again later"), "the plan must not exhaust the open questions");
        assertTrue(cluster.verb("n1", "key", "forbid", "n2", "--plan").out().startsWith("would end 2048 programs"));

        AtomicInteger shown = new AtomicInteger();
        try (Connection console = Connector.find().connect(cluster.consoleSettings());
                var _ = console.subscribe(
                        snapshot -> shown.set(snapshot.processes().size()))) {
            Await.until("the console shows all programs", () -> shown.get() == 3 * PROGRAMS);
            cluster.engine("n1").homes.removeLast();
            Await.until("the console drops an ended program", () -> shown.get() == 3 * PROGRAMS - 1);
        }
    }

    private static void addPrograms(SmallCluster cluster, String home, String node, int firstPid) {
        for (int pid = firstPid; pid < firstPid + PROGRAMS; pid++) {
            cluster.engine(home).homes.add(ScriptedEngine.process(home, pid, 0, node, Optional.empty()));
            if (!home.equals(node)) {
                cluster.engine(node)
                        .guests
                        .add(new Engine.GuestProcess(new ProcessKey(home, pid), pid, CallTotals.NONE));
            }
        }
    }
}
