package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a guest can use on its host. Nodes n1 and n2 belong to site a, and n3 to site b. */
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.linux")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IsolationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PYTHON = "/usr/bin/python3";
    private static final String AS_USER = "setpriv --reuid 1234 --regid 1234 --groups 77 ";
    private static final int FIRST_GUEST_ID = 0x7000_0000;
    private static final int KILLED = 128 + 9;

    /** Answers each line with its value as a Python expression. */
    private static final String PROGRAM = """
            import mmap, os, socket, sys
            kept = []
            def grow(mib):
                kept.extend(b"x" * (1 << 20) for _ in range(mib))
                return len(kept)
            def map(path):
                kept.append(mmap.mmap(os.open(path, os.O_RDONLY), 0, mmap.MAP_PRIVATE, mmap.PROT_READ))
                return kept[-1][:4].decode()
            print(os.getpid(), flush=True)
            for line in sys.stdin:
                print(eval(line), flush=True)
            """;

    private final Lab lab = Lab.upWithArguments("t-isolation", "--site", "a:2", "--site", "b:1", "--memory", "1024");
    private final LabNode home = LabNode.of(lab, "n1");

    @AfterAll
    void down() {
        lab.close();
    }

    /** A managed program whose home is n1. */
    private final class Program implements AutoCloseable {
        private final Process run;
        private final int pid;

        Program(String wrapper, String python) throws IOException {
            run = lab.startCommand(
                    "n1", "sh", "-c", "cd /; " + wrapper + "fulcrum run -- " + python + " -c \"$0\"; exit $?", PROGRAM);
            pid = Integer.parseInt(run.inputReader().readLine());
        }

        String evaluate(String expression) throws IOException {
            run.outputWriter().append(expression).append('\n').flush();
            return String.valueOf(run.inputReader().readLine());
        }

        /** Moves the program, and returns the directory of its body in the machine's /proc. */
        Path moveTo(String node) {
            Waits.until(node + " answers", TIMEOUT, () -> home.answersPreflight(pid, node), () -> "");
            JsonObject answer = home.migrate(pid, node);
            assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
            return ProcessHandle.of(LabNode.initPid(lab, node))
                    .orElseThrow()
                    .descendants()
                    .map(process -> Path.of("/proc/" + process.pid()))
                    .filter(proc -> status(proc, "Seccomp").equals("2")
                            && status(proc, "NSpid").endsWith("\t" + pid)
                            && status(proc, "Name").equals("python3"))
                    .findFirst()
                    .orElseThrow();
        }

        String node() {
            return home.process("n1", pid).orElseThrow().get("node").getAsString();
        }

        @Override
        public void close() throws IOException {
            run.outputWriter().close();
            run.onExit().join();
        }
    }

    private static String status(Path proc, String key) {
        return ProcFs.status(Integer.parseInt(String.valueOf(proc.getFileName())), key)
                .orElse("ended");
    }

    private static int id(Path proc, String key) {
        return Integer.parseInt(status(proc, key).split("\t")[0]);
    }

    /** Returns the directory of the control group that limits the tasks of a process. */
    private static Path taskGroup(Path proc) throws IOException {
        String groups = Files.readString(proc.resolve("cgroup"));
        return CgroupDirectories.directoriesOf(
                        groups,
                        Files.readString(Path.of("/proc/self/mountinfo")),
                        groups.contains(":pids:") ? "pids" : "")
                .getFirst();
    }

    @Test
    void guestOfRootHasNoRightsOnItsHostAndDoesNotNotice() throws IOException {
        Path group;
        try (Program program = new Program("", PYTHON)) {
            Path body = program.moveTo("n2");
            Path node = Path.of("/proc/" + LabNode.initPid(lab, "n2"));
            for (String namespace : List.of("ns/net", "ns/ipc", "ns/uts", "ns/cgroup", "ns/user")) {
                assertFalse(Files.isSameFile(body.resolve(namespace), node.resolve(namespace)), namespace);
            }
            assertArrayEquals(new String[0], body.resolve("root").toFile().list());
            assertArrayEquals(new String[0], body.resolve("cwd/..").toFile().list());
            assertArrayEquals(new String[0], body.resolve("fd").toFile().list());
            assertTrue(id(body, "Uid") > FIRST_GUEST_ID && id(body, "Gid") > FIRST_GUEST_ID);
            assertEquals("", status(body, "Groups"));
            assertEquals("0000010000000000", status(body, "CapPrm"), "only CAP_CHECKPOINT_RESTORE");
            group = taskGroup(body);
            assertEquals(List.of("128"), Files.readAllLines(group.resolve("pids.max")));
            assertEquals("(0, 'n1', True)", program.evaluate("os.getuid(), os.uname()[1], os.path.exists('/etc')"));
            assertEquals("n2", program.node());
        }
        Waits.until("the group is removed", TIMEOUT, () -> !Files.exists(group), group::toString);
    }

    @SecondTier
    @Test
    void userKeepsIdAndPrivateFilesOnlyWithinTheSite() throws IOException {
        String directory = lab.stateDirectory().toString();
        lab.exec(
                        "n1",
                        "sh",
                        "-ec",
                        "cd $0; for f in public private late; do echo text >$f; done; chown 1234 private late; chmod 600 private late; chmod 644 public",
                        directory)
                .requireSuccess();
        try (Program program = new Program(AS_USER, PYTHON)) {
            program.evaluate("os.chdir('" + directory + "'), map('public'), map('private')");
            Path local = program.moveTo("n2");
            assertEquals(1234, id(local, "Uid"));
            assertTrue(Files.readString(local.resolve("maps")).contains(" " + directory + "/private"));

            Path foreign = program.moveTo("n3");
            assertTrue(id(foreign, "Uid") > FIRST_GUEST_ID);
            assertEquals("('text', b'text', [77])", program.evaluate("map('late'), kept[1][:4], os.getgroups()"));
            String maps = Files.readString(foreign.resolve("maps"));
            assertTrue(maps.contains(" " + directory + "/public"), maps);
            assertFalse(maps.contains(" " + directory + "/private") || maps.contains(" " + directory + "/late"), maps);
        }
    }

    @SecondTier
    @Test
    void guestThatExceedsItsMemoryLimitDiesAlone() throws IOException, InterruptedException {
        try (Program greedy = new Program("", PYTHON);
                Program neighbour = new Program("", PYTHON)) {
            greedy.moveTo("n2");
            neighbour.moveTo("n2");
            // The neighbour grows far beyond its admitted memory. It stays the largest process, which a full node
            // kills.
            assertEquals("500", neighbour.evaluate("grow(500)"));
            Thread.sleep(Duration.ofSeconds(3)); // the node adjusts the limits twice per second
            assertEquals("null", greedy.evaluate("grow(4000)"));
            assertEquals(KILLED, greedy.run.waitFor());
            assertEquals("501", neighbour.evaluate("grow(1)"));
            assertEquals("n2", neighbour.node());
            String line = "guest n1:" + greedy.pid + " was killed for lack of memory";
            String log = lab.stateDirectory() + "/n2/runtime.log";
            Waits.until(
                    "n2 logs the cause",
                    TIMEOUT,
                    () -> lab.exec("n2", "grep", line, log).status() == 0,
                    () -> line);
        }
    }

    @SecondTier
    @Test
    void guestOfAnotherSiteGetsNoRaisedPriority() throws IOException {
        try (Program program = new Program("nice -n -30 ", PYTHON)) {
            assertEquals("True", program.evaluate("os.nice(0) < 0"));
            int body = Integer.parseInt(String.valueOf(program.moveTo("n3").getFileName()));
            assertEquals(0, Niceness.of(body));
            program.evaluate("os.setpriority(os.PRIO_PROCESS, 0, -7)");
            assertEquals(0, Niceness.of(body));
        }
    }

    @SecondTier
    @Test
    void receiverOnUnixSocketSeesTheProgramsUser() throws IOException {
        try (Program program = new Program(AS_USER, PYTHON)) {
            program.evaluate(
                    "kept.extend(socket.socketpair()), kept[1].setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)");
            program.moveTo("n2");
            program.evaluate("os.write(kept[0].fileno(), b'x')");
            assertEquals("1234", program.evaluate("int.from_bytes(kept[1].recvmsg(1, 64)[1][0][2][4:8], 'little')"));
        }
    }

    @SecondTier
    @Test
    void drainSendsPrivilegedGuestHomeAndShowsItsReasonAsText() throws IOException {
        lab.exec("n1", "install", "-m", "2755", "-g", "1235", PYTHON, "/tmp/python3")
                .requireSuccess();
        try (Program program = new Program(AS_USER, "/tmp/python3")) {
            program.moveTo("n2");
            String shown = lab.fulcrum("n2", "drain", "n2", "--wait", "--reason", "a\033[2J<b>")
                            .requireSuccess()
                    + lab.fulcrum("n2", "top", "--once").requireSuccess();
            assertTrue(shown.contains("[2J<b>") && !shown.contains("\033"), shown);
            Waits.until("the program is at home", TIMEOUT, () -> program.node().equals("n1"), program::node);
            lab.fulcrum("n2", "undrain", "n2").requireSuccess();
            lab.fulcrum("n1", "drain", "n1").requireSuccess();
            Supplier<String> nodes = () -> lab.json("n1", "nodes").toString();
            Waits.until(
                    "the program stays", TIMEOUT, () -> nodes.get().contains("more rights than its user"), nodes::get);
        } finally {
            List.of("n1", "n2").forEach(node -> lab.fulcrum(node, "undrain", node));
        }
    }

    @SecondTier
    @ParameterizedTest
    @ValueSource(
            strings = {
                "os.chown(p, 1235, 0); os.chmod(p, 0o4755)",
                "os.chown(p, 0, 1235); os.chmod(p, 0o2755)",
                "os.setxattr(p, 'security.capability', struct.pack('5I', 0x2000001, 1 << 10, 0, 0, 0))"
            })
    void privilegedProgramMovesOnlyWithinItsSite(String raiseRights) throws IOException {
        lab.exec("n1", "install", PYTHON, "/tmp/python3").requireSuccess();
        lab.exec("n1", PYTHON, "-c", "import os, struct; p = '/tmp/python3'; " + raiseRights)
                .requireSuccess();
        try (Program program = new Program(AS_USER, "/tmp/python3")) {
            assertTrue(home.explain(program.pid, "n2").toString().contains("\"privileged\""));
            Lab.CommandResult adoption =
                    lab.exec("n1", "sh", "-c", "cd /; " + AS_USER + "fulcrum adopt " + program.pid);
            assertTrue(adoption.errors().contains("more rights than its user"), adoption.errors());
            program.moveTo("n2");
            JsonObject refusal = home.migrate(program.pid, "n3");
            assertTrue(refusal.toString().contains("\"privileged\""), refusal::toString);
            assertEquals("n2", program.node());
            assertEquals("0", program.evaluate("os.system('true')"));
            Waits.until("the program is at home", TIMEOUT, () -> program.node().equals("n1"), program::node);
        }
    }
}
