package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.lab.desk.ConsoleAtDesk;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An administrator maintains a cluster with Slurm in a real console. */
@Tag("views.map")
@Tag("views.maintenance")
@Tag("window")
@SecondTier
class SlurmAtDeskTest extends ScheduleSite {
    private static final Path LOG = Path.of("target", "slurm-at-desk.log");
    private static final Duration COUNTING_TIME = Duration.ofSeconds(15);

    /** Room for this number of questions in {@link #COUNTING_TIME}: one in 3 s, and one at each end. */
    private static final int MAX_QUESTIONS = 7;

    SlurmAtDeskTest() {
        super("t-slurm-desk", "--nodes", "4");
    }

    private String idOf(BatchJob job) {
        awaitText(job.name(), "fulcrum jobs");
        return run("fulcrum jobs | awk '$0 ~ \"" + job.name() + " \" { print $1; exit }'");
    }

    @Test
    void twoNodesOfAFullClusterAreRebootedWithTheKeyboard() throws IOException {
        try (BusyQueue queue = new BusyQueue(lab, 80);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            List<String> before = List.of(lab.bootOf("n1"), lab.bootOf("n2"), lab.bootOf("n4"));
            console.read("#card-n1 .slurm-state", "allocated: 2 of 2 CPUs");
            console.read("#figure-queue", "8 of 8 CPUs allocated");
            console.read("#card-n2 .job-chip", "of nobody");
            console.pictures("slurm-full");

            console.type("#card-n1", "SPACE");
            console.type("#card-n2", "SPACE");
            console.type("#card-n2", "M");
            console.read("#aim-title", "n1, n2");
            console.read("#step-n2", "job");
            console.type("#reboot-hibernate", "SPACE");
            console.read("#step-n2", "job");
            console.pictures("reboot-plan");
            console.type("#reboot-confirm", "SPACE");
            console.awaitGone("#reboot-confirm");
            console.awaitTexts(NODE_REBOOT_TIMEOUT, "#task-reboot-status", "1 of 2 nodes are done. Expected end");
            console.pictures("reboot-running");
            console.type("#task-reboot-details", "SPACE");
            console.awaitTexts(NODE_REBOOT_TIMEOUT, "#reboot-state", "done");
            console.read(".reboot-row.of-job .reboot-name", "slurm/");
            console.pictures("reboot-done");
            console.type("#reboot-close", "ESCAPE");
            console.awaitGone("#reboot-state");
            console.see("#card-n2 .node-facts");
            console.pictures("reboot-after");

            assertNotEquals(before.get(0), lab.bootOf("n1"));
            assertNotEquals(before.get(1), lab.bootOf("n2"));
            assertEquals(before.get(2), lab.bootOf("n4"));
            assertNotEquals("", run("squeue -h -t PD"));
            queue.finishAndCheck(Set.of());
            console.press("#screen-events");
            console.pictures("reboot-events");
            assertContains("is off for maintenance", run("fulcrum events"));
        }
    }

    /**
     * The console may still show the job as moving, and then ignores the key. It may also still count the job in
     * Slurm's queue, and then asks before it hibernates the job.
     */
    private static void typeUntil(String state, BatchJob job, ConsoleAtDesk console, String chip, String key) {
        Waits.until("the key " + key + " makes the job " + state, BatchJob.TIMEOUT, () -> {
            console.typeIfShown(chip, key);
            console.typeIfShown("#question-confirm", "SPACE");
            return job.field("State").equals(state);
        });
    }

    @Test
    void recommendedRoomIsMadeWithTheKeyboard() throws IOException {
        try (Closeable _ = configureNodes("slurm.defragment=recommend", "slurm.defragment.wait=10");
                BatchJob first = fragment();
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String wide = first.submit("--exclusive -J filler -t 60 -o /dev/null --wrap 'touch wide'");
            awaitText("recommended", "fulcrum decisions");
            console.press("#screen-decisions");
            console.read(".room-promise", "Moving 1 job lets job " + wide + " start now");
            console.pictures("room-recommended");
            console.type("#apply-room", "SPACE");
            first.await("wide");
            console.read(".room-detail", "result: job " + wide + " started");
            console.pictures("room-made");
            assertEquals(1, finish(first));
        }
    }

    @Test
    void jobGoesToTheShelfAndBack() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String id = idOf(job);
            console.read("#job-" + id, "job " + job.name() + " trial of nobody");
            console.drag("#job-" + id, "#shelf");
            console.see(".verdict-effect");
            console.picture(ConsoleAtDesk.PICTURES.resolve("real-shelf-drag.png"));
            console.drop();
            job.awaitFields("PENDING", "State");
            console.press("#screen-overview"); // the panel keeps its width while the pointer is on the map
            console.read("#stored-" + id, "stored");
            console.pictures("shelf");

