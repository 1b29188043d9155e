package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Forbids n2, which is host, home and caller of programs of the other nodes. */
@SecondTier
@Tag("lab")
@Tag("runtime.security")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ForbidTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void forbidEndsExactlyTheProgramsOfItsPlan() throws IOException {
        try (Lab lab = Lab.up("t-forbid", 3)) {
            IdleProgram guest = IdleProgram.away(lab, "n1", "n2");
            IdleProgram own = IdleProgram.away(lab, "n2", "n3");
            IdleProgram unrelated = IdleProgram.away(lab, "n3", "n1");
            IdleProgram jobThere = job(lab, "n3", "n2");
            IdleProgram jobHere = job(lab, "n2", "n1");
            List<IdleProgram> ending = List.of(guest, own, jobThere, jobHere);
            Set<String> keys = ending.stream().map(IdleProgram::key).collect(Collectors.toSet());

            JsonArray plan = lab.json("n3", "key", "forbid", "n2", "--plan")
                    .getAsJsonObject()
                    .getAsJsonArray("programs");
            assertEquals(
                    keys,
                    plan.asList().stream()
                            .map(program ->
                                    program.getAsJsonObject().get("process").getAsString())
                            .collect(Collectors.toSet()));
            assertTrue(ending.stream().allMatch(idle -> idle.caller().isAlive()));

            String said = lab.fulcrum("n3", "key", "forbid", "n2").requireSuccess();

            assertTrue(
                    said.startsWith("forbidden: n2\nended 4 programs:")
                            && keys.stream().allMatch(said::contains),
                    said);
            ending.forEach(idle -> Waits.until(
                    idle.key() + " has ended", TIMEOUT, () -> !idle.caller().isAlive()));
            Waits.until("n3 has ended the body of n2's program", TIMEOUT, () -> IdleProgram.guestsOf(lab, "n3") == 0);
            Waits.until(
                    "n1 has killed the job",
                    TIMEOUT,
                    () -> !Files.exists(
                            LabNode.of(lab, "n1").file("/proc/" + jobHere.key().split(":")[1] + "/cwd")));
            lab.fulcrum("n3", "migrate", unrelated.key(), "home").requireSuccess();
            assertEquals("[\"n2\"]", lab.json("n1", "key", "forbid", "n2").toString());
        }
    }

    @Test
    void jobIsCutEvenIfTheRuntimeWasRestartedSinceItsStart() throws IOException {
        try (Lab lab = Lab.up("t-forbid", 3)) {
            IdleProgram job = job(lab, "n2", "n1");
            NodeRuntime home = new NodeRuntime(lab, "n1");
            home.kill();
            home.awaitEnd();
            home.start("n2", "n3");
            assertTrue(job.caller().isAlive());

            String said = lab.fulcrum("n3", "key", "forbid", "n2").requireSuccess();

            assertTrue(said.contains(job.key()), said);
            Waits.until("the job has ended", TIMEOUT, () -> !job.caller().isAlive());
        }
    }

    /** Starts a job while its home is the only open node. */
    private static IdleProgram job(Lab lab, String caller, String home) throws IOException {
        SharedLab.NODES.forEach(node -> lab.fulcrum(node, node.equals(home) ? "undrain" : "cordon", node)
                .requireSuccess());
        Waits.until(
                caller + " knows the open node",
                TIMEOUT,
                () -> lab.fulcrum(caller, "nodes")
                        .text()
                        .lines()
                        .filter(line -> line.contains(" open "))
                        .map(line -> line.split(" ")[0])
                        .toList()
                        .equals(List.of(home)));
        IdleProgram job = IdleProgram.start(lab, caller, "--home best");
        assertTrue(job.key().startsWith(home + ":"), job.key());
        return job;
    }
}
