package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests failures of nodes and connections. Node n2 stays intact. Nodes n3, n4 and n5 each fail in one test. */
@SecondTier
@Tag("lab")
@Tag("runtime.wire")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FaultsTest {
    private static final long LARGE_BYTES = 768L << 20;
    private static final long MAX_GROWTH_KILOBYTES = 64 << 10;

    private static final String KILL_RUNTIME = "kill -9 $(pgrep -x java)";

    /**
     * Returns a shell script that waits until a body has received more than 10000 pages, and then runs a command. This
     * happens before the commit of the move.
     */
    private static String duringTransferScript(String command) {
        return """
            echo waiting
            for turn in $(seq 3000); do
              for pid in $(pgrep -x fulcrum-vessel); do
                read -r all resident rest </proc/$pid/statm || continue
                if [ "$resident" -gt 10000 ]; then %s; echo done; exit; fi
              done
              sleep 0.005
            done
            """.formatted(command);
    }

    private Lab lab = Lab.up("t-fault", 5);

    @BeforeAll
    void isRoot() {
        assertEquals("root", System.getProperty("user.name"), "lab tests need root");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** Starts a command that runs during the next transfer. Returns when the command is waiting for this transfer. */
    private Process runDuringTransfer(String node, String command) throws IOException {
        Process faultCommand = lab.startCommand(node, "sh", "-c", duringTransferScript(command));
        assertEquals("waiting", faultCommand.inputReader().readLine());
        return faultCommand;
    }

    private static void assertDone(Process faultCommand) throws IOException {
        try (BufferedReader output = faultCommand.inputReader()) {
            assertEquals("done", output.readLine(), "the move ended before the fault could happen");
        }
    }

    private List<String> logLines(String text) {
        return NodeRuntime.logLines(lab, "n1").stream()
                .filter(line -> line.contains(text))
                .toList();
    }

    /** The control group of the runtime limits the memory of the node. */
    @Test
    void moveToNodeWithoutFreeMemoryIsRefused() throws IOException {
        try (MemoryGroup group = new MemoryGroup("fulcrum-t-fault", 600L << 20);
                Counter counter = Counter.withMemory(lab, LARGE_BYTES)) {
            group.add(runtimeOf("n2"));
            counter.assertMoveFails("n2", "B free, the process needs");
            counter.assertEndsNormally();
        }
    }

    private long runtimeOf(String node) {
        return ProcessHandle.of(LabNode.initPid(lab, node))
                .orElseThrow()
                .children()
                .filter(p -> p.info().command().orElse("").endsWith("java"))
                .findFirst()
                .orElseThrow()
                .pid();
    }

    @Test
    void programStaysHomeWhenBodyIsKilledDuringTransfer() throws IOException {
        try (Counter counter = Counter.withMemory(lab, LARGE_BYTES)) {
            Process faultCommand = runDuringTransfer("n2", "kill -9 $pid");
            counter.assertMoveFails("n2", "n2");
            assertDone(faultCommand);
            assertEquals(1, logLines(counter.pid() + " -> n2").size());
            counter.migrate("n2").requireSuccess();
            counter.assertEndsNormally();
        }
    }

    @Test
    void programStaysHomeWhenTargetRuntimeIsKilledDuringTransfer() throws IOException {
        try (Counter counter = Counter.withMemory(lab, LARGE_BYTES)) {
            Process faultCommand = runDuringTransfer("n3", KILL_RUNTIME);
            counter.assertMoveFails("n3", "n3");
            assertDone(faultCommand);
            assertEquals(1, logLines(counter.pid() + " -> n3").size());
            counter.assertMoveFails("n3", "n3"); // n3 has left the cluster by now
            counter.assertEndsNormally();
        }
    }

    @Test
    void programStaysHomeWhenTargetLosesNetworkDuringTransfer() throws IOException {
        try (Counter counter = Counter.withMemory(lab, LARGE_BYTES)) {
            Process faultCommand = runDuringTransfer("n5", "ip link set eth0 down");
            counter.assertMoveFails("n5", "n5");
            assertDone(faultCommand);
            counter.assertEndsNormally();
        }
    }

    @Test
    void programIsLostWhenRuntimeOfItsHostIsKilled() throws IOException {
        try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
            counter.migrate("n4").requireSuccess();
            counter.assertCounts();
            counter.assertAt("n4");
            lab.exec("n4", "sh", "-c", KILL_RUNTIME).requireSuccess();
            assertEquals("status 137", counter.awaitExitStatus());
            assertEquals(
                    "LOST", counter.processInfo().orElseThrow().get("residency").getAsString());
            assertEquals(1, logLines(counter.pid() + " is lost").size());
        }
    }

    /**
     * The program must die like any other process. Its home node is forwarding signals to it at this moment, and must
     * not report the program as lost.
     */
    @RepeatedTest(5)
    void awayProgramKilledDuringManySignalsIsNotReportedLost() throws IOException {
        String preparation = "import signal; signal.signal(signal.SIGRTMIN, lambda number, frame: None)";
        try (Counter counter = new Counter(lab, preparation)) {
            counter.moveTo("n2");
            lab.exec("n1", "/usr/bin/python3", "-c", """
                    import os, time
                    for i in range(1000):
                        os.kill(%d, 34)
                        time.sleep(0.0001)
                    os.kill(%d, 9)""".formatted(counter.pid(), counter.pid()))
                    .requireSuccess();
            assertEquals("status 137", counter.awaitExitStatus());
            assertEquals(List.of(), logLines("n1:" + counter.pid() + " is lost"));
        }
    }

    /** Sends random bytes, and the header of a frame of 2 GiB. */
    @Test
    void nodeKeepsWorkingAfterInvalidDataAtEveryPort() throws IOException {
        long kilobytesBefore = residentKilobytes();
        String send = """
                import os, socket, sys
                def at(address, family):
                    for garbage in (os.urandom(1 << 16), bytes.fromhex('464c0101ffffff7f' + '00' * 8) + os.urandom(1 << 20)):
                        for turn in range(5):
                            s = socket.socket(family); s.settimeout(2)
                            s.connect(address)
                            try:
                                s.sendall(garbage)
                            except OSError:
                                pass # expected: the node closes the connection or stops reading
                            s.close()
                at(('n2', 7800), socket.AF_INET)
                at(('n2', 7801), socket.AF_INET)
                """;
        lab.exec("n1", "/usr/bin/python3", "-c", send).requireSuccess();
        String local =
                send.substring(0, send.indexOf("at(('n2'")) + "at('/run/fulcrum/fulcrum.sock', socket.AF_UNIX)\n";
        lab.exec("n2", "/usr/bin/python3", "-c", local).requireSuccess();
        assertTrue(
                residentKilobytes() - kilobytesBefore < MAX_GROWTH_KILOBYTES,
                "the memory of the runtime grew by 64 MiB or more");
        try (Counter counter = Counter.withMemory(lab, FaultScene.SMALL_BYTES)) {
            counter.migrate("n2").requireSuccess();
            counter.assertCounts();
            counter.assertAt("n2");
            counter.assertEndsNormally();
        }
    }

    private long residentKilobytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + runtimeOf("n2") + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .findFirst()
                .orElseThrow();
    }
}
