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
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests on which nodes programs start, and the settings that users and root can change for a program. */
@Tag("lab")
@Tag("runtime.scheduling")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@MeasuresLoad
class PlacementTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int NODES = 4;
    private static final double CPUS = 0.35;
    private static final String PROGRAM = Programs.DIRECTORY + "/burner";
    private static final String AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups ";

    private final Lab lab = Lab.upWithCpuLimit("t-placement", NODES, CPUS, "manual");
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

    private void startPrograms(int count, String flags) {
        for (int i = 0; i < count; i++) {
            programs.add(lab.startCommand("n1", "sh", "-c", "fulcrum run " + flags + " -- " + PROGRAM + "; exit $?"));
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
        setAutomation("manual");
        until("no process is left", () -> processes().isEmpty());
    }

    private void setAutomation(String automation) {
        lab.fulcrum("n1", "policy", "automation=" + automation).requireSuccess();
    }

    /** Asks through the node's socket, because a command on a node would increase the load of the node. */
    private List<JsonObject> processes() {
        return home.processes();
    }

    /**
     * Returns the number of programs per node. A moving program counts at its target as soon as it has arrived there.
     */
    private Map<String, Integer> programsPerNode() {
        return countPerNode(processes());
    }

    private static Map<String, Integer> countPerNode(List<JsonObject> processes) {
        Map<String, Integer> programsPerNode = new TreeMap<>();
        processes.forEach(process -> programsPerNode.merge(process.get("node").getAsString(), 1, Integer::sum));
        return programsPerNode;
    }

    private void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition, () -> processes() + ", " + lab.json("n1", "nodes"));
    }

    /**
     * Returns the max number of programs per node, if identical nodes share {@code count} programs evenly. Allows one
     * more program per node, because what a node knows about the others can be one second old.
     */
    private static int maxProgramsPerNode(int count) {
        return (count + NODES - 1) / NODES + 1;
    }

    private List<JsonObject> computingPrograms() {
        return processes().stream()
                .filter(p -> p.get("command").getAsString().equals(PROGRAM))
                .toList();
    }

    private void assertSpreadOverAllNodes(int count) {
        Map<String, Integer> programsPerNode = programsPerNode();
        assertTrue(
                programsPerNode.size() == NODES
                        && programsPerNode.values().stream().allMatch(n -> n <= maxProgramsPerNode(count)),
                () -> count + " programs are on " + programsPerNode + ", " + lab.json("n1", "decisions"));
    }

    /** Two programs without {@code --best} stay at home. With the other six programs, each node gets two. */
    @SecondTier
    @Test
    void programsStartedWithBestSpreadOverAllNodes() {
        startPrograms(2, "");
        until("two programs run at home", () -> programsPerNode().getOrDefault("n1", 0) == 2);
        startPrograms(6, "--best");
        until(
                "at most two programs are left at home",
                () -> processes().size() == 8 && programsPerNode().getOrDefault("n1", 0) <= 2);
        assertEquals(2, programsPerNode().get("n1"), "programs without --best must stay at home");
        assertSpreadOverAllNodes(8);
        JsonObject moved = lab.json("n1", "decisions")
                .getAsJsonObject()
                .getAsJsonArray("moved")
                .get(0)
                .getAsJsonObject();
        assertTrue(moved.get("why").getAsString().startsWith("is placed when it starts: "), moved::toString);
    }

    /** {@link BalanceTest} has the variants. */
    @Test
    void fullAutomationMovesProgramsAwayFromACrowdedNode() {
        startPrograms(3, "");
        until("three programs run at home", () -> programsPerNode().equals(Map.of("n1", 3)));
        // The demand is an average. Until it has risen, a move has the cause "goes to a faster node".
        until("n1 reports that it is crowded", this::isHomeCrowded);
        setAutomation("full");
        until(
                "a program has left n1 because n1 is crowded",
                () -> lab.json("n1", "decisions")
                        .getAsJsonObject()
                        .get("moved")
                        .toString()
                        .contains("leaves a crowded node: n1 had "));
        until("n1 lists the program on its new node", () -> programsPerNode().size() > 1);
    }

    private boolean isHomeCrowded() {
        return home.snapshot().getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("name").getAsString().equals("n1"))
                .anyMatch(node -> node.get("demand").getAsDouble()
                        > 1.5 * node.get("cpuCount").getAsInt());
    }

    /**
     * Each node gets one of the computing programs. One of them is started by a shell. Programs that hardly compute
     * stay at home.
     */
    @SecondTier
    @Test
    void partialAutomationPlacesComputingProgramsOnAllNodes() throws IOException {
        setAutomation("partial");
        Process idleProgram = lab.startCommand("n1", "sh", "-c", "fulcrum run -- cat; exit $?");
        try {
            startPrograms(3, "");
            Process shell =
                    lab.startCommand("n1", "sh", "-c", "fulcrum run -- sh -c '" + PROGRAM + "; exit $?'; exit $?");
            programs.add(shell);
            until(
                    "each node runs one computing program",
                    () -> computingPrograms().size() == 4
                            && countPerNode(computingPrograms()).size() == NODES);
            assertEquals(2, processes().size() - computingPrograms().size());
        } finally {
            idleProgram.outputWriter().close();
        }
    }

    private static boolean commandContains(JsonObject process, String command) {
        return process.get("command").getAsString().contains(command);
    }

    private JsonObject onlyProcess(String command) {
        return processes().stream()
                .filter(p -> commandContains(p, command))
                .reduce((one, other) -> {
                    throw new AssertionError("several: " + one + ", " + other);
                })
                .orElseThrow();
    }

    /**
     * The runtime of the home node is killed, and the next runtime must still know the settings. Then the cluster moves
     * the other programs automatically. This program is moved only on request.
     */
    @SecondTier
    @Test
    void classAndAutoSettingSurviveARuntimeRestart() {
        startPrograms(1, "--no-auto");
        until("the program is managed", () -> processes().stream().anyMatch(p -> commandContains(p, "burner")));
        int pid = onlyProcess("burner").get("pid").getAsInt();
        lab.fulcrum("n3", "class", "n1:" + pid, "overdue").requireSuccess();
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        runtime.kill();
        runtime.awaitEnd();
        runtime.start("n2", "n3", "n4");
        assertEquals("overdue", onlyProcess("burner").get("class").getAsString());
        assertTrue(!onlyProcess("burner").get("automatic").getAsBoolean());
        lab.fulcrum("n1", "class", String.valueOf(pid), "normal").requireSuccess();
        setAutomation("full");
        startPrograms(4, "");
        until(
                "at most two programs are left at home",
                () -> processes().size() == 5 && programsPerNode().getOrDefault("n1", 0) <= 2);
        JsonObject process = home.process("n1", pid).orElseThrow();
        assertEquals("n1", process.get("node").getAsString(), process::toString);
        assertEquals(0, process.get("moves").getAsInt(), process::toString);
        JsonObject answer = home.migrate(pid, "n2");
        assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
    }

    /** Users may only make changes that are a disadvantage for their own processes. Root may make all changes. */
    @SecondTier
    @Test
    void usersCannotRaiseTheClassOfTheirProcesses() throws IOException {
        String source = "import os, sys; print(os.getpid(), flush=True); sys.stdin.read()";
        Process program = lab.startCommand(
                "n1", "sh", "-c", AS_NOBODY + "fulcrum run -- /usr/bin/python3 -c \"$0\"; exit $?", source);
        String pid = program.inputReader().readLine();
        assertRefused(asNobody(pid, "urgent"), "only root may make a process urgent");
        assertEquals(0, asNobody(pid, "overdue").status());
        assertRefused(asNobody(pid, "normal"), "only root may end the class overdue");
        assertRefused(asNobody(pid, "--auto off"), "only root may forbid automatic migrations");
        lab.fulcrum("n2", "class", "n1:" + pid, "urgent").requireSuccess();
        assertEquals("urgent", onlyProcess("python3").get("class").getAsString());
        assertEquals(0, asNobody(pid, "normal").status());
        program.outputWriter().close();
    }

    private CommandResult asNobody(String pid, String change) {
        return lab.exec("n1", "sh", "-c", AS_NOBODY + "fulcrum class " + pid + " " + change);
    }

    private static void assertRefused(CommandResult result, String reason) {
        assertEquals(1, result.status(), result.errors());
        assertTrue(result.errors().contains(reason), result.errors());
    }
}
