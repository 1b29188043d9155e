package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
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
import org.junit.jupiter.params.provider.ValueSource;

/** A moved job and its caller find the scratch files of an unmoved run, or they are informed. */
@SecondTier
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ScratchFilesTest {
    private static final String PAUSE = ScriptJob.PAUSE;

    private final Lab lab;

    ScratchFilesTest(Lab lab) {
        this.lab = lab;
    }

    @ParameterizedTest
    @ValueSource(strings = {"rights", "socket_files", "connections", "open_line", "names", "short_listing"})
    void copyKeepsTheStateThroughTwoMoves(String state) throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "/usr/bin/python3 copies.py " + state)) {
            job.moveTo("n2");
            job.moveTo("n3");

            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("same", job.text("out"));
        }
    }

    /** The job changes its files all through both moves, and compares them with a model in its memory. */
    @ParameterizedTest
    @ValueSource(strings = {"/tmp", "/dev/shm"})
    void largeFilesChangeWhileTheyAreCopied(String directory) throws IOException {
        String files = directory + "/large";
        try (ScriptJob job = new ScriptJob(
                lab,
                "$JOB >out 2>&1; cd " + files + "; sha256sum *; rm -r " + files,
                "/usr/bin/python3 large_files.py " + files)) {
            job.moveTo("n2");
            job.moveTo("n3");

            assertEquals(job.finish().text().strip(), job.text("out"));
            assertEquals(6, job.text("out").lines().count(), () -> job.text("out"));
        }
    }

    @Test
    void olderFileMovesIfTheJobNamesIt() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "seq 3 >/tmp/older; sleep 2.5; $JOB >out 2>&1; cat /tmp/older*; rm /tmp/older*",
                PAUSE + "echo 4 >>/tmp/older")) {
            job.moveTo("n2");

            assertEquals("1\n2\n3\n4\n", job.finish().text());
        }
    }

    @Test
    void olderFileThatStaysBehindIsNeverReplaced() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "seq 3 >/tmp/0-unnamed; sleep 2.5; $JOB >out 2>&1; cat /tmp/0-unnamed*; rm /tmp/0-unnamed*",
                PAUSE + "cd /tmp; echo 4 >>0-unnamed")) {
            assertTrue(job.explain("n2").text().contains("/tmp/0-unnamed"));
            job.moveTo("n2");

            assertEquals("1\n2\n3\n4\n", job.finish().text());
            assertTrue(job.text("out").contains("/tmp/0-unnamed." + job.id()), job.text("out"));
        }
    }

    @Test
    void fileThatAnotherProcessKeepsWritingDoesNotReturn() throws IOException {
        String writer =
                "mkdir /tmp/busy; perl -e 'until (-e q(go)) { open F, q(>>/tmp/busy/log); print F 1; close F; select undef, undef, undef, 0.001 }' & ";
        try (ScriptJob job =
                new ScriptJob(lab, writer + "$JOB >out 2>&1; wait; ls /tmp/busy; rm -r /tmp/busy", PAUSE)) {
            job.moveTo("n2");

            assertEquals("log\n", job.finish().text());
            assertEquals("", job.text("out"));
        }
    }

    @Test
    void inputsOfAnotherOwnerMove() throws IOException {
        lab.exec("n1", "sh", "-c", "mkdir -p /tmp/staged/in; seq 2 >/tmp/staged/in/a; ln -s a /tmp/staged/in/b")
                .requireSuccess();
        try (ScriptJob job = new ScriptJob(lab, PAUSE + "cat /tmp/staged/in/*")) {
            job.moveTo("n2");

            job.finish().requireSuccess();
            assertEquals("1\n2\n1\n2", job.text("out"));
        } finally {
            lab.exec("n1", "rm", "-r", "/tmp/staged").requireSuccess();
        }
    }

    @Test
    void socketOfTheNodeIsNamedBeforeTheMove() throws IOException {
        lab.exec(
                        "n1",
                        "sh",
                        "-ec",
                        "cd /tmp; for s in open.sock closed.sock; do perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(Local => shift, Listen => 1)' $s; done; chmod 777 open.sock")
                .requireSuccess();
        try (ScriptJob job = new ScriptJob(lab, PAUSE)) {
            String answer = job.explain("n2").text();

            assertTrue(answer.contains("cannot connect to sockets in scratch directories: /tmp/open.sock;"), answer);
            job.finish().requireSuccess();
        } finally {
            lab.exec("n1", "rm", "/tmp/open.sock", "/tmp/closed.sock").requireSuccess();
        }
    }

    @Test
    void removalThatTheFirstHomeForbidsIsReported() throws IOException {
        lab.exec("n1", "sh", "-c", "seq 2 >/tmp/of-root").requireSuccess();
        try (ScriptJob job = new ScriptJob(lab, PAUSE + "rm -f /tmp/of-root")) {
            job.moveTo("n2");

            job.finish().requireSuccess();
            assertTrue(job.text("out").endsWith("cannot remove on n1: /tmp/of-root"), job.text("out"));
        } finally {
            lab.exec("n1", "rm", "/tmp/of-root").requireSuccess();
        }
    }

    @Test
    void permissionsThatBothHomesHaveChangedStayAtTheFirstHome() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "$JOB >out 2>&1; stat -c %a /tmp/modes/*; rm -r /tmp/modes",
                "mkdir /tmp/modes; touch /tmp/modes/{both,job}; " + PAUSE + "chmod 666 /tmp/modes/*")) {
            job.moveTo("n2");
            lab.exec("n1", "chmod", "600", "/tmp/modes/both").requireSuccess();

            assertEquals("600\n666\n", job.finish().text());
        }
    }

    @Test
    void jobsOfAnArrayTakeOnlyTheirOwnFiles() throws IOException {
        String script = "mkdir -p /tmp/array; d=$(mktemp -d -p /tmp/array); echo $FULCRUM_JOB >$d/id; " + PAUSE
                + "find /tmp/array -type f | xargs cat; rm -r $d";
        try (ScriptJob first = new ScriptJob(lab, script);
                ScriptJob second = new ScriptJob(lab, script);
                ScriptJob third = new ScriptJob(lab, script)) {
            List<ScriptJob> jobs = List.of(first, second, third);
            jobs.forEach(job -> job.moveTo("n2"));

            for (ScriptJob job : jobs) {
                job.finish().requireSuccess();
                assertEquals(job.id(), job.text("out"));
            }
            lab.exec("n1", "rmdir", "/tmp/array").requireSuccess();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mkdir /tmp/lock", "ln -s owner /tmp/lock", "(set -C; echo $$ >/tmp/lock)"})
    void jobsThatShareALockStay(String take) throws IOException {
        String taking = "until " + take + " 2>/dev/null; do touch ready; sleep 0.05; done; ";
        try (ScriptJob owner = new ScriptJob(lab, taking + PAUSE + "rm -r /tmp/lock");
                ScriptJob waiter = new ScriptJob(lab, taking + "rm -r /tmp/lock")) {
            String refusal = waiter.migrate("n2").errors();

            assertTrue(refusal.contains("job " + owner.id() + " uses /tmp/lock too"), refusal);
            owner.finish().requireSuccess();
            waiter.finish().requireSuccess();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            seq 5000 | (cd $d; xargs touch); perl -e 'opendir D, shift; readdir D; system shift' $d "$w" # middle of a listing
            find $d -exec sh -c "$w" ';'                                                                 # walks through
            seq 300000 >$d/f; tar -C $d -cf - f | { sleep 0.3; sh -c "$w"; cat >/dev/null; }             # walks through
            """)
    void jobThatWalksThroughScratchFilesStays(String walk, String cause) throws IOException {
        try (ScriptJob job =
                new ScriptJob(lab, "set -eo pipefail; d=$(mktemp -d); w='" + PAUSE + "'; " + walk + "; rm -r $d")) {
            Lab.CommandResult verdict = job.explain("n2");

            assertTrue(verdict.status() == 1 && verdict.text().contains(cause), verdict.text());
            assertEquals(1, job.migrate("n2").status());
            job.finish().requireSuccess();
        }
    }

    @Test
    void repositoryInAScratchDirectoryGetsAWarning() throws IOException {
        try (ScriptJob job = new ScriptJob(
                lab,
                "d=$(mktemp -d); (cd $d; export HOME=$d; git init -q; touch f; git add f); " + PAUSE + "rm -rf $d")) {
            Lab.CommandResult verdict = job.explain("n2");

            assertTrue(verdict.status() == 0 && verdict.text().contains("new inode numbers"), verdict.text());
            job.finish().requireSuccess();
        }
    }

    @Test
    void filesReturnAgainAfterTheLastProcess() throws IOException {
        String script =
                "d=$(mktemp -d); echo $d >place; echo early >$d/log; (until [ -e later ]; do sleep 0.05; done; echo late >>$d/log) & "
                        + PAUSE;
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.moveTo("n2");
            job.finish().requireSuccess();
            Supplier<String> log = () -> lab.exec("n1", "sh", "-c", "cat " + job.text("place") + "/*")
                    .text();
            assertEquals("early\n", log.get());

            Files.writeString(job.file("later"), "");

            Waits.until(
                    "the last line returns", ScriptJob.TIMEOUT, () -> log.get().equals("early\nlate\n"), log::get);
            lab.exec("n1", "rm", "-r", job.text("place")).requireSuccess();
        }
    }

    @Test
    void waitEndsOnlyWhenTheFilesHaveReturned() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, PAUSE + "head -c 400M /dev/zero >/tmp/large")) {
            job.moveTo("n2");
            Process reader = lab.startCommand(
                    "n1", "sh", "-c", "fulcrum wait " + job.id() + " && stat -c %s /tmp/large && rm /tmp/large");

            job.finish().requireSuccess();

            assertEquals(
                    (400 << 20) + "\n",
                    Lab.awaitResult(reader, ScriptJob.TIMEOUT).text());
        }
    }

    @Test
    void fullTargetIsRefusedBeforeTheFreeze() throws IOException {
        try (ScriptJob job =
                new ScriptJob(lab, "f=$(mktemp -p /dev/shm); head -c 9M /dev/urandom >$f; " + PAUSE + "rm $f")) {
            resizeSharedMemory("n2", "8m");
            Lab.CommandResult verdict = job.explain("n2");

            assertTrue(verdict.status() == 1 && verdict.text().contains("do not fit into /dev/shm"), verdict.text());
            job.moveTo("n3");
            job.finish().requireSuccess();
        } finally {
            resizeSharedMemory("n2", "50%");
        }
    }

    @Test
    void failedReturnKeepsAllBytesAndInformsTheOwner() throws IOException {
        String script = "cd /dev/shm; mkdir full; echo old >full/a; cd -; " + PAUSE
                + "cd /dev/shm/full; mv a b; head -c 9M /dev/urandom >>b; echo small >c";
        try (ScriptJob job =
                new ScriptJob(lab, "$JOB >out 2>&1; echo $?; cat /dev/shm/full/*; rm -r /dev/shm/full", script)) {
            job.moveTo("n2");
            resizeSharedMemory("n1", "8m");

            assertEquals("74\nold\nsmall\n", job.finish().text());
            assertTrue(job.text("out").contains("/dev/shm/full/b"), job.text("out"));
            assertEquals(74, lab.exec("n3", "fulcrum", "wait", job.id()).status());
            String kept = "/fulcrum-job-" + job.id() + "*";
            lab.exec(
                            "n2",
                            "sh",
                            "-c",
                            "test -s /dev/shm" + kept + "/files/full/b && rm -r /dev/shm" + kept + " /tmp" + kept)
                    .requireSuccess();
        } finally {
            resizeSharedMemory("n1", "50%");
        }
    }

    private void resizeSharedMemory(String node, String size) {
        lab.exec(node, "mount", "-o", "remount,size=" + size, "/dev/shm").requireSuccess();
    }
}
