package org.fulcrum.lab.desk;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.manual.Animation;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records the animation of the README: load balancing, a drag, and a rolling reboot that ends balanced. */
@Tag("lab")
@Tag("views.maintenance")
@Tag("window")
@SecondTier
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@MeasuresLoad
class AnimationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A card closes the gaps between its chips after 5 s without a change. */
    private static final Duration CARD_SETTLING = Duration.ofSeconds(7);

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final List<String> JOBS = List.of("primes", "monte-carlo", "sweep", "align", "render");

    /** A script of short commands, which load balancing migrates as a whole. */
    private static final String SCRIPT = "while :; do for n in $(seq 8000); do sum=$((sum + n)); done;"
            + " awk 'BEGIN { while (n++ < 1e6) sum += n }'; done";

    private final List<Path> pictures = new ArrayList<>();

    @Test
    void clusterBalancesItselfBeforeAndAfterARollingReboot() throws IOException {
        try (Lab lab = startLab();
                ConsoleAtDesk console = new ConsoleAtDesk(lab, Path.of("target", "animation.log"))) {
            console.see("#card-n3");
            for (String name : JOBS) {
                lab.exec(
                                "n1",
                                "sh",
                                "-c",
                                "cd /; setsid -f fulcrum-run --name $0 -- sh -c \"$1\" </dev/null >/dev/null 2>&1",
                                name,
                                SCRIPT)
                        .requireSuccess();
            }
            Waits.until(
                    "all jobs run", TIMEOUT, () -> jobsByNode(lab).getFirst().size() == JOBS.size());
            settledPicture(console, "Five jobs overload n1");
            lab.fulcrum("n1", "policy", "automation=full", "jobMoves=all").requireSuccess();
            awaitBalance(lab);
            // Load balancing must not migrate the job that the administrator is dragging.
            lab.fulcrum("n1", "policy", "automation=manual").requireSuccess();
            awaitBalance(lab);
            settledPicture(console, "Load balancing migrates three of them to the idle nodes");
            dragToTheFreeCpu(lab, console);
            rebootTwoNodes(lab, console);
            lab.fulcrum("n1", "policy", "automation=full").requireSuccess();
            awaitBalance(lab);
            settledPicture(console, "All five jobs still run, and the cluster is balanced again");
            Animation.write(ConsoleAtDesk.PICTURES.resolve("real-reboot.gif"), pictures);
        }
    }

    /** The nodes get a fixed speed. They share the CPUs of this machine, and would measure each other's load. */
    private static Lab startLab() {
        List<String> options = new ArrayList<>(List.of("--nodes", "3", "--cpus", "2", "--memory", "4096"));
        NODES.forEach(node -> options.addAll(List.of("--config", node + ": speed=1")));
        return Lab.upWithArguments("physics", Map.of("FULCRUM_LAB_WARM_UP", "yes"), options.toArray(String[]::new));
    }

    private void dragToTheFreeCpu(Lab lab, ConsoleAtDesk console) throws IOException {
        List<List<String>> jobs = jobsByNode(lab);
        List<Integer> counts = jobs.stream().map(List::size).toList();
        String source = NODES.get(counts.indexOf(2));
        String target = NODES.get(counts.indexOf(1));
        String chip = "#job-" + jobs.get(counts.indexOf(2)).getFirst();
        console.drag(chip, "#card-" + target);
        console.read(".verdict-effect", "The whole job migrates to " + target);

        picture(console, "Drag a job to another node");
        console.drop();
        console.see("#card-" + target + " " + chip);
        console.awaitGone("#card-" + source + " " + chip);
        settledPicture(console, "The job continues there");
    }

    private void rebootTwoNodes(Lab lab, ConsoleAtDesk console) throws IOException {
        console.press("#card-n1 .node-name");
        console.addToSelection("#card-n2 .node-name");
        console.press("#map-reboot");
        console.write("#reboot-reason", "new kernel");
        console.read("#step-n2", jobsByNode(lab).get(1).size() + " job");
        picture(console, "Plan a rolling reboot of n1 and n2");
        console.press("#reboot-confirm");
        console.press("#screen-overview"); // the panel keeps its width while the pointer is on the map
        console.read("#card-n1 .absence", "new kernel");
        picture(console, "n1 reboots while its work continues elsewhere");
        console.read("#card-n2 .absence", "new kernel");
        picture(console, "n2 follows");
        console.read("#task-reboot-status", "2 of 2 nodes are done");
        picture(console, "Both nodes are back");
        console.press("#task-reboot-hide");
    }

    private static void awaitBalance(Lab lab) {
        Waits.until(
                "each job has a CPU",
                TIMEOUT,
                () -> jobsByNode(lab).stream().map(List::size).sorted().toList().equals(List.of(1, 2, 2)),
                () -> lab.fulcrum("n3", "jobs").text()
                        + lab.fulcrum("n3", "decisions").text());
    }

    /** Returns the ids of the running jobs, in the order of the nodes. */
    private static List<List<String>> jobsByNode(Lab lab) {
        List<JsonObject> running = lab.json("n3", "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("state").getAsString().equals("running"))
                .toList();
        return NODES.stream()
                .map(node -> running.stream()
                        .filter(job -> job.get("home").getAsString().equals(node))
                        .map(job -> job.get("id").getAsString())
                        .toList())
                .toList();
    }

    private void settledPicture(ConsoleAtDesk console, String caption) throws IOException {
        LockSupport.parkNanos(CARD_SETTLING.toNanos());
        picture(console, caption);
    }

    private void picture(ConsoleAtDesk console, String caption) throws IOException {
        pictures.add(ConsoleAtDesk.PICTURES.resolve("animation-" + pictures.size() + ".png"));
        console.picture(pictures.getLast());
        Animation.addCaption(pictures.getLast(), pictures.size() + ". " + caption);
    }
}
