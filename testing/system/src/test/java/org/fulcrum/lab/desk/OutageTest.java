package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.fulcrum.lab.IdleProgram;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cuts the link of n2, and reads what commands, events, metrics and the console report. */
@SecondTier
@Tag("lab")
@Tag("window")
@Tag("runtime.archive")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutageTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Lab up(int peerSeconds) {
        return Lab.up(
                "t-outage",
                3,
                Map.of(),
                Stream.of("n1", "n2", "n3")
                        .flatMap(node -> Stream.of(
                                        "timeout.peer=" + peerSeconds, "timeout.reconnect=10", "metrics.port=7803")
                                .map(line -> node + ": " + line))
                        .toList());
    }

    @Test
    void silentNodeIsNotRespondingAndItsProgramsSurvive() throws IOException {
        try (Lab lab = up(120);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, Path.of("target", "outage-at-desk.log"))) {
            List<IdleProgram> programs = List.of(
                    IdleProgram.away(lab, "n1", "n2"),
                    IdleProgram.away(lab, "n2", "n3"),
                    IdleProgram.start(lab, "n2", ""));
            console.read("#figure-nodes", "3 of 3");
            NodeLink link = new NodeLink(lab, "n2");

            link.cut();

            console.read("#card-n2 .loss-count", "2 jobs and 1 program unreachable");
            console.read("#card-n2 .dead-badge", "not responding");
            console.read("#figure-nodes", "2 of 3, 1 not responding");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-not-responding.png"));
            console.press("#screen-overview"); // the side panel unfolds when the pointer leaves the map
            console.press("#attention-silent-n2 .button");
            console.read("#node-title", "n2");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-not-responding-node.png"));
            await(lab, "n2 is not responding", "nodes");
            await(lab, "UNREACHABLE", "ps");
            await(lab, "n2 is not responding", "events", "--kind", "node");
            assertEquals("[]", lab.json("n1", "events", "--kind", "death,loss").toString());
            assertEquals(
                    "[]", lab.json("n1", "top").getAsJsonObject().get("losses").toString());
            String metrics = lab.exec(
                            "n1",
                            "bash",
                            "-c",
                            "exec 3<>/dev/tcp/n1/7803; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
                    .text();
            assertTrue(
                    metrics.contains("\nfulcrum_nodes_not_responding 1")
                            && metrics.contains("\nfulcrum_programs_unreachable 1"),
                    metrics);

            link.restore();

            await(lab, "n2 is back", "events", "--kind", "node");
            console.press("#screen-overview");
            console.awaitGone("#card-n2 .loss-count");
            console.awaitGone("#card-n2 .past-loss");
            assertTrue(programs.stream().allMatch(program -> program.caller().isAlive()));
            lab.fulcrum("n1", "migrate", programs.getFirst().key(), "home").requireSuccess();
        }
    }

    @Test
    void configuredTimeoutsEndProgramsAndOnlyThenTheNodeIsDead() throws IOException {
        try (Lab lab = up(15)) {
            IdleProgram guest = IdleProgram.away(lab, "n1", "n2");
            IdleProgram own = IdleProgram.away(lab, "n2", "n3");
            IdleProgram atHome = IdleProgram.start(lab, "n2", "");
            IdleProgram orphan = IdleProgram.away(lab, "n3", "n1");
            await(lab, atHome.key().split(":")[1], "ps", "--all");

            new NodeLink(lab, "n2").cut();

            await(lab, "n2 is dead", "nodes");
            await(lab, "1 unreachable (they may still run), 2 lost", "nodes");
            await(lab, "n2 counts as dead", "events", "--kind", "death");
            Waits.until("n3 has ended the body", TIMEOUT, () -> IdleProgram.guestsOf(lab, "n3") == 0);
            assertFalse(guest.caller().isAlive() || own.caller().isAlive());
            assertTrue(atHome.caller().isAlive());

            new NodeRuntime(lab, "n3").kill();

            Waits.until(
                    "the deputy without a runtime has ended",
                    TIMEOUT,
                    () -> !orphan.caller().isAlive());
        }
    }

    private static void await(Lab lab, String text, String... verb) {
        Waits.until(
                text,
                TIMEOUT,
                () -> lab.fulcrum("n1", verb).text().contains(text),
                () -> lab.fulcrum("n1", verb).text());
    }
}
