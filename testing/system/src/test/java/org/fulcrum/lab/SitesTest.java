package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Tests two clusters that exchange programs as sites (paper, section 2.3). Site a has the nodes n1 and n2, site b has
 * n3 and n4.
 */
@Tag("lab")
@Tag("runtime.cluster")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SitesTest {
    private static final int PROGRAMS = 8;
    private static final int TIMEOUT_SECONDS = 60;

    /** Prints its process id, counts until its input is closed, and then prints whether all results were right. */
    private static final String COUNTING_PROGRAM = """
            import os, select, sys
            print(os.getpid(), flush=True)
            rounds = wrong = 0
            while not select.select([sys.stdin], [], [], 0)[0]:
                wrong += sum(range(200000)) != 19999900000
                rounds += 1
            print('wrong', wrong, 'of some' if rounds else 'of none')
            """;

    private Lab lab = Lab.upWithSites("t-sites", "full", "a:2", "b:2");

    @BeforeAll
    void isRoot() {
        assertEquals("root", System.getProperty("user.name"), "lab tests need root");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** A managed program, the shell that started it, and its output. */
    private record Program(Process shell, BufferedReader output, int pid) {}

    /** Starts a program and waits until it runs. A program that moves earlier returns home to load its libraries. */
    private Program startProgram(String node, String flags) throws IOException {
        String start = "exec fulcrum run " + flags + " -- /usr/bin/python3 -c \"$0\"";
        Process shell = lab.startCommand(node, "sh", "-c", start, COUNTING_PROGRAM);
        BufferedReader output = shell.inputReader();
        return new Program(shell, output, Integer.parseInt(output.readLine()));
    }

    private static void assertEndsWell(Program program) throws IOException, InterruptedException {
        program.shell().outputWriter().close();
        assertEquals("wrong 0 of some", program.output().readLine());
        assertEquals(0, program.shell().waitFor());
    }

    /** Returns the node where a program of n1 runs. */
    private String nodeOf(Program program) {
        return LabNode.of(lab, "n1")
                .process("n1", program.pid())
                .map(p -> p.get("node").getAsString())
                .orElse("");
    }

    private boolean runsAtB(Program program) {
        return List.of("n3", "n4").contains(nodeOf(program));
    }

    private JsonObject site(String node, String name) {
        JsonElement sites = lab.json(node, "sites");
        for (JsonElement element : sites.getAsJsonArray()) {
            if (element.getAsJsonObject().get("name").getAsString().equals(name)) {
                return element.getAsJsonObject();
            }
        }
        throw new AssertionError("no site " + name + ": " + sites);
    }

    /** Returns the moves that a node knows, with their reasons. */
    private String moves(String node) {
        return lab.json(node, "decisions")
                .getAsJsonObject()
                .getAsJsonArray("moved")
                .toString();
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Waits.until(what, Duration.ofSeconds(TIMEOUT_SECONDS), condition);
    }

    /**
     * When site a is busy, programs with {@code --other-clusters} move to site b, and the other programs stay. When
     * site b detaches site a, the guests from a go home immediately.
     */
    @Test
    void guestsMoveHomeWhenTheirSiteIsDetached() throws IOException, InterruptedException {
        List<Program> programsThatMayLeave = new ArrayList<>();
        List<Program> programsThatMustStay = new ArrayList<>();
        for (int i = 0; i < PROGRAMS; i++) {
            (i % 2 == 0 ? programsThatMayLeave : programsThatMustStay)
                    .add(startProgram("n1", i % 2 == 0 ? "--other-clusters" : ""));
        }
        await(
                "a program has moved to site b",
                () -> programsThatMayLeave.stream().anyMatch(this::runsAtB));
        assertFalse(
                programsThatMustStay.stream().anyMatch(this::runsAtB),
                "a program without --other-clusters has left its site");
        await(
                "both sites count the guest",
                () -> site("n1", "b").get("oursThere").getAsInt() > 0
                        && site("n3", "a").get("guestsHere").getAsInt() > 0);

        lab.fulcrum("n3", "site", "detach", "a", "--wait").requireSuccess();
        assertEquals(0, site("n3", "a").get("guestsHere").getAsInt());
        await("all guests are home again", () -> programsThatMayLeave.stream().noneMatch(this::runsAtB));
        // It takes some time until site a knows that it was detached. Until then, site a can still move the program
        // automatically.
        String pid = String.valueOf(programsThatMayLeave.getFirst().pid());
        await("a requested move to site b is refused", () -> {
            CommandResult result = lab.fulcrum("n1", "migrate", pid, "n3");
            return result.status() == 1 && result.errors().contains("site a is detached");
        });

        lab.fulcrum("n4", "site", "attach", "a").requireSuccess();
        await(
                "a program has moved to site b again",
                () -> programsThatMayLeave.stream().anyMatch(this::runsAtB));
        for (Program program : programsThatMayLeave) {
            assertEndsWell(program);
        }
        for (Program program : programsThatMustStay) {
            assertEndsWell(program);
        }
    }

    @SecondTier
    @Test
    void guestLeavesWhenItsSiteIsNoLongerAPartner() throws IOException, InterruptedException {
        Program guest = startProgram("n1", "--no-auto --other-clusters");
        BooleanSupplier movesToN3 =
                () -> LabNode.of(lab, "n1").migrate(guest.pid(), "n3").get("ok").getAsBoolean();
        await("n3 takes the guest", movesToN3);

        assertEquals(
                "n3: partners none",
                lab.fulcrum("n4", "site", "partners", "none", "--node", "n3")
                        .requireSuccess()
                        .strip());
        await("the guest is home", () -> nodeOf(guest).equals("n1"));
        assertFalse(movesToN3.getAsBoolean());

        lab.fulcrum("n4", "site", "partners", "--reset").requireSuccess();
        await("n3 takes the guest again", movesToN3);
        assertEndsWell(guest);
    }

    /** Guests must leave when the site needs its nodes for its own programs. */
    @SecondTier
    @Test
    void guestsLeaveWhenTheSiteNeedsItsNodes() throws IOException, InterruptedException {
        Program guest = startProgram("n1", "--other-clusters");
        lab.fulcrum("n1", "migrate", String.valueOf(guest.pid()), "n3").requireSuccess();
        assertTrue(runsAtB(guest));
        List<Program> programsOfB = new ArrayList<>();
        for (int i = 0; i < PROGRAMS; i++) {
            programsOfB.add(startProgram("n3", ""));
        }
        await("the guest has left site b", () -> !runsAtB(guest));
        // The home node n1 reports the move, and n3 gets this report a moment later.
        await(
                "n3 knows the reason of the move",
                () -> moves("n3").contains("makes room for processes with a higher priority"));
        assertEndsWell(guest);
        for (Program program : programsOfB) {
            assertEndsWell(program);
        }
    }

    /** The node n1 is the first gateway of site a. */
    @SecondTier
    @Test
    void gatewayJoinsItsSiteAfterAPowerCutAndTheSitesSeeEachOtherAgain() throws InterruptedException {
        try (Lab own = Lab.upWithSites("t-sites-power", "manual", "a:2", "b:2")) {
            own.off("n1");
            own.on("n1");
            await("n2 sees n1", () -> LabNode.of(own, "n2").sees("n1"));
            await("site b sees n1", () -> LabNode.of(own, "n3").sees("n1"));
            await("n1 sees site b", () -> LabNode.of(own, "n1").sees("n3"));
        }
    }

    @Test
    void unknownSiteCannotBeDetached() {
        CommandResult result = lab.fulcrum("n1", "site", "detach", "nowhere");
        assertEquals(1, result.status());
        assertTrue(result.errors().contains("known sites: b"), result.errors());
    }

    /** The administrator of a site must not control the nodes of another site. */
    @Test
    void nodeRefusesCordonFromAnotherSite() {
        CommandResult result = lab.fulcrum("n3", "cordon", "n1");
        assertEquals(1, result.status());
        assertTrue(result.errors().contains("site b may ask this node only"), result.errors());
        assertTrue(lab.fulcrum("n1", "nodes", "--json").text().contains("\"state\": \"OPEN\""));
    }
}
