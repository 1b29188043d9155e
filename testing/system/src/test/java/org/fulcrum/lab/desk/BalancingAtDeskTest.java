package org.fulcrum.lab.desk;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.Waits;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches a cluster that balances itself. The site physics has the nodes n1 and n2, and biology has n3. */
@Tag("lab")
@Tag("views.decisions")
@Tag("window")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@MeasuresLoad
class BalancingAtDeskTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Path LOG = Path.of("target", "balancing-at-desk.log");

    private static Lab startLab() {
        return Lab.upWithArguments(
                "t-balancing-desk",
                "--site",
                "physics:2",
                "--site",
                "biology:1",
                "--cpus",
                "0.4",
                "--memory",
                "1024",
                "--config",
                "n1: speed=1",
                "--config",
                "n2: speed=1",
                "--config",
                "n3: speed=1");
    }

    /** Starts the demo's program, whose work is {@code busy}, or its MiB and their growth per second. */
    private static void start(Lab lab, String node, String name, String work, String options) {
        lab.exec(
                        node,
                        "sh",
                        "-c",
                        "cd $0; install -m 755 $1 $2; WORK=$3 setsid -f fulcrum-run $4 -- ./$2 </dev/null >/dev/null 2>&1",
                        lab.stateDirectory().toString(),
                        Checkout.own()
                                .resolve("packaging/demo/work.py")
                                .toAbsolutePath()
                                .toString(),
                        name,
                        work,
                        options)
                .requireSuccess();
    }

    @Test
    void mpiJobShowsItsRanksAndItsMigrationShowsItsGain() {
        try (Lab lab = startLab();
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            MpiLab mpi = MpiLab.on(lab);
            MpiJob job = mpi.startJob(
                    List.of("n1", "n2"), "solver", List.of("-n", "4", mpi.path("solver"), "16", "3", "1", "1", "1"));
            int pid = job.awaitRanks(4).getFirst().get("pid").getAsInt();
            console.read("#card-n1 .job-chip .chip-command", "solver 16");
            console.press("#card-n1 .job-chip");
            console.drag(Chips.ofMember("n1", pid), "#card-n2");
            console.awaitTexts(TIMEOUT, "#verdict .reason", "times its present speed");
            console.type("#card-n2", "ESCAPE");
            console.drop();

            lab.fulcrum("n1", "policy", "automation=full").requireSuccess();
            console.press("#screen-decisions");
            console.awaitTexts(TIMEOUT, ".history-gain", "times the speed; measured ", " → ");
            console.awaitTexts(TIMEOUT, ".history-reason", "n1 was its slowest node, with 4 ranks on 0.4 CPUs");
            assertContains(
                    "n1 was its slowest node", lab.fulcrum("n2", "decisions").text());
            assertContains(
                    "n1 was its slowest node", lab.fulcrum("n2", "events").text());
            assertNotEquals("0 s", console.read("#gain-pauses", " s"));
            console.press(".history-more");
            console.awaitTexts(TIMEOUT, ".history-details", "n1 has 0.4 CPUs for 4 ranks");
            console.pictures("decisions");

            console.press("#screen-overview");
            console.awaitTexts(TIMEOUT, "#attention-overload-nodes .attention-text", " CPUs. Nothing moves");
            console.pictures("overload");
            console.type("#card-n1 .job-chip", "I");
            console.read("#rank-figures", ", the slowest, computes for");
            console.see("#rank-chart .rank-link");
            console.pictures("mpi-page");
            job.requestEnd();
            assertContains(" errors=0", job.end().requireSuccess());
        }
    }

    @SecondTier
    @Test
    void memoryPressureAndPushedGuestsAreVisible() {
        try (Lab lab = startLab();
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            console.press("#screen-policy");
            console.type("#parameter-memoryThreshold", "END");
            console.type("#parameter-memoryThreshold", "BACK_SPACE");
            console.type("#parameter-memoryThreshold", "DIGIT7");
            console.type("#parameter-memoryThreshold", "ENTER");
            console.type("#policy-confirm", "SPACE");
            console.read("#policy-answer", "memoryThreshold 0.7");
            console.pictures("policy");

            console.press("#screen-overview");
            start(lab, "n1", "mesh", "540,12", "");
            console.awaitTexts(
                    TIMEOUT,
                    "#attention-memory-n1 .attention-text",
                    "reaches its memory threshold in about",
                    "Next to leave: mesh, to n2");
            console.see("#card-n1 .load-bar .growth");
            console.pictures("memory");
            lab.exec("n1", "pkill", "-x", "mesh").requireSuccess();

            console.press("#screen-sites");
            start(lab, "n1", "sweep", "busy", "--other-clusters");
            Waits.until(
                    "n3 takes the guest",
                    TIMEOUT,
                    () -> lab.exec("n1", "sh", "-c", "fulcrum migrate $(pgrep -x sweep) n3")
                                    .status()
                            == 0);
            console.read("#loan-biology-physics", "to 1 guest of physics");
            start(lab, "n3", "genome", "busy", "");
            lab.fulcrum("n3", "policy", "automation=full").requireSuccess();
            console.read("#pushes-biology-physics", "biology has pushed out 1 guest");
            console.pictures("sites");

            console.press("#screen-node");
            console.type("#charts-zoom-in", "SPACE");
            console.pictures("charts");
        }
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
