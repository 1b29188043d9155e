package org.fulcrum.lab.desk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Records the film of the README: an MPI job spreads by itself, and the administrator drags a job and drains a node. At
 * most two processes are busy, so that two CPUs are enough for the nodes.
 */
@Tag("lab")
@Tag("views.decisions")
@Tag("window")
@SecondTier
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@MeasuresLoad
class AnimationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A card shows the mean load of some seconds. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    @Test
    void clusterBalancesItselfAndAJobOutlivesADrain() throws IOException {
        try (Lab lab = startLab();
                ConsoleAtDesk console = new ConsoleAtDesk(lab, Path.of("target", "animation.log"))) {
            console.see("#card-n3");
            spreadMpiJob(lab, console);
            dragAndDrain(lab, console);
            console.writeFilm(Files.createDirectories(ConsoleAtDesk.PICTURES).resolve("real-balancing.gif"));
        }
    }

    /** The nodes get a fixed speed. They share the CPUs of this machine, and would measure each other's load. */
    private static Lab startLab() {
        List<String> options = new ArrayList<>(List.of("--nodes", "3", "--cpus", "1", "--memory", "4096"));
        List.of("n1", "n2", "n3").forEach(node -> options.addAll(List.of("--config", node + ": speed=1")));
        return Lab.upWithArguments("physics", Map.of("FULCRUM_LAB_WARM_UP", "yes"), options.toArray(String[]::new));
    }

    private static void spreadMpiJob(Lab lab, ConsoleAtDesk console) throws IOException {
        MpiLab mpi = MpiLab.on(lab);
        Files.createSymbolicLink(Path.of(mpi.path("climate")), Path.of(mpi.path("solver")));
        MpiJob job = mpi.startJob(
                List.of("n1", "n2", "n3"), "climate", List.of("-n", "2", mpi.path("climate"), "1", "4", "4"));
        job.awaitRanks(2);
        console.see("#card-n1 .job-chip");
        console.see("#card-n1 .load-bar:over");
        console.shoot("An MPI job starts on one node, and spreads by itself", 6, () -> {
            LockSupport.parkNanos(SETTLING.toNanos());
            lab.fulcrum("n1", "policy", "automation=full").requireSuccess();
            console.see(".node-card .process-chip");
            console.awaitGone("#card-n1 .load-bar:over");
        });
        console.press("#screen-decisions");
        console.awaitTexts(TIMEOUT, ".history-gain", "; measured ", " → ");
        console.shoot("Fulcrum says why, and measures the gain", 4, () -> {});
        job.requestEnd();
        job.end().requireSuccess();
    }

    private static void dragAndDrain(Lab lab, ConsoleAtDesk console) {
        console.press("#screen-overview");
        lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        "cd /; setsid -f fulcrum-run --name render -- awk 'BEGIN { while (1) n++ }' </dev/null >/dev/null 2>&1")
                .requireSuccess();
        console.read("#card-n1 .job-chip .chip-command", "render");
        console.shoot("Drag a job to another node", 6, () -> {
            console.drag("#card-n1 .job-chip", "#card-n2");
            console.read(".verdict-effect", "The whole job migrates to n2");
            LockSupport.parkNanos(SETTLING.toNanos());
            console.drop();
            console.see("#card-n2 .job-chip");
        });
        console.shoot("Drain a node before you switch it off", 6, () -> {
            console.press("#card-n2 .card-maintain");
            console.press("#aim-switch-off");
            console.read("#maintenance-verdict", "Afterwards n2 will not be needed");
            console.press("#maintenance-confirm");
            console.read("#maintenance-verdict", "n2 can be switched off");
            console.press("#maintenance-close");
        });
        console.see(".job-chip");
        console.awaitGone(".load-bar:over");
        console.shoot("The job still runs, and n2 can be switched off", 3, () -> {});
    }
}
