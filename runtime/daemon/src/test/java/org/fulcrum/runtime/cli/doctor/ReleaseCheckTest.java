package org.fulcrum.runtime.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import java.util.stream.IntStream;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.socket.NodeStatus;
import org.junit.jupiter.api.Test;

class ReleaseCheckTest {
    private static String node(String name, String release, int minProtocol, int maxProtocol) {
        return "{name: '%s', release: '%s', minProtocol: %d, maxProtocol: %d}"
                .formatted(name, release, minProtocol, maxProtocol);
    }

    private static Diagnosis check(String... nodes) {
        return ReleaseCheck.run(new NodeStatus(
                1, JsonParser.parseString("[" + String.join(",", nodes) + "]").getAsJsonArray()));
    }

    @Test
    void equalReleasesAreOkAndConsolesDoNotCount() {
        assertEquals(
                Diagnosis.ok("release", "all known nodes run release 0.2 (protocol 3)"),
                check(node("n1", "0.2", 3, 3), node("n2", "0.2", 3, 3), "{name: 'console', release: null}"));
    }

    @Test
    void releasesWithoutCommonProtocolCauseAWarning() {
        assertEquals(
                Level.WARNING.of(
                        "release",
                        "mixed releases: 0.1 (protocol 2) on n2, n3; 0.2 (protocol 3) on n1;"
                                + " programs move only between nodes with a common protocol",
                        "upgrade all nodes to release 0.2, and skip no release"),
                check(node("n1", "0.2", 3, 3), node("n2", "0.1", 2, 2), node("n3", "0.1", 2, 2)));
    }

    @Test
    void releasesWithCommonProtocolCauseANote() {
        assertEquals(
                Level.NOTE.of(
                        "release",
                        "mixed releases: 0.9 (protocol 3) on n2; 0.10 (protocols 3 to 4) on n1;"
                                + " whole jobs move only within one release",
                        "upgrade all nodes to release 0.10, and skip no release"),
                check(node("n1", "0.10", 3, 4), node("n2", "0.9", 3, 3)));
    }

    @Test
    void atMostEightNodesPerReleaseAreNamed() {
        String text = check(IntStream.range(0, 12)
                        .mapToObj(i -> node("n" + i, i == 0 ? "0.3" : "0.2", 3, 3))
                        .toArray(String[]::new))
                .text();
        assertTrue(text.contains("n7, n8 and 3 more; 0.3"), text);
    }

    @Test
    void runtimeThatReportsNoReleasesCausesAWarning() {
        assertEquals(Level.WARNING, check("{name: 'n1'}").level());
    }
}
