package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops, restarts and reloads runtimes while programs are away. */
@Tag("lab")
@Tag("runtime.move")
@Tag("runtime.node")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestartTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Lab lab = Lab.up("t-restart", 2);
    private final NodeRuntime home = new NodeRuntime(lab, "n1");
    private final NodeRuntime host = new NodeRuntime(lab, "n2");
    private final String config;

    RestartTest() throws IOException {
        config = Files.readString(home.configFile());
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void configure(String lines) throws IOException {
        Files.writeString(home.configFile(), config + lines);
    }

    private long logged(String node, String text) {
        return NodeRuntime.logLines(lab, node).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    /** The new runtime relays signals before it resumes the body. The body may have caught a signal when it stopped. */
    @SecondTier
    @Test
    void timerLosesNoExpirationIfHomeDiesWhileTheBodyIsStopped() throws IOException {
        LabNode node = LabNode.of(lab, "n1");
        Programs.compile(node, "overruns");
        ProgramRun run = new ProgramRun(lab, node, "overrunning", "$UNTIL | $START ../overruns", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        assertTrue(node.migrate(pid, "n2").get("ok").getAsBoolean());
        for (int i = 0; i < 3; i++) {
            home.setFaultPoint(FaultPoint.RETURN_STOPPED.name(), "kill");
            Waits.until(
                    "the runtime is killed",
                    TIMEOUT,
                    () -> !lab.fulcrum("n1", "migrate", Integer.toString(pid), "home")
                            .errors()
                            .contains("cannot be moved now"));
            home.awaitEnd();
            home.start("n2");
        }
        Waits.until(
                "the program is at home",
                TIMEOUT,
                () -> node.migrate(pid, "home").get("ok").getAsBoolean());
        String output = run.finish().output();
        assertTrue(output.endsWith(": 0 expirations lost\n"), output);
    }

    /** A byte that is read from a pipe cannot be read again, so a runtime must not end within such a call. */
    @Test
    void restartLeavesAProgramAwayAndLosesNoneOfItsCalls() throws IOException {
        String copiesBytes = """
        import itertools, threading
        def copy():
            reader, writer = os.pipe()
            for i in itertools.count():
                os.write(writer, bytes([i % 251]))
                if os.read(reader, 2) != bytes([i % 251]): os._exit(1)
        for _ in range(3): threading.Thread(target=copy, daemon=True).start()
        """;
        try (Counter counter = new Counter(lab, copiesBytes)) {
            counter.moveTo("n2");
            for (int i = 0; i < 2; i++) {
                home.terminateForRestart();
                home.awaitEnd();
                home.start("n2");
                counter.assertAt("n2");
                counter.assertCounts();
            }
            counter.assertEndsNormally();
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(strings = {"no.such.key=1", "node.name=other\nstop.own=stay"})
    void restartBringsProgramsHomeIfTheNextRuntimeCouldNotTakeThemOver(String line) throws IOException {
        try (Counter counter = new Counter(lab, "")) {
            counter.moveTo("n2");
            configure(line);
            home.terminateForRestart();
            home.awaitEnd();
            counter.assertEndsNormally();
        } finally {
            configure("");
            home.start("n2");
        }
    }

    @SecondTier
    @Test
    void stoppingHostWaitsForAHomeNodeThatRestarts() throws IOException {
        try (Counter counter = new Counter(lab, "")) {
            counter.moveTo("n2");
            home.terminateForRestart();
            home.awaitEnd();
            long before = logged("n2", "1 guests still here");
            host.terminate();
            Waits.until("the host waits", TIMEOUT, () -> logged("n2", "1 guests still here") >= before + 4);
            home.start();
            host.awaitEnd();
            counter.assertEndsNormally();
        } finally {
            host.start("n1");
        }
    }

    @SecondTier
    @Test
    void stopDuringADepartureBringsTheProgramHome() throws IOException {
        try (Counter counter = Counter.withMemory(lab, 200 << 20)) {
            counter.awaitAnswersPreflight("n2");
            home.setFaultPoint("DEPART_FROZEN", "stop");
            CompletableFuture<CommandResult> order =
                    CompletableFuture.supplyAsync(() -> counter.migrate("n2"), Lab.OWN_THREAD);
            home.awaitPaused();
            home.terminate();
            home.resume();
            home.awaitEnd();
            order.join();
            counter.assertEndsNormally();
        } finally {
            home.start("n2");
        }
    }

    @SecondTier
    @Test
    void stoppedGuestSurvivesTheStopOfItsHost() throws IOException {
        try (Counter counter = new Counter(lab, "")) {
            counter.moveTo("n2");
            counter.stop();
            host.terminate();
            host.awaitEnd();
            counter.awaitStopped();
            counter.signal("CONT");
            counter.assertEndsNormally();
        } finally {
            host.start("n1");
        }
    }

    @SecondTier
    @Test
    void stoppedProgramSurvivesTheRestartOfItsHomeNode() throws IOException {
        try (Counter counter = new Counter(lab, "")) {
            counter.moveTo("n2");
            counter.stop();
            home.terminateForRestart();
            home.awaitEnd();
            home.start("n2");
            counter.awaitStopped();
            counter.signal("CONT");
            counter.assertEndsNormally();
        }
    }

    @SecondTier
    @Test
    void reloadAppliesNewValuesAndKeepsThemAfterAnError() throws IOException {
        try {
            assertEquals(1, asNobody("undrain n1").status());
            configure("people.operator=nobody\naggressiveness=5\nstream.port=7900\n");
            assertEquals(
                    "applied: aggressiveness, people.operator\nrestart needed for: stream.port\n",
                    lab.fulcrum("n1", "reload").requireSuccess());
            configure("aggressiveness=9\n");
            CommandResult wrong = lab.fulcrum("n1", "reload");
            assertEquals(1, wrong.status());
            assertTrue(
                    wrong.errors().contains("aggressiveness: '9' is not allowed; it must be 1 to 5"), wrong.errors());
            assertEquals(
                    5,
                    lab.json("n1", "policy")
                            .getAsJsonObject()
                            .get("aggressiveness")
                            .getAsInt());
            asNobody("undrain n1").requireSuccess();
            assertTrue(asNobody("reload --json").text().contains("not-root"));
        } finally {
            configure("");
            lab.fulcrum("n1", "reload").requireSuccess();
        }
    }

    private CommandResult asNobody(String verb) {
        return lab.exec("n1", ("setpriv --reuid 65534 --clear-groups fulcrum " + verb).split(" "));
    }
}
