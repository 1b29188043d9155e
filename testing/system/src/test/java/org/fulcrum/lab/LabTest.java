package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the lab itself. Its nodes run a replacement for the runtime. */
@SecondTier
@Tag("lab")
@Tag("testing.lab")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LabTest {
    /** Command that the nodes run instead of the runtime. The tested properties of the lab need no runtime. */
    private static final Map<String, String> WITHOUT_RUNTIME = Map.of("FULCRUM_LAB_NODE_COMMAND", "true");

    private Lab lab = up("t-lab", 2);

    private static Lab up(String name, int nodes) {
        return Lab.up(name, nodes, WITHOUT_RUNTIME);
    }

    @BeforeAll
    void isRoot() {
        assertEquals("root", System.getProperty("user.name"), "lab tests need root");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    @Test
    void eachNodeHasItsOwnNameAddressAndProcesses() {
        assertEquals("n2\n", lab.exec("n2", "hostname").requireSuccess());
        assertTrue(lab.exec("n2", "ip", "-4", "addr").requireSuccess().contains(".2/24"));
        assertTrue(lab.exec("n2", "cat", "/proc/1/cmdline").requireSuccess().contains("node-init.sh"));
    }

    @Test
    void nodesReachOneAnother() throws IOException {
        Process listener = lab.startCommand("n1", "/usr/bin/python3", "-c", """
                import socket
                server = socket.create_server(("n1", 5555))
                print("listening", flush=True)
                print(server.accept()[0].recv(100).decode(), flush=True)
                """);
        var output = listener.inputReader();
        assertEquals("listening", output.readLine());
        lab.exec("n2", "/usr/bin/python3", "-c", "import socket; socket.create_connection(('n1', 5555)).send(b'hello')")
                .requireSuccess();
        assertEquals("hello", output.readLine());
    }

    @Test
    void eachNodeHasItsOwnTmpDirectory() {
        lab.exec("n1", "touch", "/tmp/here").requireSuccess();
        assertEquals("here\n", lab.exec("n1", "ls", "/tmp").requireSuccess());
        assertEquals("", lab.exec("n2", "ls", "/tmp").requireSuccess());
    }

    @Test
    void clocksOfNodesDiffer() {
        double first = uptime(lab.exec("n1", "cat", "/proc/uptime").requireSuccess());
        double second = uptime(lab.exec("n2", "cat", "/proc/uptime").requireSuccess());
        assertEquals(1000, second - first, 60, "seconds between the clocks of n1 and n2");
    }

    private static double uptime(String line) {
        return Double.parseDouble(line.substring(0, line.indexOf(' ')));
    }

    @Test
    void commandUsesInputOutputAndStatusOfItsCaller() throws Exception {
        Process process = lab.startCommand("n1", "sh", "-c", "cat; echo wrong >&2; exit 42");
        try (var input = process.outputWriter()) {
            input.write("through the node");
        }
        assertEquals("through the node", textOf(process.getInputStream()));
        assertEquals("wrong\n", textOf(process.getErrorStream()));
        assertEquals(42, process.waitFor());
    }

    private static String textOf(InputStream stream) throws IOException {
        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void initReapsOrphans() {
        lab.exec("n1", "sh", "-c", "(sleep 0.05 &)").requireSuccess();
        String awaitNoZombies = "for _ in $(seq 600); do ps -eo stat= | grep -q Z || exit 0; sleep 0.05; done; exit 1";
        assertEquals(0, lab.exec("n1", "sh", "-c", awaitNoZombies).status(), "a zombie process existed for 30 s");
    }

    @Test
    void commandOnUnknownNodeEndsWithStatus69() {
        assertEquals(69, lab.exec("n77", "true").status());
    }

    @Test
    void labLeavesNoTracesOnTheMachine() throws IOException {
        List<String> before = interfacesAndMounts();
        Lab other = up("t-gone", 1);
        assertEquals(before, interfacesAndMounts(), "the machine must not see interfaces and mounts of the lab");
        other.close();
        assertFalse(Files.exists(other.stateDirectory()));
        assertEquals(List.of(), processesOf(other));
    }

    @Test
    void labStartsAgainAfterACrash() throws IOException {
        Lab crashed = up("t-crash", 2);
        String pidAndStart = Files.readString(crashed.stateDirectory().resolve("n1/init"));
        long pid = Long.parseLong(pidAndStart.substring(0, pidAndStart.indexOf(' ')));
        assertTrue(ProcessHandle.of(pid).orElseThrow().destroyForcibly());
        Files.delete(crashed.stateDirectory().resolve("bridge"));
        Files.delete(crashed.stateDirectory().resolve("up"));
        try (Lab restarted = up("t-crash", 1)) {
            assertEquals("n1\n", restarted.exec("n1", "hostname").requireSuccess());
        }
        assertEquals(List.of(), processesOf(crashed));
    }

    @Test
    void labEndsWhenItsOwnerProcessEnds() throws IOException {
        Process owner = new ProcessBuilder("sleep", "1000").start();
        Lab owned = up("t-owned", 1);
        owned.close();
        String pid = String.valueOf(owner.pid());
        owned.script("up", "--nodes", "1", "--while", pid).requireSuccess();
        owner.destroyForcibly();
        Waits.until("the lab has ended", Duration.ofSeconds(60), () -> !Files.exists(owned.stateDirectory()));
        assertEquals(List.of(), processesOf(owned));
    }

    @Test
    void downSucceedsWithoutARunningLab() {
        Lab endedLab = up("t-nothing", 1);
        endedLab.close();
        endedLab.close();
    }

    @Test
    void statusReportsARuntimeThatHasEnded() {
        try (Lab dying = Lab.up("t-dying", 1, Map.of("FULCRUM_LAB_NODE_COMMAND", "false"))) {
            String awaitEnd = "for _ in $(seq 600); do [ -e " + dying.stateDirectory()
                    + "/n1/runtime.exit ] && exit; sleep 0.05; done";
            dying.exec("n1", "sh", "-c", awaitEnd).requireSuccess();
            assertTrue(dying.script("status").text().contains("ended with 1"));
        }
    }

    @Test
    void badArgumentsEndWithStatus2() {
        assertEquals(2, lab.script("up", "--nodes", "none").status());
        assertEquals(2, lab.script("sideways").status());
        assertEquals(2, lab.script("up", "--config", "cpu.hide=avx2").status(), "the value names no node");
        assertNotEquals(0, lab.script("up").status(), "the lab is already running");
    }

    private static List<String> interfacesAndMounts() throws IOException {
        List<String> names = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/mounts")));
        try (Stream<Path> interfaces = Files.list(Path.of("/sys/class/net"))) {
            interfaces.map(Path::toString).sorted().forEach(names::add);
        }
        return names;
    }

    private static List<String> processesOf(Lab lab) throws IOException {
        String mark = "FULCRUM_LAB_MARK=" + lab.stateDirectory() + "\0";
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            return processes
                    .filter(p -> p.getFileName().toString().matches("[0-9]+"))
                    .filter(p -> environmentOf(p).contains(mark))
                    .map(Path::toString)
                    .toList();
        }
    }

    private static String environmentOf(Path process) {
        try {
            return Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }
}
