package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.lab.HeldMove;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.guest.HostFaultPoint;
import org.fulcrum.runtime.move.steps.FaultPoint;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes each step of a move throw, and kills the program at each step. The program has several threads. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.move")
@Tag("runtime.guest")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrokenStepsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** One thread waits in a call that a stop ends with EINTR, and reports that. The other thread computes. */
    private static final String THREADS = """
            import ctypes, select, threading, time
            def wait():
                epoll = select.epoll()
                ctypes.CDLL(None).epoll_wait(epoll.fileno(), ctypes.create_string_buffer(12), 1, -1)
                print("epoll_wait has returned", flush=True)
            def compute():
                while True: time.sleep(0.01)
            for work in wait, compute: threading.Thread(target=work, daemon=True).start()""";

    /** Points after which the move is committed, so that it succeeds in spite of the error. */
    private static final Set<FaultPoint> COMMITTED = Set.of(
            FaultPoint.DEPART_COMMITTED,
            FaultPoint.DEPART_PARKED,
            FaultPoint.ONWARD_COMMITTED,
            FaultPoint.RETURN_COMMITTED);

    private final Lab lab;

    BrokenStepsTest(Lab lab) {
        this.lab = lab;
    }

    static Stream<Arguments> stepsAtHome() {
        List<FaultPoint> points = TestRun.quickOrFull(
                List.of(FaultPoint.DEPART_COMMITTED, FaultPoint.RETURN_REBUILT), List.of(FaultPoint.values()));
        return points.stream()
                .flatMap(point -> TestRun.quickOrFull(Stream.of("error"), Stream.of("error", "exception"))
                        .map(action -> Arguments.of(point, action)));
    }

    @ParameterizedTest
    @MethodSource("stepsAtHome")
    void programContinuesWhenStepThrowsAtHome(FaultPoint point, String action) throws IOException {
        FaultScene scene = new FaultScene(lab, point.name());
        String expected = scene.node(COMMITTED.contains(point) ? "target" : "source");
        try (Counter counter = start(scene)) {
            assertContinuesOn(
                    expected, counter, scene.node("target"), Map.of(setFault(Counter.HOME, point, action), point));
        }
    }

    static List<HostFaultPoint> stepsOnHosts() {
        return TestRun.quickOrFull(List.of(HostFaultPoint.SOURCE_CAPTURED), List.of(HostFaultPoint.values()));
    }

    @ParameterizedTest
    @MethodSource("stepsOnHosts")
    void programContinuesWhenStepThrowsOnHost(HostFaultPoint point) throws IOException {
        FaultScene scene = new FaultScene(lab, FaultPoint.ONWARD_PREPARED.name());
        try (Counter counter = start(scene)) {
            Map<Path, Enum<?>> faults = new HashMap<>();
            faults.put(
                    setFault(scene.node(point.name().startsWith("SOURCE") ? "source" : "target"), point, "error"),
                    point);
            if (point == HostFaultPoint.SOURCE_THAWING) { // only a failed move reaches this point
                faults.put(setFault(Counter.HOME, FaultPoint.ONWARD_READY, "error"), FaultPoint.ONWARD_READY);
            }
            assertContinuesOn(scene.node("source"), counter, scene.node("target"), faults);
        }
    }

    private Counter start(FaultScene scene) throws IOException {
        return scene.moveToSource(new Counter(lab, THREADS));
    }

    /** Sets a fault, and returns the file that the runtime deletes when the fault happens. */
    private Path setFault(String node, Enum<?> point, String action) {
        NodeRuntime runtime = new NodeRuntime(lab, node);
        runtime.setFaultPoint(point.name(), action);
        return runtime.heldFile().resolveSibling(point.name());
    }

    private void assertContinuesOn(String expected, Counter counter, String target, Map<Path, Enum<?>> faults)
            throws IOException {
        LabNode home = LabNode.of(lab, Counter.HOME);
        JsonObject result = home.migrateWhenReady(counter.pid(), target);
        faults.forEach((file, point) -> assertFalse(Files.exists(file), () -> point + " was not reached: " + result));
        assertEquals(
                expected.equals(target), result.get("outcome").getAsString().equals("moved"), result::toString);
        counter.assertCounts();
        counter.assertAt(expected);
        assertTrue(Files.readString(home.file("/proc/" + counter.pid() + "/status"))
                .contains("TracerPid:\t0\n"));
        counter.moveTo(expected.equals(Counter.HOME) ? "n2" : Counter.HOME);
        counter.assertEndsNormally();
        awaitNoTraces();
    }

    static List<FaultPoint> stepsForKill() {
        return TestRun.quickOrFull(List.of(FaultPoint.DEPART_RUNNING), List.of(FaultPoint.values()));
    }

    @ParameterizedTest
    @MethodSource("stepsForKill")
    void parentGetsStatusOfKilledProgramWhileMoveStillWaits(FaultPoint point) throws IOException {
        FaultScene scene = new FaultScene(lab, point.name());
        try (Counter counter = start(scene)) {
            HeldMove move = new HeldMove(lab, counter.pid(), scene.node("target"), point);
            counter.signal("KILL");
            assertEquals("status 137", counter.awaitExitStatus());
            JsonObject result = move.resume();
            assertTrue(Set.of("ended", "moved").contains(result.get("outcome").getAsString()), result::toString);
            awaitNoTraces();
        }
    }

    @Test
    void parentGetsStatusOfProgramThatIsKilledAtRandomMoment() throws Exception {
        Random random = new Random(TestRun.seed());
        LabNode home = LabNode.of(lab, Counter.HOME);
        for (int run = 0; run < 30; run++) {
            try (Counter counter = new Counter(lab, THREADS)) {
                Thread mover = Thread.ofPlatform().start(() -> {
                    for (int move = 1;
                            home.migrate(counter.pid(), "n" + (move % 3 + 1))
                                    .get("ok")
                                    .getAsBoolean();
                            move++) {}
                });
                Thread.sleep(random.nextInt(600));
                counter.signal("KILL");
                assertEquals("status 137", counter.awaitExitStatus());
                assertTrue(mover.join(TIMEOUT), "the move has not ended");
            }
        }
        awaitNoTraces();
    }

    /** Waits until the home node has forgotten the program, and no node has a body. */
    private void awaitNoTraces() {
        LabNode home = LabNode.of(lab, Counter.HOME);
        Waits.until(
                "the program and its bodies are gone",
                TIMEOUT,
                () -> home.processes().isEmpty()
                        && Stream.of("n2", "n3")
                                .allMatch(node -> lab.exec(node, "pgrep", "-x", "fulcrum-vessel")
                                                .status()
                                        == 1),
                () -> home.processes()
                        + Stream.of("n2", "n3")
                                .map(node -> lab.exec(node, "ps", "-eLo", "pid,tid,ppid,stat,wchan:30,comm")
                                        .text())
                                .toList()
                                .toString());
        assertEquals("", lab.exec(Counter.HOME, "ls", "/run/fulcrum/journal").requireSuccess());
    }
}
