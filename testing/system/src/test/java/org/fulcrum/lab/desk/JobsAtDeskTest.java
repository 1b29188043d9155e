package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An administrator works with real jobs in a real console. Each test has its own lab. */
@Tag("lab")
@Tag("views.map")
@Tag("views.maintenance")
@Tag("views.priorities")
@Tag("window")
@SecondTier
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class JobsAtDeskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path LOG = Path.of("target", "jobs-at-desk.log");

    /** A pool whose processes compute a little, and whose first process counts. */
    private static final String POOL = """
            import itertools, multiprocessing, time
            with multiprocessing.Pool(3) as pool:
                for i in itertools.count(): print(i, sum(pool.map(abs, range(9))), flush=True); time.sleep(0.2)
            """;

    /** Starts a job that needs nothing of its node, and returns its id. */
    private static String start(Lab lab, String node, String name, String program) {
        lab.exec(
                        node,
                        "sh",
                        "-c",
                        "cd /; setsid fulcrum-run --no-auto --name \"$0\" -- /usr/bin/python3 -c \"$1\" </dev/null >/dev/null 2>&1 &",
                        name,
                        program)
                .requireSuccess();
        return awaitJob(lab, name);
    }

    private static String awaitJob(Lab lab, String name) {
        Waits.until("job " + name + " exists", TIMEOUT, () -> job(lab, name).isPresent());
        return value(lab, name, "id");
    }

    private static Optional<JsonObject> job(Lab lab, String name) {
        return lab.json("n1", "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("name").getAsString().equals(name))
                .findFirst();
    }

    private static String value(Lab lab, String name, String key) {
        return job(lab, name).orElseThrow().get(key).getAsString();
    }

    @Test
    void jobIsDraggedToANewHomeAndThatNodeIsEmptiedAndSwitchedOff() throws IOException {
        try (Lab lab = Lab.up("t-job-desk", 3);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String pool = "#job-" + start(lab, "n1", "pool", POOL);
            start(lab, "n2", "sweep", POOL);
            Process caller = lab.startCommand(
                    "n2", "sh", "-c", "cd /tmp; exec fulcrum-run --no-auto --name talker -- sleep 1000");
            String talker = awaitJob(lab, "talker");
            console.read("#card-n1 " + pool, "job pool of root, 4 processes");

            console.press(pool);
            console.read("#open-job-facts", "home n1");
            console.drag(pool, "#card-n2");
            console.read(".verdict-effect", "The whole job migrates to n2. n1 is then no longer needed");

            console.drop();
            console.see("#card-n2 " + pool);
            console.awaitGone("#card-n1 " + pool);
            assertEquals("n2", value(lab, "pool", "home"));

            console.type(pool, "I");
            console.read("#job-facts", "home n2");
            console.awaitGone("#job-moves .placeholder-text");
            console.pictures("job-page");
            console.press("#job-close");

            console.type("#card-n2", "P");
            console.read("#maintenance-verdict", "n2 will still be needed: 1 obstacle");
            console.pictures("job-obstacle");
            console.press("#free-" + talker);
            console.read("#maintenance-verdict", "Afterwards n2 will not be needed");
            console.press("#maintenance-confirm");
            console.see("#maintenance-progress");

            console.read("#maintenance-verdict", "n2 can be switched off");
            console.read("#card-n2 .standing-badge", "drained");
            console.pictures("job-ready");
            console.press("#maintenance-close");
            lab.off("n2");
            caller.destroy();
            console.see(pool);
            for (String name : List.of("pool", "sweep", "talker")) {
                assertEquals("running", value(lab, name, "state"), name);
            }
            console.awaitGone("#card-n2 .node-facts");
            console.pictures("job-off");

            lab.on("n2");
            console.press("#attention-drained-n2 .button");
            console.awaitGone("#card-n2 .standing-badge");
        }
    }

    @Test
    void protectedJobIsMarkedAndItsPageShowsTheRestart() {
        try (Lab lab = Lab.up("t-protected-desk", 3);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String start = "cd /; setsid -f fulcrum-run --protect 10m --name $0 -- sleep 1000 </dev/null 2>/dev/null";
            lab.exec("n2", "sh", "-c", start + " >/dev/null", "safe").requireSuccess();
            Process caller = lab.startCommand("n3", "sh", "-c", start + " | cat", "piped");
            String safe = "#job-" + awaitJob(lab, "safe");
            String piped = "#job-" + awaitJob(lab, "piped");
            console.read("#card-n2 " + safe, ", protected");
            console.read(piped, ", no usable checkpoint");
            console.pictures("protected-chips");
            console.type(piped, "I");
            console.read("#job-protection", "No usable checkpoint: it uses a terminal, pipe");
            console.press("#job-close");

            lab.fulcrum("n1", "cordon", "n3").requireSuccess();
            lab.off("n2");
            console.read("#card-n1 " + safe, ", protected");
            console.type("#card-n1 " + safe, "I");
            console.read("#job-protection", "Checkpoints every 10 min. The last usable one is ");
            console.read("#job-restarts", "the job has died on n2, and repeats about ");
            console.pictures("protected-page");
            console.press("#job-close");
            console.pictures("protected-restarted");
            caller.destroy();
        }
    }

    @Test
    void jobWithTwoPartsIsOneJobAndOnePartIsDragged() {
        try (Lab lab = Lab.up("t-parts-desk", 3);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            lab.exec(
                            "n1",
                            "sh",
                            "-c",
                            "cd /; setsid -f runuser -u nobody -- fulcrum run --nodes n1,n2 --name pair -- ssh n2 sleep 1000 </dev/null >/dev/null 2>&1")
                    .requireSuccess();
            String first = "#job-" + awaitJob(lab, "pair");
            String second = first + "p1";
            console.read("#card-n1 " + first, "pair/n1");
            console.read("#card-n2 " + second, "pair/n2");
            console.drag(second, "#card-n3");
            console.read(".verdict-effect", "n3");
            console.pictures("part-drag");
            console.drop();
            console.see("#card-n3 " + second);
            console.awaitGone("#card-n2 " + second);
            assertEquals(
                    List.of("n1", "n3"),
                    job(lab, "pair").orElseThrow().getAsJsonArray("parts").asList().stream()
                            .map(part -> part.getAsJsonObject().get("home").getAsString())
                            .toList());
            console.type(second, "I");
            console.read("#job-facts", "part n2, home n3");
            console.see("#job-parts");
            console.pictures("part-page");
            console.press("#job-close");
            console.press("#screen-programs");
            console.read("#process-count", "1 job");
            console.pictures("part-rows");
        }
    }

    @Test
    void largeMoveIsCancelledWithItsButtonAndWithUndo() {
        try (Lab lab = Lab.up("t-cancel-desk", 2);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            lab.fulcrum("n1", "policy", "megabytesPerSecond=10").requireSuccess();
            start(lab, "n1", "large", "import time; data = b'x' * (400 << 20); time.sleep(1000)");
            String chip = "job-" + value(lab, "large", "id");
            for (Runnable cancel :
                    List.<Runnable>of(() -> console.press("#cancel-" + chip), () -> console.shortcut("Z"))) {
                console.drag("#" + chip, "#card-n2");
                console.read(".verdict-effect", "The whole job migrates to n2");
                console.drop();
                console.read("#" + chip + " .chip-note", "s left");
                console.pictures("large-move");
                cancel.run();
                console.awaitGone("#cancel-" + chip);
                console.see("#card-n1 #" + chip);
            }
            assertEquals(
                    2,
                    lab.fulcrum("n1", "events", "--csv")
                            .text()
                            .lines()
                            .filter(line -> line.contains("has cancelled the move"))
                            .count());
        }
    }

    @Test
    void guestLeavesWhenItsSiteIsDraggedOutOfThePartners() throws Exception {
        try (Lab lab = Lab.upWithSites("t-rank-desk", "manual", "a:2", "b:1");
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            Chain guest = new Chain(lab, "n3");
            String pid = lab.json("n3", "ps")
                    .getAsJsonArray()
                    .get(0)
                    .getAsJsonObject()
                    .get("pid")
                    .getAsString();
            BooleanSupplier movesToN1 =
                    () -> lab.fulcrum("n3", "migrate", pid, "n1").status() == 0;
            console.see("#lane-b");
            Waits.until("n1 takes the guest", TIMEOUT, movesToN1);
            console.read("#flow-b", "1 guest here");
            console.press("#screen-sites");
            console.read("#priority-b", "a there: priority 1 on 1 node");
            console.read("#loan-a-b", "to 1 guest of b");
            console.drag("#partner-b", "#partner-public");
            console.drop();
            console.read("#partner-preview", "1 guest of b on n1 (n3:" + pid + ") must leave now.");
            console.pictures("priorities");
            console.press("#partner-apply");
            console.press("#screen-overview");
            console.read("#flow-b", "0 guests here");

            assertFalse(movesToN1.getAsBoolean());
            assertTrue(lab.fulcrum("n1", "events", "--audit").text().contains("partners=none"));
            Waits.until(
                    "the events have the visit",
                    TIMEOUT,
                    () -> lab.fulcrum("n2", "events", "--csv")
                            .text()
                            .matches("(?s).*site b has arrived on n1.*site b has left n1.*"));
            assertTrue(
                    lab.fulcrum("n3", "events", "--csv").text().contains("root@console-"),
                    "the move must name the person");
            NodeRuntime first = new NodeRuntime(lab, "n1");
            NodeRuntime second = new NodeRuntime(lab, "n2");
            first.kill();
            second.kill();
            first.awaitEnd();
            second.awaitEnd();
            first.start();
            second.start("n1");
            assertTrue(lab.json("n1", "policy").toString().contains("\"partners\":\"none\""), "lost in a restart");
            lab.fulcrum("n2", "site", "partners", "--reset").requireSuccess();
            Waits.until("n1 takes the guest again", TIMEOUT, movesToN1);
            lab.fulcrum("n3", "migrate", pid, "home").requireSuccess();
            guest.assertOutputCorrect();
        }
    }

    @Test
    void viewerSeesJobsAndCanOrderNothing(@TempDir Path directory) throws Exception {
        try (Lab lab = Lab.up("t-viewer-desk", 2)) {
            String pool = "#job-" + start(lab, "n1", "pool", POOL);
            Path certificate = directory.resolve("vera.pem");
            String issue =
                    "cd /tmp; fulcrum key person vera --role viewer --site t-viewer-desk --key $0 >&2 && cat vera.pem";
            String key = lab.stateDirectory().resolve("n1/cluster.key").toString();
            Files.writeString(
                    certificate, lab.exec("n1", "sh", "-c", issue, key).requireSuccess());
            Files.setPosixFilePermissions(certificate, PosixFilePermissions.fromString("rw-------"));
            try (ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG, Optional.of(certificate))) {
                console.read("#user", "vera, viewer");
                console.drag(pool, "#card-n2");
                console.drop();
                console.read(".toast", "requires the role admin; you have the role viewer");
                console.menu("#card-n2 .node-name");
                console.see("#node-maintain:disabled");
                console.press("#node-details");
                console.read("#node-screen-refusal", "requires the role operator");
                console.see("#node-screen-maintain:disabled");
                console.pictures("viewer");
                console.press("#screen-policy");
                console.read("#policy-refusal", "requires the role admin");
                console.see("#automation-full:disabled");
            }
            assertEquals("n1", value(lab, "pool", "home"));
            assertFalse(lab.fulcrum("n1", "events", "--audit").text().contains("vera"));
        }
    }

    @Test
    void jobHibernatesAndResumesOnItsPage() {
        try (Lab lab = Lab.up("t-store-desk", 2);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String pool = "#job-" + start(lab, "n2", "pool", POOL);
            console.read(pool, "4 processes");
            console.type(pool, "I");

            console.press("#job-hibernate");
            console.read("#job-facts", "stored since");
            assertEquals("stored", value(lab, "pool", "state"));
            console.pictures("job-stored");
            console.press("#job-resume");
            console.read("#job-state", "running");
            console.press("#job-close");

            String home = value(lab, "pool", "home");
            lab.fulcrum("n1", "cordon", home.equals("n1") ? "n2" : "n1").requireSuccess();
            console.type("#card-" + home, "P");
            console.read("#maintenance-verdict", "1 obstacle");
            console.press("#maintenance-hibernate");
            console.read("#maintenance-verdict", "will not be needed");
            console.pictures("job-to-storage");
            console.press("#maintenance-confirm");
            console.read("#maintenance-verdict", "can be switched off");
            console.press("#maintenance-close");
            console.press("#screen-programs");
            console.read("#process-count", "1 job");
            console.pictures("stored-row");
            assertEquals("stored", value(lab, "pool", "state"));
        }
    }
}
