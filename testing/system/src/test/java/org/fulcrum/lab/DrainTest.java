package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests commands that empty nodes while the programs of these nodes continue to run. */
@Tag("lab")
@Tag("runtime.scheduling")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DrainTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String[] OTHERS = {"n1", "n3", "n4"};

    private final Lab lab = Lab.up("t-drain", 4, Map.of(), List.of("n3: stop.own=stay"));
    private final List<Echo> programs = new ArrayList<>();

    @AfterAll
    void down() {
        lab.close();
    }

    /** Ends all programs and opens the nodes again for the next test. */
    @AfterEach
    void endProgramsAndOpenNodes() throws IOException {
        for (Echo program : programs) {
            program.end();
        }
        until("no ended program is listed", () -> programs.stream().noneMatch(Echo::isListed));
        programs.clear();
        lab.fulcrum("n1", "undrain", "n2").requireSuccess();
        lab.fulcrum("n1", "undrain", "n4").requireSuccess();
        until(
                "all nodes know that n2 is open",
                () -> Stream.of(OTHERS).allMatch(node -> state(node).equals("OPEN")));
    }

    /** A program that repeats each line of its input. */
    private final class Echo {
        private final String home;
        private final BufferedReader output;
        private final BufferedWriter input;
        private final int pid;

        Echo(String home) throws IOException {
            this.home = home;
            String program = "import os, sys; print(os.getpid(), flush=True)\n"
                    + "for line in sys.stdin: print(line.strip(), flush=True)";
            // The shell is necessary: nsenter, which enters the node, stops when its own child is stopped.
            Process run =
                    lab.startCommand(home, "sh", "-c", "fulcrum run -- /usr/bin/python3 -c \"$0\"; exit $?", program);
            output = run.inputReader();
            input = run.outputWriter();
            pid = Integer.parseInt(output.readLine());
            programs.add(this);
        }

        void assertAnswers() throws IOException {
            input.write("are you there\n");
            input.flush();
            assertEquals("are you there", output.readLine());
        }

        boolean isListed() {
            return LabNode.of(lab, home).process(home, pid).isPresent();
        }

        String node() {
            return LabNode.of(lab, home)
                    .process(home, pid)
                    .orElseThrow()
                    .get("node")
                    .getAsString();
        }

        void moveTo(String node) {
            JsonObject answer = LabNode.of(lab, home).migrate(pid, node);
            assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
        }

        void end() throws IOException {
            input.close();
            assertEquals(null, output.readLine());
        }
    }

    private static void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition);
    }

    /** Returns the state of n2, as another node knows it. */
    private JsonObject standing(String observer) {
        for (JsonElement node : lab.json(observer, "nodes").getAsJsonArray()) {
            if (node.getAsJsonObject().get("name").getAsString().equals("n2")) {
                return node.getAsJsonObject().getAsJsonObject("standing");
            }
        }
        throw new AssertionError(observer + " does not know n2");
    }

    private String state(String observer) {
        return standing(observer).get("state").getAsString();
    }

    @Test
    void drainMovesAllProgramsToSeveralNodes() throws IOException {
        List<Echo> programsOfN2 = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            programsOfN2.add(new Echo("n2"));
            Echo guest = new Echo(i == 0 ? "n1" : "n3");
            guest.moveTo("n2");
            programsOfN2.add(guest);
        }
        String plan = lab.fulcrum("n4", "drain", "n2", "--plan").requireSuccess();
        assertTrue(plan.contains("would leave n2: 6,"), plan);
        assertEquals("OPEN", state("n4"));
        CommandResult drainResult =
                lab.fulcrum("n3", "drain", "n2", "--reason", "new memory", "--wait", "--timeout", "60");
        assertEquals(0, drainResult.status(), drainResult.errors());
        assertTrue(drainResult.text().contains("n2 is drained since "), drainResult.text());
        assertTrue(drainResult.text().contains(" by root@n3: new memory"), drainResult.text());
        Set<String> nodes = programsOfN2.stream().map(Echo::node).collect(Collectors.toSet());
        assertTrue(!nodes.contains("n2") && nodes.size() > 1, () -> "the programs are on " + nodes);
        for (Echo program : programsOfN2) {
            program.assertAnswers();
        }
        CommandResult refused = lab.fulcrum("n1", "migrate", "n3:" + programsOfN2.get(3).pid, "n2");
        assertEquals(1, refused.status());
        assertTrue(refused.errors().contains("n2 is drained since"), refused.errors());
        lab.fulcrum("n1", "undrain", "n2").requireSuccess();
        programsOfN2.get(0).moveTo("n2");
        programsOfN2.get(1).moveTo("n2");
        programsOfN2.get(1).assertAnswers();
    }

    /**
     * The drained node and the node that requested the drain both get a new runtime. The drain must continue
     * automatically. The requesting node accepts no programs, because these would die with its runtime.
     */
    @SecondTier
    @Test
    void drainContinuesAfterBothRuntimesAreRestarted() throws IOException {
        lab.fulcrum("n4", "cordon", "n4").requireSuccess();
        for (int i = 0; i < 4; i++) {
            new Echo("n2");
        }
        lab.fulcrum("n4", "drain", "n2", "--reason", "bad fan").requireSuccess();
        NodeRuntime requestingRuntime = new NodeRuntime(lab, "n4");
        NodeRuntime drainedRuntime = new NodeRuntime(lab, "n2");
        requestingRuntime.kill();
        drainedRuntime.kill();
        drainedRuntime.awaitEnd();
        requestingRuntime.awaitEnd();
        drainedRuntime.start("n1", "n3");
        requestingRuntime.start("n1", "n2", "n3");
        until("n2 is drained", () -> state("n1").equals("DRAINED"));
        assertEquals("bad fan", standing("n1").get("reason").getAsString());
        assertEquals("root@n4", standing("n1").get("by").getAsString());
        for (Echo program : programs) {
            program.assertAnswers();
            assertTrue(List.of(OTHERS).contains(program.node()));
        }
    }

    /**
     * Before the runtime ends, guests must move to other nodes, and the node's own programs must come home. The new
     * runtime must accept programs again.
     */
    @SecondTier
    @Test
    void programsSurviveNormalShutdownOfTheRuntime() throws IOException {
        List<Echo> guests = List.of(new Echo("n1"), new Echo("n3"), new Echo("n3"));
        for (Echo guest : guests) {
            guest.moveTo("n2");
        }
        Echo own = new Echo("n2");
        Echo away = new Echo("n2");
        away.moveTo("n1");
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        runtime.terminate();
        runtime.awaitEnd();
        String log = String.join("\n", NodeRuntime.logLines(lab, "n2"));
        for (Echo guest : guests) {
            guest.assertAnswers();
            assertTrue(List.of(OTHERS).contains(guest.node()), guest::node);
            assertTrue(log.contains("moving " + guest.home + ":" + guest.pid + " to n"), log);
        }
        own.assertAnswers();
        away.assertAnswers();
        runtime.start("n1", "n3", "n4");
        assertEquals("n2", away.node());
        until("n2 accepts programs again", () -> state("n1").equals("OPEN"));
        guests.getFirst().moveTo("n2");
        guests.getFirst().assertAnswers();
    }

    /**
     * The configuration of n3 allows this. A program that is away waits in its next system call until the runtime is
     * running again.
     */
    @SecondTier
    @Test
    void awayProgramsStayAwayDuringShutdownIfConfigured() throws IOException {
        Echo away = new Echo("n3");
        away.moveTo("n1");
        NodeRuntime runtime = new NodeRuntime(lab, "n3");
        runtime.terminate();
        runtime.awaitEnd();
        runtime.start("n1", "n2", "n4");
        away.assertAnswers();
        assertEquals("n1", away.node());
    }

    @SecondTier
    @Test
    void stoppedProgramIsReportedAndLeavesWhenItContinues() throws IOException {
        Echo stopped = new Echo("n2");
        Echo other = new Echo("n2");
        lab.exec("n2", "kill", "-STOP", String.valueOf(stopped.pid)).requireSuccess();
        until("the program is stopped", () -> processState(stopped).startsWith("T"));
        String plan = lab.fulcrum("n2", "drain", "n2", "--plan").requireSuccess();
        assertTrue(plan.contains("n2:" + stopped.pid + " cannot leave: "), plan);
        CommandResult result = lab.fulcrum("n2", "drain", "n2", "--wait", "--timeout", "5");
        assertEquals(1, result.status());
        assertTrue(result.errors().contains("n2:" + stopped.pid + ": "), result.errors());
        assertTrue(result.errors().contains("stopped"), result.errors());
        other.assertAnswers();
        until("the other program has left", () -> !other.node().equals("n2"));
        lab.exec("n2", "kill", "-CONT", String.valueOf(stopped.pid)).requireSuccess();
        until("the stopped program has left too", () -> state("n2").equals("DRAINED"));
        stopped.assertAnswers();
    }

    private String processState(Echo program) {
        return lab.exec(program.home, "ps", "-o", "stat=", "-p", String.valueOf(program.pid))
                .requireSuccess()
                .strip();
    }

    /** Programs of the node must stay there. Only root may cordon a node. */
    @SecondTier
    @Test
    void cordonedNodeKeepsItsProgramsAndAcceptsNoOthers() throws IOException {
        Echo own = new Echo("n2");
        CommandResult resultOfNobody =
                lab.exec("n2", "setpriv", "--reuid", "65534", "--clear-groups", "fulcrum", "cordon", "n2");
        assertEquals(1, resultOfNobody.status());
        assertTrue(resultOfNobody.errors().contains("only root"), resultOfNobody.errors());
        lab.fulcrum("n1", "cordon", "n2").requireSuccess();
        Echo foreignProgram = new Echo("n3");
        until("n3 knows that n2 is cordoned", () -> state("n3").equals("CORDONED"));
        assertTrue(!LabNode.of(lab, "n3")
                .migrate(foreignProgram.pid, "n2")
                .get("ok")
                .getAsBoolean());
        own.assertAnswers();
        assertEquals("n2", own.node());
        own.moveTo("n1");
        own.moveTo("n2"); // n2 is its home node
        own.assertAnswers();
    }
}
