package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests the verbs for jobs on real nodes, and a node that is switched off. */
@SecondTier
@Tag("lab")
@Tag("runtime.jobmanager")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JobCommandsTest {
    private final Lab lab = Lab.up("t-job-commands", 2);

    @AfterAll
    void down() {
        lab.close();
    }

    /** Starts a job on n1, and returns its id when the first part of its script has run. */
    private String start(String first, String rest) throws IOException {
        return lab.startCommand(
                        "n1", "fulcrum", "run", "--name", "my job", "sh", "-c", first + "; echo $FULCRUM_JOB; " + rest)
                .inputReader()
                .readLine();
    }

    private JsonObject job(String id) {
        return lab.json("n2", "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("id").getAsString().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void newProgramIsListedWithItsCommandThreadsAndMemory() throws IOException {
        Process program = lab.startCommand("n2", "fulcrum", "run", "sh", "-c", "echo $$; read line");
        int pid = Integer.parseInt(program.inputReader().readLine());

        JsonObject row = LabNode.of(lab, "n2").process("n2", pid).orElseThrow();
        program.getOutputStream().close();

        assertEquals("sh -c echo $$; read line", row.get("command").getAsString());
        assertEquals(1, row.get("threads").getAsInt());
        assertTrue(row.get("residentBytes").getAsLong() > 0, row::toString);
    }

    @Test
    void onlyPermittedUserSignalsJobFromOtherNode() throws IOException {
        String id = start("(sleep 600 &); trap 'exit 7' USR1", "read line");
        Waits.until(
                "the orphan is listed",
                Duration.ofSeconds(30),
                () -> lab.fulcrum("n1", "ps", "--tree").text().matches("(?s).*n1 +sleep 600.*"));
        assertEquals("my job", job(id).get("name").getAsString());
        assertEquals(2, job(id).getAsJsonArray("processes").size());

        Lab.CommandResult refused = lab.exec("n2", "setpriv", "--reuid", "nobody", "fulcrum", "kill", id, "--json");
        assertTrue(refused.text().contains("not-yours"), refused.errors());
        lab.fulcrum("n2", "kill", "-USR1", "n1:" + job(id).get("pid")).requireSuccess();

        Lab.CommandResult end = lab.fulcrum("n2", "wait", id);
        // Before Linux 6.15, a lab node does not learn the status of a process that another process has reaped.
        assertTrue(
                end.status() == 7
                        || (System.getProperty("os.version", "").matches("[56]\\..*")
                                && end.errors().contains("status unknown")),
                end.status() + " " + end.errors());
        // The leader audits the order, but not its own step for the job's only part.
        assertEquals(
                1,
                lab.fulcrum("n1", "events", "--audit")
                        .text()
                        .lines()
                        .filter(line -> line.contains(id + " with signal 10"))
                        .count());
    }

    @Test
    void jobThatCannotLeaveFailsDrainAndIsLostWithItsNode() throws IOException {
        String id = start("touch /tmp/mark", "read line");
        lab.fulcrum("n2", "cordon", "n2").requireSuccess();
        Lab.CommandResult drain = lab.fulcrum("n2", "drain", "n1", "--jobs", "--wait", "--deadline", "2s");
        assertEquals(1, drain.status());
        assertTrue(drain.errors().contains(id), drain.errors());

        lab.off("n1");
        assertTrue(lab.script("status").text().contains("runtime off"));
        lab.on("n1");

        assertEquals(1, lab.exec("n1", "test", "-e", "/tmp/mark").status());
        Waits.until(
                "n1 answers again",
                Duration.ofSeconds(30),
                () -> lab.fulcrum("n2", "jobs").text().contains(id));
        assertEquals("lost", job(id).get("state").getAsString());
        assertEquals(69, lab.fulcrum("n2", "wait", id).status());
        lab.fulcrum("n1", "undrain", "n1").requireSuccess();
    }
}
