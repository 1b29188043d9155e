package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests {@code fulcrum join} on machines without systemd. The tests of the packages cover the service. */
@SecondTier
@Tag("lab")
@Tag("runtime.cli.join")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinTest {
    private final Lab lab = Lab.up("t-join", 3, Map.of("FULCRUM_LAB_WARM_UP", "no"));

    @AfterAll
    void down() {
        lab.close();
    }

    private Path config(String node) {
        return lab.stateDirectory().resolve(node).resolve("node.properties");
    }

    private Lab.CommandResult join(String node, String first) {
        return lab.exec(node, "fulcrum", "join", "--config", config(node).toString(), first);
    }

    private NodeRuntime stop(String node) {
        NodeRuntime runtime = new NodeRuntime(lab, node);
        runtime.terminate();
        runtime.awaitEnd();
        return runtime;
    }

    @Test
    void clusterWithOneSeedSurvivesRestartsWithoutThatSeed() throws IOException {
        lab.exec("n1", "sh", "-ec", "echo 127.0.1.1 n1 >/tmp/hosts; mount --bind /tmp/hosts /etc/hosts")
                .requireSuccess();
        for (String node : List.of("n1", "n2", "n3")) {
            NodeRuntime runtime = stop(node);
            String kept = "# rack 3\n" + Files.readString(config(node)).replaceAll("(seeds|bind.address)=.*\n", "");
            Files.writeString(config(node), kept);
            String output = join(node, "n1").requireSuccess();
            assertTrue(output.contains(" at 10.77.") && output.contains("fulcrum node --config"), output);
            assertTrue(Files.readString(config(node)).startsWith(kept));
            runtime.start("n1");
        }
        new NodeRuntime(lab, "n3").awaitConnected("n1", "n2");
        String again = join("n3", "n1").requireSuccess();
        assertTrue(again.startsWith("kept") && again.contains("n2"), again);

        NodeRuntime first = stop("n1");
        stop("n2");
        NodeRuntime third = stop("n3");
        new NodeRuntime(lab, "n2").start("n2");
        third.start("n2");
        int earlierViews = NodeRuntime.views(lab, "n1").size();
        first.start("n2", "n3");
        List<String> firstView = NodeRuntime.views(lab, "n1").get(earlierViews);
        assertTrue(firstView.size() > 1, firstView.toString());
    }

    @Test
    void mistakesAreNamedAndLeaveTheFileUnchanged() throws IOException {
        lab.exec("n2", "fulcrum", "key", "new", "--key", "/tmp/other.key").requireSuccess();
        String valid = Files.readString(config("n2"));
        assertRefused("", "n1", 78, "scp -p n1:/etc/fulcrum/cluster.key");
        assertRefused(valid + "cluster.key=/tmp/other.key", "n1", 78, "the same cluster.key");
        assertRefused(valid + "node.name=n1", "n1", 78, "also called n1");
        assertRefused(valid, "n1:7900", 1, "cannot reach port 7900 of n1");
        assertRefused(valid, "n1:port", 2, "HOST:PORT");
    }

    private void assertRefused(String text, String first, int status, String message) throws IOException {
        Path file = Files.writeString(LabNode.of(lab, "n2").file("/tmp/trial"), text);
        Lab.CommandResult result = lab.exec("n2", "fulcrum", "join", "--config", "/tmp/trial", first);
        assertEquals(status, result.status(), result.errors());
        assertTrue(result.errors().contains(message), result.errors());
        assertEquals(text, Files.readString(file));
    }
}
