package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs verbs on real nodes, with a real socket, a real group over TCP, and an engine that moves nothing. */
class VerbsTest {
    @TempDir
    private static Path directory;

    private static SmallCluster cluster;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        cluster = new SmallCluster(directory).start("n1").start("n2");
        cluster.awaitAllSeeEachOther("n1", "n2");
        cluster.engine("n1").movesMayEnd.complete(null);
        cluster.verb("n1", "adopt", "100");
        cluster.verb("n1", "adopt", "666");
        Await.until("n2 lists both processes", () -> processes("n2", "--all").size() >= 2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonArray processes(String node, String... words) {
        String[] all = new String[words.length + 2];
        System.arraycopy(words, 0, all, 2, words.length);
        all[0] = "ps";
        all[1] = "--json";
        return JsonParser.parseString(cluster.verb(node, all).out()).getAsJsonArray();
    }

    @Test
    void psHasTheFieldsThatScriptsRelyOn() {
        JsonObject process = processes("n1").get(0).getAsJsonObject();
        assertTrue(process.keySet()
                .containsAll(Set.of(
                        "pid",
                        "home",
                        "node",
                        "residency",
                        "user",
                        "command",
                        "cpuPercent",
                        "residentBytes",
                        "moves",
                        "forwardedCalls",
                        "lastMove",
                        "class",
                        "automatic")));
    }

    @Test
    void psShowsProcessesOfOtherNodesOnlyWithOptionAll() {
        assertFalse(processes("n2").toString().contains("\"pid\":100,"));
        assertTrue(processes("n2", "--all").toString().contains("\"pid\":100,"));
    }

    @Test
    void nodesVerbShowsMeasuredFigures() {
        String out = cluster.verb("n1", "nodes", "--json").out();
        JsonObject node = JsonParser.parseString(out).getAsJsonArray().get(0).getAsJsonObject();
        assertTrue(node.get("memoryTotalBytes").getAsLong() > 0);
        assertTrue(node.get("cpuCount").getAsDouble() > 0);
        assertTrue(node.get("ageMillis").getAsLong() < 20_000);
    }

    @Test
    void nodesVerbShowsTheReleaseOfEachNode() {
        JsonArray nodes = JsonParser.parseString(
                        cluster.verb("n1", "nodes", "--json").out())
                .getAsJsonArray();
        assertEquals(2, nodes.size());
        nodes.forEach(element -> {
            JsonObject node = element.getAsJsonObject();
            assertEquals(NodeRelease.CURRENT.number(), node.get("release").getAsString());
            assertEquals(
                    NodeRelease.CURRENT.minProtocol(), node.get("minProtocol").getAsInt());
            assertEquals(
                    NodeRelease.CURRENT.maxProtocol(), node.get("maxProtocol").getAsInt());
        });
        assertFalse(cluster.verb("n1", "nodes").out().contains("mixed releases"));
    }

    @Test
    void moveResultIsPrintedAndOtherNodeShowsItsCost() throws InterruptedException {
        cluster.verb("n1", "adopt", "101");
        SmallCluster.Said result = cluster.verb("n1", "migrate", "101", "n2", "--json");
        JsonObject answer = JsonParser.parseString(result.out()).getAsJsonObject();
        assertEquals(0, result.status(), result::err);
        assertEquals("moved", answer.getAsJsonObject("result").get("outcome").getAsString());
        Await.until(
                "n2 shows the cost",
                () -> cluster.verb("n2", "ps", "--json").out().contains("\"frozenMillis\": 12.5"));
    }

    @Test
    void moveCanBeOrderedFromAnyNode() {
        cluster.verb("n1", "adopt", "102");
        SmallCluster.Said result = cluster.verb("n2", "migrate", "n1:102", "n2");
        assertEquals(0, result.status(), result::err);
        assertTrue(result.out().contains("moved from n1 to n2"), result::out);
    }

    @Test
    void refusedMovePrintsReasonAndExitsWith1() {
        SmallCluster.Said result = cluster.verb("n1", "migrate", "666", "n2");
        assertEquals(1, result.status());
        assertTrue(result.err().contains("node n2 has no room"), result::err);
    }

    @Test
    void unknownNodeOrProcessIsReportedWithExitStatus1() {
        SmallCluster.Said node = cluster.verb("n1", "explain", "100", "mars");
        SmallCluster.Said process = cluster.verb("n2", "migrate", "n1:4242", "n2");
        SmallCluster.Said home = cluster.verb("n2", "migrate", "mars:1", "n2");
        assertEquals(1, node.status());
        assertTrue(node.err().contains("no node named mars"), node::err);
        assertEquals(1, process.status());
        assertTrue(process.err().contains("no managed process 4242"), process::err);
        assertEquals(1, home.status());
        assertTrue(home.err().contains("no node named mars"), home::err);
    }

    @Test
    void classIsChangedFromAnyNodeAndVisibleEverywhere() throws InterruptedException {
        cluster.verb("n1", "adopt", "103");
        SmallCluster.Said result = cluster.verb("n2", "class", "n1:103", "overdue", "--auto", "off");
        assertEquals(0, result.status(), result::err);
        assertEquals("n1:103 is overdue, not moved automatically\n", result.out());
        Await.until(
                "n2 shows the class",
                () -> cluster.verb("n2", "ps", "--all").out().contains("overdue !"));
        SmallCluster.Said second = cluster.verb("n1", "class", "103", "--auto", "on", "--json");
        JsonObject terms = JsonParser.parseString(second.out()).getAsJsonObject();
        assertEquals("overdue", terms.get("class").getAsString());
        assertTrue(terms.get("automatic").getAsBoolean());
    }

    @Test
    void invalidClassArgumentsAreUsageErrors() {
        SmallCluster.Said failed = cluster.verb("n1", "class", "100", "lazy");
        assertEquals(2, failed.status());
        assertTrue(failed.err().contains("unknown class 'lazy'; use urgent, normal or overdue"), failed::err);
        assertEquals(2, cluster.verb("n1", "class", "100").status());
        assertEquals(2, cluster.verb("n1", "class", "100", "--auto", "maybe").status());
        assertEquals(1, cluster.verb("n1", "class", "4242", "normal").status());
    }

    @Test
    void explainPrintsMemorySizeAndPause() {
        SmallCluster.Said result = cluster.verb("n2", "explain", "n1:100", "n2");
        assertEquals(0, result.status(), result::err);
        assertTrue(result.out().contains("can move: 977 KiB, pause about 13 ms"), result::out);
    }

    @Test
    void topShowsNodesAndProcesses() {
        SmallCluster.Said result = cluster.verb("n1", "top", "--once");
        assertEquals(0, result.status(), result::err);
        assertTrue(result.out().contains("n1 *"), result::out);
        assertTrue(result.out().contains("AT_HOME"), result::out);
    }

    @Test
    void usageErrorExitsWith2AndMissingNodeWith69() {
        assertEquals(2, cluster.verb("n1", "migrate", "100").status());
        assertEquals(2, cluster.verb("n1", "nonsense").status());
        SmallCluster.Said failed = cluster.verb("nobody", "ps");
        assertEquals(69, failed.status());
        assertTrue(failed.err().contains("no node answers"), failed::err);
    }
}
