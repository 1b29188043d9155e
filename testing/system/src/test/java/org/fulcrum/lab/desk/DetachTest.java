package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Uses the console of site a (nodes n1 and n2) to detach site b (node n3) and to attach it again. The test checks the
 * results on the nodes and in the output of the programs.
 */
@SecondTier
@Tag("lab")
@Tag("views.sites")
@Tag("window")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class DetachTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Path LOG = Path.of("target", "detach-at-desk.log");

    @Test
    void guestsOfBothSitesMoveHomeWhenSiteIsDetached() throws Exception {
        try (Lab lab = Lab.upWithSites("t-detach", "manual", "a:2", "b:1")) {
            Chain programOfA = new Chain(lab, "n1");
            Chain programOfB = new Chain(lab, "n3");
            int pidOfA = Integer.parseInt(pid(lab, "n1"));
            String jobOfA = Chips.ofJob(lab, "n1", pidOfA);
            String chipOfA = Chips.ofGuest("n1", pidOfA);
            String chipOfB = "#chip-n3-" + pid(lab, "n3");

            try (ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
                console.see("#lane-a");
                console.read("#lane-b .site-badge", "attached");
                console.press("#card-n1 " + jobOfA);
                console.drag(Chips.ofMember("n1", pidOfA), "#card-n3");
                assertEquals("Can move to n3", console.read(".verdict-headline", "move to n3"));
                console.drop();
                console.see("#card-n3 " + chipOfA);
                until("the program of b has moved to n1", () -> tryMove(lab, pid(lab, "n3"), "n1"));
                console.see("#card-n1 " + chipOfB);
                console.read("#flow-b", "1 guest here, 1 local program there");
                programOfA.awaitMore(3);
                programOfB.awaitMore(3);
                console.pictures("lanes");

                console.type("#lane-b", "D");
                console.read("#detach-headline", "1 local program at b and 1 guest from b will move home.");
                console.pictures("detach-asks");
                assertEquals("n3", node(lab, "n1"), "opening the dialog must not move programs");
                assertTrue(attached(lab, "n1"), "opening the dialog must not detach the site");

                console.press("#detach-confirm");
                console.read("#detach-headline", "No local program runs at b any more, and no guest from b runs here.");
                assertEquals("n1", node(lab, "n1"));
                assertEquals("n3", node(lab, "n3"));
                until("n2 knows that b is detached", () -> !attached(lab, "n2"));
                console.pictures("detached-pane");
                console.press("#detach-close");
                console.read("#lane-b .site-badge", "detached");
                console.awaitGone("#card-n3 " + chipOfA);
                console.pictures("detached");
                programOfA.awaitMore(3);
                programOfB.awaitMore(3);
                CommandResult refused = lab.fulcrum("n3", "migrate", pid(lab, "n3"), "n1");
                assertEquals(1, refused.status(), "a node must refuse guests of a detached site");

                console.menu("#lane-b .lane-name");
                console.press("#site-attach");
                console.read("#lane-b .site-badge", "attached");
                console.press("#screen-overview"); // takes the pointer off the map, so that cards may grow
                console.pictures("attached");
                until("n2 knows that b is attached", () -> attached(lab, "n2"));
                until(
                        "the events name the person",
                        () -> events(lab, "site").matches("(?s).*root@console-.*detach b.*root@console-.*attach b.*"));
                assertEquals(1, events(lab, "death").lines().count(), "the nodes of a detached site are not dead");
                until("n1 accepts guests of b again", () -> tryMove(lab, pid(lab, "n3"), "n1"));
                console.see("#card-n1 " + chipOfB);
                programOfB.awaitMore(3);
                lab.fulcrum("n3", "migrate", pid(lab, "n3"), "home").requireSuccess();
            }
            programOfA.assertOutputCorrect();
            programOfB.assertOutputCorrect();
        }
    }

    /** Returns the events of one kind as CSV, with a header. */
    private static String events(Lab lab, String kind) {
        return lab.fulcrum("n2", "events", "--kind", kind, "--csv").requireSuccess();
    }

    /** Tries to move a program of n3. Returns true if it was moved. */
    private static boolean tryMove(Lab lab, String pid, String to) {
        return lab.fulcrum("n3", "migrate", pid, to).status() == 0;
    }

    private static JsonObject onlyProcess(Lab lab, String home) {
        List<JsonObject> processes = lab.json(home, "ps").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(process -> process.get("home").getAsString().equals(home))
                .toList();
        assertEquals(1, processes.size(), processes::toString);
        return processes.getFirst();
    }

    private static String pid(Lab lab, String home) {
        return onlyProcess(lab, home).get("pid").getAsString();
    }

    /** Returns the node where the program of this home node runs. */
    private static String node(Lab lab, String home) {
        return onlyProcess(lab, home).get("node").getAsString();
    }

    /** Returns true if site b is attached, as a node of site a knows it. */
    private static boolean attached(Lab lab, String node) {
        return lab.json(node, "sites").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(site -> site.get("name").getAsString().equals("b"))
                .findFirst()
                .orElseThrow()
                .get("attached")
                .getAsBoolean();
    }

    private static void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition);
    }
}
