package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.fulcrum.lab.LabPool;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.lab.fault.FaultTable.Fault;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the cells of the table of faults in docs/engineers/moves.md with real runtimes, signals, network interfaces and
 * memory limits. Most of the time, the tests only wait until a fault is over. So several labs run at the same time.
 */
@Tag("lab")
@Tag("runtime.core.residency")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FaultTableTest {
    private static final int EXPECTED_CELLS = 139;
    private static final int SIGNALS = 15_000;
    private static final int LABS = TestRun.quickOrFull(2, 4);

    /** The cells of the first tier, as a fault point and a column. */
    private static final Map<String, String> QUICK_CELLS = Map.of(
            "DEPART_PREPARED", "target full",
            "ONWARD_STOPPED", "source cut",
            "ONWARD_READY", "home stopped",
            "RETURN_COMMITTED", "home killed");

    private final LabPool labs = new LabPool("t-table", LABS, 3);

    @AfterAll
    void down() {
        labs.close();
    }

    static List<FaultTable.Cell> cells() throws IOException {
        return TestRun.quickOrFull(quickCells(), FaultTable.cells());
    }

    private static List<FaultTable.Cell> quickCells() throws IOException {
        return FaultTable.cells().stream()
                .filter(cell -> cell.column().equals(QUICK_CELLS.get(cell.point())))
                .toList();
    }

    @Test
    void firstTierHasEveryNodeAndEveryKindOfFault() throws IOException {
        assertEquals(QUICK_CELLS.size(), quickCells().size());
        assertEquals(wordsOfColumns(FaultTable.cells()), wordsOfColumns(quickCells()));
    }

    private static Set<String> wordsOfColumns(List<FaultTable.Cell> cells) {
        return cells.stream()
                .flatMap(cell -> Arrays.stream(cell.column().split(" ")))
                .collect(Collectors.toSet());
    }

    /** If the layout of the table changes, the parser could miss cells, and they would not be tested. */
    @Test
    void allCellsOfTheTableAreParsed() throws IOException {
        assertEquals(EXPECTED_CELLS, FaultTable.cells().size());
    }

    @Test
    void tableContainsEveryFaultPoint() throws IOException {
        Set<String> points =
                Arrays.stream(FaultPoint.values()).map(FaultPoint::name).collect(Collectors.toSet());
        assertEquals(
                points, FaultTable.cells().stream().map(FaultTable.Cell::point).collect(Collectors.toSet()));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    void programIsWhereTheTableSaysAfterFault(FaultTable.Cell cell) throws Exception {
        labs.run(lab -> {
            FaultScene scene = new FaultScene(lab, cell.point());
            try (Counter counter = scene.startAtSource()) {
                scene.moveWithFault(counter, cell.victim(), cell.fault());
                String node = scene.node(cell.outcome());
                if (cell.fault() != Fault.KILLED) {
                    assertEquals(
                            node.equals(scene.node("target")), scene.moved(), () -> cell + ": " + scene.answerText());
                }
                if (node.equals("lost")) {
                    assertEquals("status 137", counter.awaitExitStatus());
                    // The node reports the loss after it has killed the deputy.
                    Waits.until(
                            cell + ": the program is listed as lost",
                            Duration.ofSeconds(30),
                            () -> counter.processInfo()
                                    .filter(row ->
                                            row.get("residency").getAsString().equals("LOST"))
                                    .isPresent(),
                            () -> counter.processInfo().toString());
                } else {
                    assertRunsOn(counter, node, cell + ": " + scene.answerText());
                }
            }
        });
    }

    private static void assertRunsOn(Counter counter, String node, String message) throws IOException {
        counter.assertCounts();
        assertEquals(node, counter.node(), message);
        counter.moveTo(node.equals("n3") ? "n2" : "n3"); // the program can still be moved
        counter.assertCounts();
        counter.assertEndsNormally();
    }

    /** The program is reading its input while its home node has no runtime. */
    @Execution(ExecutionMode.CONCURRENT)
    @SecondTier
    @Test
    void awayProgramContinuesWhenHomeRuntimeIsRestarted() throws Exception {
        labs.run(lab -> {
            NodeRuntime home = new NodeRuntime(lab, Counter.HOME);
            try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
                counter.moveTo("n2");
                counter.assertCounts();
                home.kill();
                home.awaitEnd();
                home.start("n2", "n3");
                counter.assertCounts();
                counter.assertAt("n2");
                counter.moveTo(Counter.HOME);
                counter.assertCounts();
                counter.assertEndsNormally();
            }
        });
    }

    /** While the home node has no runtime, nobody forwards the signal to the host. The signal must not be lost. */
    @Execution(ExecutionMode.CONCURRENT)
    @SecondTier
    @Test
    void signalArrivesAfterHomeRuntimeIsRestarted() throws Exception {
        labs.run(lab -> {
            NodeRuntime home = new NodeRuntime(lab, Counter.HOME);
            String handler = """
                    import signal
                    def arrived(number, frame): open("/tmp/arrived", "w").write(str(number))
                    signal.signal(signal.SIGUSR1, arrived)""";
            try (Counter counter = new Counter(lab, handler)) {
                counter.moveTo("n2");
                counter.assertCounts();
                home.kill();
                home.awaitEnd();
                counter.signal("USR1");
                home.start("n2", "n3");
                counter.assertCounts();
                String number = lab.exec(
                                Counter.HOME,
                                "timeout",
                                "60",
                                "sh",
                                "-c",
                                "until [ -s /tmp/arrived ]; do sleep 0.1; done; cat /tmp/arrived")
                        .requireSuccess();
                assertEquals("10", number.strip());
                counter.assertAt("n2");
                counter.assertEndsNormally();
            }
        });
    }

    /**
     * The runtime of the home node is killed twice while many signals are being forwarded. Each signal must arrive
     * exactly once.
     */
    @Execution(ExecutionMode.CONCURRENT)
    @SecondTier
    @Test
    void queuedSignalsArriveOnceWhenHomeRuntimeIsKilled() throws Exception {
        labs.run(lab -> {
            NodeRuntime home = new NodeRuntime(lab, Counter.HOME);
            String signalCounter = """
                    import signal, threading
                    signals = [signal.SIGRTMIN]
                    signal.pthread_sigmask(signal.SIG_BLOCK, signals)
                    taken = 0
                    def take():
                        global taken
                        while signal.sigwait(signals):
                            taken += 1
                            if taken >= %d: open("/tmp/taken", "w").write(str(taken))
                    threading.Thread(target=take, daemon=True).start()""".formatted(SIGNALS);
            try (Counter counter = new Counter(lab, signalCounter)) {
                counter.moveTo("n2");
                Process sender =
                        lab.startCommand(Counter.HOME, "/usr/bin/python3", "-c", """
                        import os, time
                        for i in range(%d):
                            os.kill(%d, 34)
                            time.sleep(0.0002)""".formatted(SIGNALS, counter.pid()));
                for (int kills = 0; kills < 2; kills++) {
                    TimeUnit.MILLISECONDS.sleep(500);
                    home.kill();
                    home.awaitEnd();
                    home.start("n2", "n3");
                }
                assertTrue(sender.waitFor(180, TimeUnit.SECONDS));
                String received = lab.exec(
                                Counter.HOME,
                                "timeout",
                                "150",
                                "sh",
                                "-c",
                                "until [ -s /tmp/taken ]; do sleep 0.2; done; cat /tmp/taken")
                        .requireSuccess();
                assertEquals(SIGNALS, Integer.parseInt(received.strip()));
                counter.assertCounts();
                counter.moveTo(Counter.HOME); // after this move, delayed signals would have arrived too
                assertEquals(
                        String.valueOf(SIGNALS),
                        lab.exec(Counter.HOME, "cat", "/tmp/taken").requireSuccess());
                counter.assertEndsNormally();
            }
        });
    }
}
