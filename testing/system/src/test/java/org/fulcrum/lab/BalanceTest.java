package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests automatic moves of busy programs. Each node can use only a part of a processor. */
@SecondTier
@Tag("lab")
@Tag("runtime.scheduling")
@Tag("runtime.core.balance")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@MeasuresLoad
class BalanceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PROGRAM = Programs.DIRECTORY + "/burner";
    private static final double CPUS = 0.35;

    private final Lab lab = Lab.upWithCpuLimit("t-balance", 4, CPUS, "full");
    private final LabNode home = LabNode.of(lab, "n1").withTimeout(TIMEOUT);
    private final List<Process> programs = new ArrayList<>();

    @BeforeAll
    void compile() throws IOException {
        Programs.compile(home, "burner");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void startPrograms(int count) {
        for (int i = 0; i < count; i++) {
            programs.add(lab.startCommand("n1", "sh", "-c", "fulcrum run -- " + PROGRAM + "; exit $?"));
        }
    }

    /** Ends all programs. Each program must have the correct result, no matter where it has run. */
    @AfterEach
    void allProgramsEndWithCorrectResult() throws IOException, InterruptedException {
        for (Process program : programs) {
            program.outputWriter().close();
        }
        for (Process program : programs) {
            assertEquals("well", program.inputReader().readLine());
            assertTrue(program.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals(0, program.exitValue());
        }
        programs.clear();
        until("n1 lists no ended program", () -> programsPerNode().isEmpty());
    }

    /** Returns the number of programs per node. */
    private Map<String, Integer> programsPerNode() {
        Map<String, Integer> programsPerNode = new TreeMap<>();
        for (JsonElement process : lab.json("n1", "ps", "--all").getAsJsonArray()) {
            programsPerNode.merge(process.getAsJsonObject().get("node").getAsString(), 1, Integer::sum);
        }
        return programsPerNode;
    }

    private JsonObject decisions() {
        return lab.json("n1", "decisions").getAsJsonObject();
    }

    private void until(String what, BooleanSupplier condition) {
        Waits.until(
                what,
                TIMEOUT,
                condition,
                () -> programsPerNode() + ", " + decisions() + ", " + lab.json("n1", "nodes"));
    }

    /**
     * Paper, section 1: programs are started while the cluster has only two nodes. When other nodes join, programs must
     * move to these nodes.
     */
    @Test
    void programsMoveToNodesThatJoinLater() {
        List<NodeRuntime> lateRuntimes = List.of(new NodeRuntime(lab, "n3"), new NodeRuntime(lab, "n4"));
        lateRuntimes.forEach(NodeRuntime::kill);
        lateRuntimes.forEach(NodeRuntime::awaitEnd);
        startPrograms(8);
        until("n2 runs at least 3 programs", () -> programsPerNode().getOrDefault("n2", 0) >= 3);
        lateRuntimes.get(0).start("n1", "n2");
        lateRuntimes.get(1).start("n1", "n2");
        until(
                "each of the 4 nodes runs at most 3 programs",
                () -> programsPerNode().values().stream().allMatch(n -> n <= 3)
                        && programsPerNode().size() == 4);
        // The latest move of all can have another reason. For example, a program goes home again.
        JsonObject moved = decisions().getAsJsonArray("moved").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(move -> List.of("n3", "n4").contains(move.get("to").getAsString()))
                .findFirst()
                .orElseThrow();
        assertTrue(moved.get("why").getAsString().startsWith("leaves a crowded node: n"), moved::toString);
    }

    @Test
    void manualAutomationMovesProgramsOnlyOnRequest() {
        lab.fulcrum("n3", "policy", "automation=manual", "aggressiveness=4").requireSuccess();
        try {
            until(
                    "n1 knows the new policy",
                    () -> lab.json("n1", "policy")
                            .getAsJsonObject()
                            .get("by")
                            .getAsString()
                            .equals("root@n3"));
            startPrograms(4);
            // Recommendations can be outdated until n1 lists all programs.
            until("n1 lists all 4 programs", () -> programsPerNode().equals(Map.of("n1", 4)));
            until(
                    "there is a recommendation",
                    () -> !decisions().getAsJsonArray("recommendations").isEmpty());
            assertEquals(Map.of("n1", 4), programsPerNode(), "no program may move automatically");
            // Recommendations are updated every second. There are none while the loads of the nodes are almost equal.
            until(
                    "decisions --apply moves a program",
                    () -> lab.fulcrum("n1", "decisions", "--apply")
                            .requireSuccess()
                            .contains("moved from n1 to n"));
            assertTrue(programsPerNode().getOrDefault("n1", 0) < 4);
        } finally {
            lab.fulcrum("n2", "policy", "automation=full", "aggressiveness=3").requireSuccess();
        }
    }
}