            console.drag("#stored-" + id, "#card-n2");
            console.read(".verdict-headline", "where Slurm starts it");
            console.drop();
            console.awaitGone("#stored-" + id);
            console.see("#job-" + id);
            job.awaitSettled();

            typeUntil("PENDING", job, console, "#job-" + id, "S");
            console.press("#screen-overview");
            console.see("#stored-" + id);
            typeUntil("RUNNING", job, console, "#stored-" + id, "ENTER");
            console.awaitGone("#stored-" + id);
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    /** Without a usable checkpoint directory, the job waits frozen. */
    @Test
    void handoverThatWaitsNeedsAttentionAndIsCancelled() throws IOException {
        String checkpoints = lab.stateDirectory() + "/checkpoints/*";
        try (BatchJob job = new BatchJob(lab, "", SCRIPT);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            String id = idOf(job);
            console.see("#job-" + id);
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            run("scontrol update PartitionName=all State=DOWN; chmod 755 " + checkpoints);
            release();
            console.read("#job-" + id, "PartitionDown");
            console.press("#screen-overview");
            console.see("#attention-handover-" + id + " .attention-text:has-details");
            console.type("#attention-handover-" + id + " .attention-text", "SPACE");
            console.read("#attention-handover-" + id + " .attention-details", "PartitionDown");
            console.pictures("handover");

            console.press("#attention-handover-" + id + " .button");
            console.see(".toast");
            run("sleep 3; scontrol update PartitionName=all State=UP");
            assertContains("cancelled by root", move.join().errors());
            console.press("#screen-overview");
            console.awaitGone("#attention-handover-" + id);
            assertEndsOn("n1", job);
        } finally {
            run("chmod 1777 " + checkpoints + "; scontrol update PartitionName=all State=UP");
        }
    }

    @Test
    void nodeThatIsOffOnPurposeStandsBesideOneThatHasLostAJob() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--no-requeue", SCRIPT);
                ConsoleAtDesk console = new ConsoleAtDesk(lab, LOG)) {
            console.see("#job-" + idOf(job));
            console.press("#card-n2 .card-maintain");
            console.write("#maintenance-reason", "new memory");
            console.press("#maintenance-confirm");
            console.read("#maintenance-verdict", "n2 can be switched off");
            console.type("#maintenance-close", "ESCAPE");
            console.awaitGone("#maintenance-verdict");
            lab.off("n2");
            lab.off("n1");

            console.read("#card-n2 .absence", "new memory");
            console.read("#card-n2 .dead-badge", "off");
            console.see("#card-n1:dead");
            console.press("#screen-overview"); // the panel keeps its width while the pointer is on the map
            console.read("#attention-silent-n1 .attention-text", "1 job is unreachable");
            console.pictures("off-beside-dead");
            assertEquals(
                    List.of("n2"),
                    lab.json("n3", "top").getAsJsonObject().getAsJsonArray("off").asList().stream()
                            .map(node -> node.getAsJsonObject().get("node").getAsString())
                            .toList());

            lab.on("n1");
            lab.on("n2");
            console.press("#attention-lost-n1 .attention-text");
            console.read("#attention-lost-n1 .attention-details", job.name() + " trial");
            console.pictures("lost-job");
            assertEquals("n1", run("fulcrum events --csv | awk -F, '$2 == \"death\" { print $3 }'"));
            assertContains(job.name() + " trial", run("fulcrum events --csv | grep ,loss,"));
            console.press("#attention-drained-n2 .button");
            console.awaitGone("#card-n2 .standing-badge");
            run("scontrol update NodeName=n1 State=RESUME || true");
        }
    }

    @Test
    void threeConsolesSeeAJobWithoutTheProxyAndShareTheAnswersOfTheController() {
        try (ConsoleAtDesk first = new ConsoleAtDesk(lab, LOG);
                ConsoleAtDesk second = new ConsoleAtDesk(lab, LOG);
                ConsoleAtDesk third = new ConsoleAtDesk(lab, LOG)) {
            String id = run(
                    "FULCRUM_PROXY=off sbatch --parsable -w n4 -J filler -t 10 -o /dev/null --wrap 'exec sleep 600'");
            List.of(first, second, third)
                    .forEach(console -> console.read("#card-n4 #slurm-job-" + id, "min left, not managed"));
            first.type("#card-n4", "I");
            first.see("#node-slurm-jobs");
            first.pictures("slurm-node");

            String counts = run("sdiag --reset; sleep " + COUNTING_TIME.toSeconds() + "; sdiag");
            Matcher questions =
                    Pattern.compile("REQUEST_JOB_INFO +\\(.*?\\) count:(\\d+)").matcher(counts);
            assertTrue(questions.find() && Integer.parseInt(questions.group(1)) <= MAX_QUESTIONS, counts);
        }
    }
}
