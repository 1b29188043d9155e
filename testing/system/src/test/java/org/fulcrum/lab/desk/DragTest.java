package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Drags a running program with the mouse from one node of a lab to another. The console is a normal member of the
 * cluster. The test checks the result on the home node and in the output of the program.
 */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("views.map")
@Tag("window")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class DragTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void draggingAChipMovesTheProgramAndKeyHMovesItHome(Lab lab) throws Exception {
        Chain program = new Chain(lab, "n1");
        int pid = onlyProcess(lab).get("pid").getAsInt();
        String job = Chips.ofJob(lab, "n1", pid);
        String chip = Chips.ofGuest("n1", pid);

        try (ConsoleAtDesk console = new ConsoleAtDesk(lab, Path.of("target", "console-at-desk.log"))) {
            console.see("#card-n2");
            console.press("#card-n1 " + job);
            console.drag(Chips.ofMember("n1", pid), "#card-n2");
            assertEquals("Can move to n2", console.read(".verdict-headline", "move to n2"));
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-drag.png"));
            console.drop();
            console.see("#card-n2 " + chip);

            awaitNode(lab, "n2", "AWAY", 1);
            program.awaitMore(5);
            assertTrue(
                    onlyProcess(lab).get("forwardedCalls").getAsLong() > 0,
                    "the home node must write the program's output");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-moved.png"));

            // During a move, the chip shows the progress instead of the pid, and the console accepts no other order.
            console.read(chip + " .chip-note", String.valueOf(pid));
            console.type(chip, "H");
            console.awaitGone("#card-n2 " + chip);
            awaitNode(lab, "n1", "AT_HOME", 2);
            program.awaitMore(5);
        }
        program.assertOutputCorrect();
    }

    private static JsonObject onlyProcess(Lab lab) {
        List<JsonElement> processes = lab.json("n1", "ps").getAsJsonArray().asList();
        assertEquals(1, processes.size(), processes::toString);
        return processes.getFirst().getAsJsonObject();
    }

    /** Waits until the home node reports this node, this residency and this number of moves. */
    private static void awaitNode(Lab lab, String node, String residency, int moves) {
        Waits.until(
                residency + " on " + node,
                TIMEOUT,
                () -> {
                    JsonObject process = onlyProcess(lab);
                    return process.get("node").getAsString().equals(node)
                            && process.get("residency").getAsString().equals(residency)
                            && process.get("moves").getAsInt() == moves;
                },
                () -> onlyProcess(lab));
    }
}
