package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Uses the console of a lab like an administrator: drains a node, sets the level of automation, and applies a
 * recommendation. The tests check the results on the nodes and in the output of the programs.
 */
@SecondTier
@Tag("lab")
@Tag("views.drain")
@Tag("views.policy")
@Tag("views.decisions")
@Tag("window")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@MeasuresLoad
class AdministratorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Path LOG = Path.of("target", "administrator-at-desk.log");

    /** Uses a whole processor until the file /tmp/enough exists. */
    private static final String BUSY_PROGRAM = """
            import os
            while not os.path.exists("/tmp/enough"):
                sum(range(200000))
            print("well")
            """;

    @Test
    void nodeIsDrainedAndReopenedInTheConsole() throws Exception {
        try (Lab lab = Lab.up("t-desk", 2)) {
            Chain program = new Chain(lab, "n1");
            // The shell is necessary: the command that enters the node stops when its own child is stopped.
            Process cat = lab.startCommand("n1", "sh", "-c", "fulcrum-run -- cat; exit $?");
            // Wait for the command cat, because the process is already managed before it executes cat.
            until("cat runs", () -> pid(lab, "cat").isPresent());
            String catPid = pid(lab, "cat").orElseThrow();
            lab.exec("n1", "kill", "-STOP", catPid).requireSuccess();

            try (ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
                int pid = Integer.parseInt(pid(lab, "python3").orElseThrow());
                String chip = Chips.ofGuest("n1", pid);
                console.see("#card-n1 " + Chips.ofJob(lab, "n1", pid));
                console.menu("#card-n1 .node-name");
                console.press("#node-maintain");
                console.press("#aim-drain");
                String plan = console.read("#drain-headline", "would leave");
                assertTrue(plan.startsWith("1 program would leave n1 with "), plan);
                assertTrue(plan.endsWith("; 1 cannot leave."), plan);
                assertEquals("OPEN", standing(lab, "state"), "showing the plan must not start the drain");
                console.picture(ConsoleAtDesk.PICTURES.resolve("real-drain-plan.png"));

                console.write("#drain-reason", "new memory");
                console.press("#drain-confirm");
                console.read("#drain-headline", "1 of 2 programs still on n1.");
                console.read("#drain-stays .label", "could not leave so far: ");
                console.picture(ConsoleAtDesk.PICTURES.resolve("real-drain-stuck.png"));
                console.press("#drain-close");
                console.see("#card-n2 " + chip);
                program.awaitMore(5);
                console.read("#card-n1 .standing-badge", "draining, 1 left");

                lab.exec("n1", "kill", "-CONT", catPid).requireSuccess();
                console.read("#card-n1 .standing-badge", "drained");
                console.type("#card-n1", "D");
                console.read("#drain-headline", "Nothing runs on n1 any more.");
                console.read("#drain-word", "by root@console-");
                console.picture(ConsoleAtDesk.PICTURES.resolve("real-drained.png"));
                until("n1 is drained", () -> standing(lab, "state").equals("DRAINED"));
                assertEquals("new memory", standing(lab, "reason"));
                assertEquals(List.of("n2", "n2"), nodes(lab));

                console.press("#drain-close");
                console.menu("#card-n1 .node-name");
                console.press("#node-open");
                until("n1 is open", () -> standing(lab, "state").equals("OPEN"));
                console.drag(chip, "#card-n1");
                assertEquals("Can move to n1", console.read(".verdict-headline", "move to n1"));
                console.drop();
                console.awaitGone("#card-n2 " + chip);
            }
            cat.outputWriter().close();
            assertTrue(cat.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "cat did not end within 90 s");
            assertEquals(0, cat.exitValue());
            program.assertOutputCorrect();
        }
    }

    @Test
    void recommendationIsAppliedWithManualAutomation() throws Exception {
        try (Lab lab = Lab.upWithCpuLimit("t-desk", 2, 0.5, "full");
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            console.see("#card-n1"); // before the first news of the cluster, the console does not know its own name
            console.press("#screen-policy");
            console.press("#automation-manual");
            console.press("#policy-confirm");
            console.read("#policy-answer", "Changed for all nodes: automation manual.");
            until("n1 knows the new policy", () -> policy(lab, "automation").equals("manual"));
            assertTrue(policy(lab, "by").startsWith("root@console-"), policy(lab, "by"));
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-policy.png"));

            List<Process> programs = List.of(startBusyProgram(lab), startBusyProgram(lab));
            console.press("#screen-decisions");
            String button = console.id(".decision-apply");
            assertEquals(List.of("n1", "n1"), nodes(lab), "no program may move automatically");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-decisions.png"));
            console.press("#" + button);
            until("one program has moved", () -> nodes(lab).equals(List.of("n1", "n2")));
            int shownPid = Integer.parseInt(button.substring("apply-n1-".length()));
            assertEquals(
                    "n2",
                    LabNode.of(lab, "n1")
                            .process("n1", shownPid)
                            .orElseThrow()
                            .get("node")
                            .getAsString());
            console.read(".toast", "(n1:" + shownPid + ") moved from n1 to n2");

            lab.exec("n1", "touch", "/tmp/enough").requireSuccess();
            for (Process program : programs) {
                assertTrue(
                        program.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the program did not end within 90 s");
                assertEquals("well", program.inputReader().readLine());
            }
        }
    }

    private static Process startBusyProgram(Lab lab) {
        return lab.startCommand("n1", "fulcrum-run", "--", "/usr/bin/python3", "-c", BUSY_PROGRAM);
    }

    private static List<JsonObject> processes(Lab lab) {
        return lab.json("n1", "ps").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns the process id of the program of n1 whose path contains this name. */
    private static Optional<String> pid(Lab lab, String program) {
        return processes(lab).stream()
                .filter(process ->
                        process.get("command").getAsString().split(" ", 2)[0].contains(program))
                .findFirst()
                .map(process -> process.get("pid").getAsString());
    }

    /** Returns the node of each program that was started on n1. */
    private static List<String> nodes(Lab lab) {
        return processes(lab).stream()
                .map(process -> process.get("node").getAsString())
                .sorted()
                .toList();
    }

    /** Returns a field of the state of n1, as n2 knows it. */
    private static String standing(Lab lab, String field) {
        return lab.json("n2", "nodes").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> node.get("name").getAsString().equals("n1"))
                .findFirst()
                .orElseThrow()
                .getAsJsonObject("standing")
                .get(field)
                .getAsString();
    }

    private static String policy(Lab lab, String field) {
        return lab.json("n1", "policy").getAsJsonObject().get(field).getAsString();
    }

    private static void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition);
    }
}
