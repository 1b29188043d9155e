package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.StartsSlurm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that guests and the processes of jobs stay within what a real Slurm allows. */
@SecondTier
@EnabledIf(
        value = "org.fulcrum.lab.slurm.BatchJob#machineHasCgroupV1",
        disabledReason = "these tests read the files of cgroup v1")
@Tag("lab")
@Tag("runtime.slurm")
@Tag("native-btl.slurm")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsSlurm
class SlurmLimitsTest {
    private static final String SPIN = "sh -c 'while :; do :; done'";

    /** Computes, and grows by the number of megabytes in the file {@code grow}. */
    private static final String WORKER = """
            /usr/bin/python3 -c '
            import os
            print(os.getpid(), file=open("pid", "a"), flush=True); open("ready", "w")
            while not os.path.exists("grow"): sum(range(100000))
            held = b"x" * (int(open("grow").read()) << 20)
            while True: sum(range(100000))'""";

    private final Lab lab = Lab.upWithArguments("t-slurm-limits", "--slurm");

    @AfterAll
    void down() {
        lab.close();
    }

    @AfterEach
    void emptyAllNodes() {
        run("n1", "pkill -KILL -f '^sh -c while' ; scancel -u root; until [ -z \"$(squeue -h)\" ]; do sleep 0.2; done");
    }

    private String run(String node, String script) {
        return BatchJob.shell(lab, node, script);
    }

