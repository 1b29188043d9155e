package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts jobs from checkpoints that consist of increments. The program {@code pages} verifies each of its pages. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.precopy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CheckpointMemoryTest {
    private static final String UNTIL_GO = "until [ -e go ]; do sleep 0.05; done";

    /** Changes another tenth of 100 MiB at each step. Prints whether its memory has all steps. */
    private static final String TENTHS = """
            /usr/bin/python3 -c '
            import mmap, os, time
            pages, step = 25600, 0
            memory = mmap.mmap(-1, pages * 4096, mmap.MAP_PRIVATE); memory.write(b"\\1" * pages * 4096)
            open("ready", "w")
            while not os.path.exists("go"):
                if os.path.exists(f"go{step + 1}"):
                    step += 1
                    for page in range(step % 10, pages, 10): memory[page * 4096] += 1
                    open(f"done{step}", "w")
                time.sleep(0.01)
            wanted = lambda page: 1 + sum(done % 10 == page % 10 for done in range(1, step + 1))
            print(step, all(memory[page * 4096] == wanted(page) and memory[page * 4096 + 1] == 1 for page in range(pages)))'
            """;

    private final Lab lab;

    CheckpointMemoryTest(Lab lab) {
        this.lab = lab;
    }

    private ScriptJob start(String script) throws IOException {
        return new ScriptJob(lab, "here --protect 1h", "exec $JOB >out 2>&1", script);
    }

    private ScriptJob startPages(String arguments) throws IOException {
        Path program = Programs.compileForAll(lab, "pages");
        return start("{ sleep 0.5; touch ready; " + UNTIL_GO + "; } | " + program + " " + arguments);
    }

    /** Returns the number of bytes that the checkpoint has written. */
    private long checkpoint(ScriptJob job) {
        return lab.json("n3", "checkpoint", job.id())
                .getAsJsonObject()
                .getAsJsonObject("result")
                .getAsJsonObject("cost")
                .get("bytes")
                .getAsLong();
    }

    private JsonObject row(ScriptJob job) {
        return lab.json("n3", "jobs", job.id()).getAsJsonArray().get(0).getAsJsonObject();
    }

    private void crash(ScriptJob job) {
        JsonObject before = row(job);
        String first = before.getAsJsonArray("processes")
                .get(0)
                .getAsJsonObject()
                .get("pid")
                .getAsString();
        lab.exec(
                        before.get("home").getAsString(),
                        "sh",
                        "-c",
                        "pkill -KILL --ns $0 --nslist pid --exact fulcrum-keeper",
                        first)
                .requireSuccess();
        Waits.until(
                "the job runs again",
                ScriptJob.TIMEOUT,
                () -> {
                    JsonObject now = row(job);
                    return now.get("epoch").getAsLong() > before.get("epoch").getAsLong()
                            && now.get("state").getAsString().equals("running");
                },
                () -> row(job));
    }

    private static void assertEndsWith(ScriptJob job, String output) throws IOException {
        job.resume();
        assertEquals(0, job.order("wait").status(), () -> job.text("out"));
        assertEquals(output, job.text("out"));
    }

    private long changeATenth(ScriptJob job, int step) throws IOException {
        Files.writeString(job.file("go" + step), "");
        job.await("done" + step);
        return checkpoint(job);
    }

    @Test
    void laterCheckpointWritesOnlyTheChanges() throws IOException {
        try (ScriptJob job = start(TENTHS)) {
            long whole = checkpoint(job);
            for (int step = 1; step <= 2; step++) {
                long bytes = changeATenth(job, step);
                assertTrue(
                        !KernelFeatures.has(KernelFeature.WRITE_TRACKING) || bytes < whole / 5, bytes + " of " + whole);
            }
            crash(job);
            assertEndsWith(job, "2 True");
        }
    }

    @Test
    void oldPageFilesDisappear() throws IOException {
        try (ScriptJob job = start(TENTHS)) {
            long whole = checkpoint(job);
            for (int step = 1; step <= 35; step++) {
                long unusedBytes = changeATenth(job, step);
                long stored =
                        row(job).getAsJsonObject("checkpoint").get("bytes").getAsLong();
                assertTrue(stored < 2.5 * whole, stored + " for " + whole);
            }
            crash(job);
            assertEndsWith(job, "35 True");
        }
    }

    /**
     * The sizes lead to no rounds, to rounds, and to several processes. The last program changes most of its memory.
     */
    @ParameterizedTest
    @ValueSource(strings = {"64 2000 4000", "400 2000 2000", "48 2000 4000 3", "320 2000 0"})
    @Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void restartHasAllWrites(String arguments) throws IOException {
        try (ScriptJob job = startPages(arguments)) {
            for (int checkpoints : List.of(1, 4, 10)) {
                IntStream.range(0, checkpoints).forEach(_ -> checkpoint(job));
                crash(job);
            }
            assertEndsWith(job, "all pages are right");
        }
    }

    @Test
    void jobMovesAndHibernatesBetweenCheckpoints() throws IOException {
        try (ScriptJob job = startPages("64 2000 4000")) {
            for (String node : List.of("n2", "n1")) {
                IntStream.range(0, 2).forEach(_ -> checkpoint(job));
                job.moveTo(node);
            }
            IntStream.range(0, 2).forEach(_ -> checkpoint(job));
            job.order("hibernate").requireSuccess();
            job.order("resume").requireSuccess();
            IntStream.range(0, 2).forEach(_ -> checkpoint(job));
            crash(job);
            assertEndsWith(job, "all pages are right");
        }
    }

    /** The workers have pages of their parent that lie in a page file. */
    @Test
    void workersKeepTheMemoryThatTheyShareWithATrackedParent() throws IOException {
        String script = """
                /usr/bin/python3 -c '
                import os, time, zlib
                def wait(name):
                    while not os.path.exists(name): time.sleep(0.02)
                table = bytearray(os.urandom(1 << 20) * 96); sum = zlib.crc32(table)
                open("ready", "w"); wait("go1")
                is_parent = all(os.fork() for _ in range(3))
                table[:1 << 20] = table[1 << 20:2 << 20]
                open("done1", "w"); wait("go")
                is_right = zlib.crc32(table) == sum
                print(is_right and all(os.wait()[1] == 0 for _ in range(3))) if is_parent else os._exit(not is_right)'
                """;
        try (ScriptJob job = start(script)) {
            long whole = checkpoint(job);
            assertTrue(changeATenth(job, 1) < 2 * whole);
            crash(job);
            assertEndsWith(job, "True");
        }
    }

    @Test
    void restartRunsTheProgramThatWasReplacedAfterAnEarlierCheckpoint() throws IOException {
        try (ScriptJob job = start("cp /bin/bash shell; ./shell -c 'touch ready; " + UNTIL_GO + "; echo $((6 * 7))'")) {
            IntStream.range(0, 2).forEach(_ -> checkpoint(job));
            Files.move(
                    Files.copy(Path.of("/bin/false"), job.file("new")),
                    job.file("shell"),
                    StandardCopyOption.REPLACE_EXISTING);
            crash(job);
            assertEndsWith(job, "42");
        }
    }
}
