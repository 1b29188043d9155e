package org.fulcrum.lab.desk;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches a lab with the console while programs are moved, a node dies, and all nodes go away. */
@SecondTier
@Tag("lab")
@Tag("views.map")
@Tag("views.overview")
@Tag("views.search")
@Tag("views.events")
@Tag("window")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class WatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Path LOG = Path.of("target", "watch-at-desk.log");

    @Test
    void programsAreMovedTogetherAndBySearchAndAreLostWithTheirNode() throws IOException {
        try (Lab lab = Lab.up("t-watch", 3);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            int first = start(lab, 6001);
            int second = start(lab, 6002);
            int third = start(lab, 6003);
            console.read("#automation", "manual on 3 of 3 nodes");

            console.see(Chips.ofJob(lab, "n1", third));
            for (int pid : List.of(first, second)) {
                lab.fulcrum("n1", "migrate", Integer.toString(pid), "n3").requireSuccess();
                console.see("#card-n3 " + chip(pid));
            }
            console.press(chip(first));
            console.addToSelection(chip(second));
            console.drag(chip(first), "#card-n2");
            console.see("2 of 2 programs can move");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-drag-several.png"));
            console.drop();
            console.read(".toast", "2 programs moved.");
            awaitNodes(lab, List.of(first, second, third), "n2", "n2", "n1");

            console.shortcut("K");
            console.write("#search-field", "sleep 6003");
            console.type("#search-field", "ENTER");
            console.read("#why-slow-text", "sleeps");
            console.press("#programs-move");
            console.press("n3");
            console.type("#node-chooser .list-view", "ENTER");
            awaitNodes(lab, List.of(first, second, third), "n2", "n2", "n3");

            console.press("#screen-overview");
            console.see("#card-n2 " + chip(second));
            new NodeRuntime(lab, "n2").kill();
            Instant death = Instant.now();
            console.read("#card-n2 .loss-count", "2 programs lost");
            console.read(".toast", "n2 has died.");
            console.read("#attention-lost-n2 .attention-text", "2 programs were lost with n2");
            console.type("#attention-lost-n2 .attention-text", "SPACE");
            console.read("#attention-lost-n2 .attention-details", "sleep of job ");
            console.read("#figure-nodes", "2 of 3, 1 dead");
            console.awaitGone(chip(first));
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-death.png"));

            console.press("#screen-events");
            console.see("death");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-events.png"));
            console.press("#screen-overview");
            console.press("#attention-lost-n2 .button");
            console.read("#node-title", "n2");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-dead-node.png"));

            console.press("#screen-overview");
            // Each key goes 10 s back. A node counts as dead only after 8 s.
            for (long age = Duration.between(death, Instant.now()).toSeconds(); age > 3; age -= 10) {
                console.type("#history-slider", "LEFT");
            }
            console.see("#card-n2 .node-facts");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-history.png"));
            console.press("#history-now");

            console.press("#attention-dead-n2 .button");
            console.awaitGone("#card-n2 .loss-count");
            Waits.until(
                    "n3 knows of the dismissal",
                    TIMEOUT,
                    () -> lab.json("n3", "top")
                            .getAsJsonObject()
                            .getAsJsonArray("losses")
                            .isEmpty());
        }
    }

    @Test
    void theConsoleReconnectsAfterAllSeedsWereAway() throws IOException {
        try (Lab lab = Lab.up("t-watch", 2);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            console.read("#automation", "on 2 of 2 nodes");
            List<NodeRuntime> seeds = List.of(new NodeRuntime(lab, "n1"), new NodeRuntime(lab, "n2"));
            seeds.forEach(NodeRuntime::kill);
            console.read("#connection-banner", "No connection to the cluster. The data is ");
            console.see("#side-unfold:alarming");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-no-connection.png"));
            // By now the console has given up its connection, and has failed to open a new one.
            console.read("#connection-banner", "The data is 2");

            seeds.get(0).start();
            seeds.get(1).start("n1");
            console.awaitGone("#connection-banner");
            int pid = start(lab, 6004);
            console.press(Chips.ofJob(lab, "n1", pid));
            console.drag(Chips.ofMember("n1", pid), "#card-n2");
            console.drop();
            awaitNodes(lab, List.of(pid), "n2");
        }
    }

    private static String chip(int pid) {
        return Chips.ofGuest("n1", pid);
    }

    /** Starts a program on n1 that sleeps for some seconds, and returns its pid. */
    private static int start(Lab lab, int seconds) throws IOException {
        // The shell is necessary: the command that enters the node stops when its own child is stopped.
        Process run = lab.startCommand(
                "n1", "sh", "-c", "fulcrum-run -- sh -c 'echo $$; exec sleep " + seconds + "'; exit $?");
        return Integer.parseInt(run.inputReader().readLine());
    }

    private static void awaitNodes(Lab lab, List<Integer> pids, String... nodes) {
        Supplier<List<String>> actual = () -> pids.stream()
                .map(pid -> LabNode.of(lab, "n1")
                        .process("n1", pid)
                        .map(process -> process.get("node").getAsString())
                        .orElse("none"))
                .toList();
        Waits.until(
                "the programs run on " + List.of(nodes),
                TIMEOUT,
                () -> actual.get().equals(List.of(nodes)),
                actual::get);
    }
}
