package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The base of tests with protected jobs. Each class gets a lab of three nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ProtectedJobLab {
    /** Step N waits for the file goN, which the job does not change. */
    static final String SCRIPT =
            "echo 0 >sum; touch ready; for i in 1 2; do until [ -e go$i ]; do sleep 0.05; done; echo $(($(<sum) + i)) >next; mv next sum; mkdir step$i; echo $i; done; until [ -e go ]; do sleep 0.05; done; hostname >>ends; exit 5";

    final Lab lab;
    final Path store;

    ProtectedJobLab(String name) {
        lab = Lab.up(name, 3, Map.of(), List.of("n1: metrics.port=7803"));
        store = lab.stateDirectory().resolve("checkpoints").resolve(name);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** Returns a job that has made its first step before its checkpoint, and its second one after it. */
    ScriptJob start() throws IOException {
        return start("", SCRIPT);
    }

    ScriptJob start(String options, String script) throws IOException {
        ScriptJob job = new ScriptJob(lab, "here --protect 1h" + options, "exec $JOB >out 2>&1", script);
        step(job, 1);
        job.order("checkpoint").requireSuccess();
        step(job, 2);
        return job;
    }

    static void step(ScriptJob job, int number) throws IOException {
        Files.writeString(job.file("go" + number), "");
        Waits.until(
                "step " + number,
                ScriptJob.TIMEOUT,
                () -> job.text("out").endsWith(Integer.toString(number)),
                () -> job.text("out"));
    }

    JsonObject row(ScriptJob job) {
        return lab.json("n3", "jobs", job.id()).getAsJsonArray().get(0).getAsJsonObject();
    }

    void awaitProtected(ScriptJob job, long epoch) {
        Waits.until(
                "the job is protected in epoch " + epoch,
                ScriptJob.TIMEOUT,
                () -> {
                    JsonObject row = row(job);
                    return row.get("epoch").getAsLong() >= epoch
                            && row.get("state").getAsString().equals("running")
                            && row.get("checkpoint").isJsonObject();
                },
                () -> row(job));
    }

    void assertRanOnce(ScriptJob job) throws IOException {
        job.resume();
        assertEquals(5, job.order("wait").status(), () -> job.text("out"));
        assertEquals(
                List.of("1\n2", "3", 1L),
                List.of(
                        job.text("out"),
                        job.text("sum"),
                        job.text("ends").lines().count()));
        Waits.until(
                "the checkpoint is gone",
                ScriptJob.TIMEOUT,
                () -> Stream.of(Objects.requireNonNull(store.toFile().list()))
                        .noneMatch(name -> name.startsWith(job.id())));
    }

    void signal(ScriptJob job, String signal, String program) {
        lab.exec(row(job).get("home").getAsString(), "pkill", "-" + signal, "--oldest", "--exact", program)
                .requireSuccess();
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
