package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives jobs new homes while their first home stays on. */
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("native-btl.keeper")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobMoveTest {
    private final Lab lab;

    JobMoveTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void jobKeepsEverythingThatItHoldsThroughTwoMoves() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "$JOB 2>&1 | cat >out; echo $PIPESTATUS; cat /tmp/result",
                "/usr/bin/python3 holdings.py; s=$?; hostname >/tmp/result; exit $s")) {
            job.moveTo("n2");
            job.moveTo("n3");
            assertEquals("3\nn3\n", job.finish().text(), () -> job.text("out"));
            assertEquals("27 checks on n3", job.text("out"));
        }
    }

    @Test
    void jobKeepsEverythingThatItHoldsWhileItIsStored() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "$JOB >out 2>&1; echo $?; cat /tmp/result",
                "/usr/bin/python3 holdings.py; s=$?; hostname >/tmp/result; exit $s")) {
            job.order("hibernate").requireSuccess();
            job.awaitState("stored");
            job.order("resume", "n2").requireSuccess();

            assertEquals("3\nn2\n", job.finish().text(), () -> job.text("out"));
            assertEquals("27 checks on n2", job.text("out"));
        }
    }

    static void assumeRings(Lab lab) {
        String setup = "import ctypes; exit(ctypes.CDLL(None).syscall(425, 1, bytes(120)) < 0)";
        assumeTrue(
                lab.exec("n1", "setpriv", "--reuid=nobody", "/usr/bin/python3", "-c", setup)
                                .status()
                        == 0,
                "this machine forbids io_uring");
    }

    @Test
    void ringOfLibuvWorksAfterTwoMoves() throws IOException {
        assumeRings(lab);
        try (ScriptJob job = new ScriptJob(lab, "/usr/bin/python3 ring.py 256")) {
            job.moveTo("n2");
            job.moveTo("n3");
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("True", job.text("out"));
        }
    }

    @Test
    void jobResumesWithItsProgramAndItsDirectoryAmongItsScratchFiles() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, """
                export shared=$PWD; bin=$(mktemp -d); cp /usr/bin/bash $bin; cd $(mktemp -dp /dev/shm); echo kept >data
                $bin/bash -c 'touch $shared/ready; until [ -e $shared/go ]; do sleep 0.05; done; $BASH -c "cat data; hostname"'
                rm -r $bin $PWD
                """)) {
            job.order("hibernate").requireSuccess();
            job.order("resume", "n2").requireSuccess();

            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("kept\nn2", job.text("out"));
        }
    }

    @SecondTier
    @Test
    void jobReturnsToItsFirstHomeAndLeavesNothingBehind() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "/usr/bin/python3 holdings.py")) {
            List.of("n2", "n1", "n2", "n1").forEach(job::moveTo);
            assertEquals(3, job.finish().status(), () -> job.text("out"));
            assertEquals("27 checks on n1", job.text("out"));
            for (String node : List.of("n1", "n2")) {
                Supplier<String> rest = () -> lab.exec(
                                node,
                                "sh",
                                "-c",
                                "pgrep -l 'fulcrum-(keeper|stub)'; ipcs -m | grep nobody; ls /tmp /dev/shm | grep "
                                        + job.id())
                        .text();
                Waits.until(
                        node + " has nothing of the job",
                        ScriptJob.TIMEOUT,
                        () -> rest.get().isEmpty(),
                        rest::get);
            }
        }
    }

    @SecondTier
    @Test
    void jobThatForksAllTheTimeLosesNoOutput() throws IOException {
        String script =
                "touch ready; count() { i=0; until [ -e go ]; do i=$(expr $i + 1); echo $i | cat; done; }; count >a & count | cat >b; wait";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            IntStream.range(0, 12).forEach(i -> job.moveTo(SharedLab.NODES.get((i + 1) % 3)));
            assertEquals(0, job.finish().status());
            assertEquals("", job.text("out"));
            for (String name : List.of("a", "b")) {
                List<Integer> numbers =
                        job.text(name).lines().map(Integer::valueOf).toList();
                assertEquals(IntStream.rangeClosed(1, numbers.getLast()).boxed().toList(), numbers);
            }
        }
    }

    @SecondTier
    @Test
    void signalsOfTheCallerReachTheFirstProcessOrItsGroup() throws IOException {
        String script =
                "trap 'touch first' USR1; (trap 'touch wrong' USR1; trap 'touch child; exit' TERM; echo $$ >pid; "
                        + ScriptJob.PAUSE + ") & wait; wait";
        try (ScriptJob job = new ScriptJob(lab, "set -m; $JOB >out 2>&1; echo $?", script)) {
            job.moveTo("n2");
            lab.exec("n1", "kill", "-USR1", job.text("pid")).requireSuccess();
            job.await("first");
            job.moveTo("n3");
            lab.exec("n1", "kill", "-TERM", "--", "-" + job.text("pid")).requireSuccess();
            job.await("child");
            assertEquals("143\n", job.callerResult().text());
            assertFalse(Files.exists(job.file("wrong")));
        }
    }

    @SecondTier
    @Test
    void processesMoveOneByOneBeforeAndAfterTheirJob() throws IOException {
        String script = "/usr/bin/python3 -c \"import os, time\nopen('ready', 'w').close(); last = time.monotonic()\n"
                + "while not os.path.exists('go'): time.sleep(0.02); now = time.monotonic(); assert 0 < now - last < 60; last = now\"; hostname";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            sendPythonAway("n1");
            job.moveTo("n2");
            sendPythonAway("n2");
            assertEquals(0, job.finish().status());
            assertEquals("n2", job.text("out"));
        }
    }

    private void sendPythonAway(String home) {
        int pid = Integer.parseInt(lab.exec(home, "pgrep", "-nu", "nobody", "python3")
                .requireSuccess()
                .strip());
        LabNode node = LabNode.of(lab, home);
        Waits.until(
                "python3 is managed",
                ScriptJob.TIMEOUT,
                () -> node.process(home, pid).isPresent());
        JsonObject result = node.migrateWhenReady(pid, "n3");
        assertEquals("moved", result.get("outcome").getAsString(), result::toString);
    }

    @SecondTier
    @Test
    void explainNamesAShortLivedStateThatLasts() throws IOException {
        String script = "/usr/bin/python3 -c \"import os, socket;"
                + " a = socket.socket(type=socket.SOCK_DGRAM); a.bind(('127.0.0.1', 0)); a.sendto(b'x', a.getsockname()); os.system('"
                + ScriptJob.PAUSE
                + "')\"";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            String verdict = job.explain("n2").text();

            assertTrue(verdict.contains("job-busy") && verdict.contains("unread datagrams"), verdict);
            assertEquals(1, job.migrate("n2").status());
            job.finish().requireSuccess();
        }
    }

    @SecondTier
    @Test
    void nohupSendsLaterOutputToAFile() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "$JOB 2>&1 | cat", "hostname; " + ScriptJob.PAUSE + "hostname")) {
            job.migrate("n2", "--nohup").requireSuccess();
            assertEquals("n1\n", job.finish().text());
            assertEquals("n2", job.text("fulcrum-" + job.id() + ".out"));
        }
    }

    @SecondTier
    @Test
    void fileThatChangesOnBothNodesKeepsBothVersions() throws IOException {
        String script = "mkdir /tmp/both; echo old | tee /tmp/both/a >/tmp/both/removed; " + ScriptJob.PAUSE
                + "echo job >/tmp/both/a; rm /tmp/both/removed";
        try (ScriptJob job = new ScriptJob(lab, "$JOB >out 2>&1; cd /tmp/both; grep . *", script)) {
            job.moveTo("n2");
            Files.writeString(LabNode.of(lab, "n1").file("/tmp/both/a"), "caller");
            assertEquals("a:caller\na." + job.id() + ":job\n", job.finish().text());
        }
    }

    @SecondTier
    @Test
    void systemVObjectsOfAnotherJobStopOnlyThatJob() throws IOException {
        String owner = "perl -e '$m = shmget(0, 9, 0600); $s = semget(0, 1, 0600); semop($s, pack(q(s3), 0, 1, 0));"
                + " open F, q(>id); print F $m; close F; system(q(" + ScriptJob.PAUSE
                + ")); shmctl($m, 0, 0); semctl($s, 0, 0, 0)'";
        try (ScriptJob unrelated = new ScriptJob(lab, ScriptJob.PAUSE + "hostname");
                ScriptJob first = new ScriptJob(lab, owner);
                ScriptJob reader = new ScriptJob(
                        lab,
                        "perl -e 'shmread(" + first.text("id") + ", $_, 0, 1); system(q(" + ScriptJob.PAUSE + "))'")) {
            String ofReader = reader.migrate("n2").errors();
            assertTrue(ofReader.contains("outside the job owns or uses System V segment"), ofReader);
            unrelated.moveTo("n2");

            for (ScriptJob job : List.of(unrelated, reader, first)) {
                job.finish().requireSuccess();
            }
            assertEquals("n2", unrelated.text("out"));
        }
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            unshare --user --map-current-user $JOB     # true                          # namespaces
            flock lock $JOB                            # true                          # has a lock that a process outside
            exec 7>shared; $JOB                        # true                          # descriptor 7
            $JOB                                       # d=$(mktemp -d); touch $d/f; chmod 0 $d; trap "chmod 700 $d" EXIT # may not search
            """)
    void jobThatCannotMoveContinuesAtHome(String call, String preparation, String cause) throws IOException {
        try (ScriptJob job =
                new ScriptJob(lab, call + " >>out 2>&1; true", preparation + "; " + ScriptJob.PAUSE + "hostname")) {
            Lab.CommandResult result = job.migrate("n2");
            assertTrue(
                    result.status() != 0 && (result.text() + result.errors()).contains(cause),
                    result.text() + result.errors());
            assertEquals(0, job.finish().status());
            assertEquals("n1", job.text("out"));
        }
    }
}
