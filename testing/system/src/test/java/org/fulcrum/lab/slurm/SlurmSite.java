package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.StartsSlurm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * A lab with Slurm for all tests of a class. The controller is on n3. Each test must leave the lab as it has found it.
 */
@Tag("lab")
@Tag("runtime.slurm")
@Tag("native-btl.slurm")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsSlurm
abstract class SlurmSite {
    /** Writes to its output and to a scratch file, waits, and ends with status 5. */
    static final String SCRIPT =
            "echo kept >/tmp/note$$; echo before; " + PAUSE + "echo after $(hostname) $(cat /tmp/note$$); exit 5";

    /** Runs the rest of a command as the user of the jobs. */
    static final String AS_USER = "setpriv --reuid=nobody --regid=nogroup --clear-groups ";

    /** Time in which a rolling reboot empties, reboots and opens one node of a full cluster. */
    static final Duration NODE_REBOOT_TIMEOUT = Duration.ofMinutes(2);

    final Lab lab;

    SlurmSite(String name, String... options) {
        lab = Lab.upWithArguments(
                name, Stream.concat(Stream.of("--slurm"), Stream.of(options)).toArray(String[]::new));
    }

    @AfterAll
    final void down() {
        lab.close();
    }

    final String run(String script) {
        return BatchJob.shell(lab, "n3", script);
    }

    /** Returns both outputs of a command that may fail. */
    final String attempt(String script) {
        Lab.CommandResult result = lab.exec("n3", TIMEOUT, "sh", "-c", script);
        return result.text() + result.errors();
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    final void awaitOutput(String expected, String node, String script) {
        Supplier<String> output =
                () -> lab.exec(node, "sh", "-c", script).text().strip();
        Waits.until(script + " prints " + expected, TIMEOUT, () -> output.get().equals(expected), output::get);
    }

    final void awaitText(String part, String script) {
        Waits.until(script + " prints " + part, TIMEOUT, () -> attempt(script).contains(part), () -> attempt(script));
    }

    @AfterEach
    final void nothingIsLeftBehind() throws IOException {
        run("scancel -Q --name filler");
        awaitOutput("No reservations in the system", "n3", "scontrol show reservation");
        for (String node : List.of("n1", "n2")) {
            awaitOutput("", node, "pgrep -lu nobody; pgrep -l fulcrum-keeper");
        }
        for (String node : Files.readAllLines(lab.stateDirectory().resolve("nodes"))) {
            awaitOutput("", node, "find /sys/fs/cgroup -maxdepth 2 -name 'fulcrum-slurm-*'");
        }
        run("fulcrum undrain n1");
        // The image of a cancelled job would stay for a day.
        awaitOutput(
                "idle",
                "n3",
                "sinfo -h -o %t; squeue -h; cd " + lab.stateDirectory()
                        + "/checkpoints/*; ls */cancelled 2>/dev/null | sed 's/-[^-]*$//' | xargs -rn 1 fulcrum kill >/dev/null 2>&1; ls");
    }

    /** Lets a job with {@link #SCRIPT} end, and checks that it has run once. */
    final void assertEndsOn(String node, BatchJob job) throws IOException {
        job.awaitFields("RUNNING " + node + " (null)", "State", "NodeList", "Reservation");
        job.awaitSettled();
        job.resume();
        job.awaitFields("FAILED 5:0", "State", "exit_code");
        assertEquals(
                List.of(job.id(), "before\nafter " + node + " kept"), List.of(job.text("starts"), job.text("out")));
    }

    final CompletableFuture<Lab.CommandResult> startMove(BatchJob job) {
        return CompletableFuture.supplyAsync(() -> job.migrate("n2"), Lab.OWN_THREAD);
    }

    final CompletableFuture<Lab.CommandResult> holdAt(String point, BatchJob job) {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        runtime.setFaultPoint(point, "hold");
        CompletableFuture<Lab.CommandResult> move = startMove(job);
        Waits.until(
                "the move reaches " + point, TIMEOUT, () -> Files.exists(runtime.heldFile()), () -> move.getNow(null));
        return move;
    }

    final void release() throws IOException {
        Files.delete(new NodeRuntime(lab, "n1").heldFile());
    }

    /** Adds lines to slurm.conf until the result is closed. */
    final Closeable configure(String... lines) throws IOException {
        return append(lab.stateDirectory().resolve("slurm/slurm.conf"), () -> run("scontrol reconfigure"), lines);
    }

    /** Lets the partition {@code high} preempt {@code low} on n1, until the result is closed. */
    final Closeable allowPreemption(int graceSeconds) throws IOException {
        return configure(
                "PreemptType=preempt/partition_prio",
                "PreemptMode=REQUEUE",
                "PartitionName=low Nodes=n1 PriorityTier=0 GraceTime=" + graceSeconds,
                "PartitionName=high Nodes=n1 PriorityTier=9");
    }

    /** Adds lines to the configuration of a node until the result is closed. */
    final Closeable configureNode(String node, String... lines) throws IOException {
        return append(
                lab.stateDirectory().resolve(node + "/node.properties"),
                () -> BatchJob.shell(lab, node, "fulcrum reload"),
                lines);
    }

    private static Closeable append(Path file, Runnable reload, String... lines) throws IOException {
        String before = Files.readString(file);
        Files.writeString(file, before + String.join("\n", lines) + "\n");
        reload.run();
        return () -> {
            Files.writeString(file, before);
            reload.run();
        };
    }

    /** Gives all idle processors to jobs that sleep, and lets more of them wait. */
    final void fillCluster(int seconds) {
        run("sbatch --array 1-200 -J filler -t 10 -o /dev/null --mem 10 --wrap 'exec sleep " + seconds + "'");
        awaitOutput("0", "n3", "sinfo -h -o %C | cut -d/ -f2");
    }
}