    private static void await(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition);
    }

    private Lab.CommandResult migrate(String process, String node) {
        return lab.exec("n1", TIMEOUT, "fulcrum", "migrate", process, node);
    }

    /** Retries, because a node learns of ended jobs within seconds. */
    private void move(String process, String node) {
        Waits.until(
                process + " moves",
                TIMEOUT,
                () -> migrate(process, node).status() == 0,
                () -> migrate(process, node).text());
    }

    private String startGuestOnN2() {
        String pid = run("n1", "fulcrum run -- " + SPIN + " >/dev/null 2>&1 </dev/null & echo $!");
        move(pid, "n2");
        assertNotEquals("", body("n2"));
        return pid;
    }

    /** Returns the pid of the only guest of a node; empty if there is none. */
    private String body(String node) {
        String files =
                "find /sys/fs/cgroup/memory -path \"*/fulcrum-guest-$(stat -Lc %i /proc/self/ns/pid)-*/cgroup.procs\"";
        return run(node, files + " -exec cat {} + | xargs -r ps --sort -pcpu -o pid= | head -n 1");
    }

    private String processorsOfGuest(String node) {
        return run(node, "taskset -cp " + body(node)).replaceFirst(".*: ", "");
    }

    private String startOnN2(String options) {
        return run(
                "n2",
                "rm -f /tmp/seen; sbatch --parsable -w n2 -o /dev/null " + options
                        + " --wrap 'pgrep -fc \"^sh -c while\" >/tmp/count;"
                        + " taskset -cp $$ >/tmp/next; mv /tmp/next /tmp/seen; exec sleep 600'; until [ -e /tmp/seen ]; do sleep 0.1; done");
    }

    private void assertRefused(String process, String cause) {
        Waits.until(
                "n2 refuses",
                TIMEOUT,
                () -> lab.exec("n1", "fulcrum", "explain", process, "n2").text().contains(cause),
                () -> lab.exec("n1", "fulcrum", "explain", process, "n2").text());
        assertEquals(1, migrate(process, "n2").status());
    }

    @Test
    void guestGetsOnlyUnallocatedProcessorsAndLeavesBeforeTheNextJob() {
        int processors = Runtime.getRuntime().availableProcessors();
        String pid = startGuestOnN2();
        startOnN2("-c 1");
        String allocated = run("n2", "cat /tmp/seen").replaceFirst(".*: ", "");

        assertEquals("1", run("n2", "cat /tmp/count"));
        assertFalse(List.of(processorsOfGuest("n2").split("[,-]")).contains(allocated));

        startOnN2("-c " + (processors - 1));

        assertEquals("0", run("n2", "cat /tmp/count"));
        assertRefused(pid, "Slurm has allocated the whole node");
    }

    @ParameterizedTest
    @CsvSource({"--exclusive, Slurm has allocated the whole node", "--mem 4000, Slurm leaves 0 B"})
    void guestLeavesForAJobThatTakesAll(String options, String cause) {
        String pid = startGuestOnN2();

        startOnN2(options);

        assertEquals("0", run("n2", "cat /tmp/count"));
        assertRefused(pid, cause);
    }

    @Test
    void guestLeavesANodeThatSlurmHasDrained() {
        String pid = startGuestOnN2();
        run("n1", "scontrol update NodeName=n2 State=DRAIN Reason='new fans'");
        try {
            await("the guest leaves", () -> body("n2").isEmpty());
            assertRefused(pid, "new fans");
            await("n2 is cordoned", () -> run("n1", "fulcrum nodes").contains("cordoned"));
        } finally {
            run("n1", "scontrol update NodeName=n2 State=RESUME");
        }
    }

    @Test
    void jobStartsOnANodeWhoseRuntimeHangs() {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        runtime.pause();
        try {
            assertEquals("runs", run("n2", "cd /tmp; sbatch -Q --wait -w n2 -o hung --wrap 'echo runs'; cat hung"));
            assertEquals("none", run("n1", "sinfo -h -n n2 -o %E"));
        } finally {
            runtime.resume();
            runtime.awaitConnected("n1", "n3");
        }
    }

    @Test
    void processesLeaveTheirAllocationOnlyIfTheAdministratorAllowsIt() throws IOException {
        Path config = new NodeRuntime(lab, "n1").configFile();
        String settings = Files.readString(config);
        String script =
                "fulcrum run --home best -- hostname; fulcrum mpirun --spread -n 1 hostname; for i in 1 2 3 4 5 6; do fulcrum run --best -- "
                        + SPIN + " & done; touch ready; trap 'kill $(jobs -p)' TERM; wait";
        run("n1", "fulcrum policy automation=full");
        try (BatchJob job = new BatchJob(lab, "", script)) {
            run("n1", "sleep 15");
            assertEquals(List.of("n1\nn1", "", ""), List.of(job.text("out"), body("n2"), body("n3")));

            Files.writeString(config, settings + "slurm.moves=site\n");
            run("n1", "fulcrum reload");
            await("a process leaves", () -> !(body("n2") + body("n3")).isEmpty());
        } finally {
            Files.writeString(config, settings);
            run("n1", "fulcrum reload; fulcrum policy automation=manual");
        }
    }

    private long ticksInOneSecond(String node) {
        String ticks = "awk '{ print $14 + $15 }' /proc/" + body(node) + "/stat";
        return Long.parseLong(run(node, "a=$(" + ticks + "); sleep 1; echo $(($(" + ticks + ") - a))"));
    }

    @Test
    void processThatIsAwayFollowsItsJob() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-c 1", WORKER + "; exit")) {
            move(job.text("pid"), "n2");
            await("the guest has one processor", () -> processorsOfGuest("n2").matches("\\d+"));

            run("n1", "scontrol suspend " + job.id());
            await("the guest stops", () -> ticksInOneSecond("n2") == 0);
            run("n1", "scontrol resume " + job.id());
            await("the guest continues", () -> ticksInOneSecond("n2") > 0);

            await(
                    "Slurm has the usage",
                    () -> job.field("admin_comment").matches("fulcrum:away-cpu=[1-9]\\d*s,away-mem=[1-9]\\d*M"));
            String listing = run("n3", "fulcrum jobs");
            assertTrue(listing.contains(job.name() + " trial") && listing.contains("on hosts, it has used"), listing);

            run("n1", "scancel " + job.id());
            await("the guest ends", () -> body("n2").isEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 400", "2, 130"})
    void jobKeepsItsMemoryLimitOnOtherNodes(int workers, String megabytes) throws IOException {
        String script = ("(" + WORKER + "; echo $? >>status) &\n").repeat(workers) + "wait";
        try (BatchJob job = new BatchJob(lab, "--mem 200", script)) {
            await("all workers run", () -> job.text("pid").lines().count() == workers);
            List<String> pids = job.text("pid").lines().toList();
            IntStream.range(0, workers).forEach(i -> move(pids.get(i), "n" + (i + 2)));
            Files.writeString(job.file("next"), megabytes);
            Files.move(job.file("next"), job.file("grow"));

            await("a worker is killed", () -> job.text("status").equals("137"));
        }
    }

    @Test
    void processMovesToAFullNodeOfItsOwnAllocation() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-N 2 -w n1,n2 --exclusive", "exec " + WORKER)) {
            move(job.text("pid"), "n2");

            run("n2", "sleep 7");
            assertTrue(ticksInOneSecond("n2") > 0);
        }
    }
}
