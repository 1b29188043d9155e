package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Follows docs/administrators/without-root.md on two machines on which nodes of root are running, too. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.platform")
@Tag("runtime.linux")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutRootTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The page that the child writes is missing in the page tables of the parent. */
    private static final String PROGRAM = """
        import mmap, os, sys
        shared = mmap.mmap(-1, 1 << 20)
        if os.fork() == 0:
            shared[-5:] = b"child"
            os._exit(0)
        os.wait()
        with open("data", "rb") as file:
            mapped = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        print(os.getpid(), flush=True)
        for line in sys.stdin:
            print(os.getuid(), shared[-5:].decode(), mapped[:3].decode(), flush=True)
        """;

    private final Lab lab;

    WithoutRootTest(Lab lab) {
        this.lab = lab;
    }

    private static String[] asUser(int uid, String script) {
        return new String[] {
            "setpriv",
            "--reuid=" + uid,
            "--regid=" + uid,
            "--clear-groups",
            "env",
            "HOME=/tmp/home" + uid,
            "sh",
            "-ec",
            "mkdir -p ~; cd; " + script
        };
    }

    private String run(String node, String script) {
        return lab.exec(node, asUser(41_000, script)).requireSuccess();
    }

    @BeforeAll
    void startNodes() throws IOException {
        run("n1", "fulcrum key new");
        String key = "/tmp/home41000/.config/fulcrum/cluster.key";
        run("n2", "mkdir -p .config/fulcrum");
        Files.copy(
                LabNode.of(lab, "n1").file(key), LabNode.of(lab, "n2").file(key), StandardCopyOption.COPY_ATTRIBUTES);
        for (String node : List.of("n1", "n2")) {
            String start = run(node, "fulcrum join n1:7900").lines().toList().getLast();
            run(node, "setsid " + start + " >log 2>&1 &");
            Waits.until(
                    node + " is up",
                    TIMEOUT,
                    () -> run(node, "cat log || true").contains(" is up"),
                    () -> run(node, "cat log"));
        }
        Waits.until(
                "n1 sees n2", TIMEOUT, () -> run("n1", "fulcrum nodes --json").contains(".2:7901"));
        run("n1", "fulcrum policy automation=manual");
    }

    @AfterAll
    void endNodesOfTheUser() {
        for (String node : List.of("n1", "n2")) {
            lab.exec(node, "pkill", "-KILL", "--uid", "41000").requireSuccess();
        }
    }

    @Test
    void programMovesIntoAUserNamespaceAndComesHomeForAWriter() throws IOException {
        Process program = lab.startCommand(
                "n1",
                asUser(
                        41_000,
                        "echo old >data; timeout 600 fulcrum run -- /usr/bin/python3 -c '" + PROGRAM + "' 2>&1"));
        String pid = program.inputReader().readLine();
        run("n1", "fulcrum migrate " + pid + " n2");
        assertEquals("41000 child old", ask(program));
        assertEquals("41000 41000 1\n", run("n2", "xargs </proc/$(pgrep -u 41000 -x python3)/uid_map"));
        assertEquals(
                Optional.empty(), LabNode.of(lab, "n1").process("n1", Integer.parseInt(pid)), "at the node of root");
        run("n1", "echo new 1<>data");
        assertEquals("41000 child new", ask(program));
        program.getOutputStream().close();
        assertEquals(0, program.onExit().join().exitValue());
    }

    @SecondTier
    @Test
    void programThatTheNodeMayNotTraceIsRefusedWithTheCause() throws IOException {
        // The kernel forbids tracing a program whose file the user cannot read.
        Process program = lab.startCommand(
                "n1", asUser(41_000, "install -m 100 /bin/sh closed; fulcrum run -- ./closed -c 'echo $$; read line'"));
        String refusal = run("n1", "! fulcrum migrate " + program.inputReader().readLine() + " n2 2>&1");
        program.getOutputStream().close();
        assertTrue(refusal.contains("a node without root may not trace"), refusal);
    }

    @SecondTier
    @Test
    void jobMoveIsRefusedWithTheCause() throws IOException {
        Process job = lab.startCommand("n1", asUser(41_000, "fulcrum run -- sh -c 'echo $FULCRUM_JOB; exec cat'"));
        String refusal =
                run("n1", "! fulcrum migrate --job " + job.inputReader().readLine() + " n2 2>&1");
        assertTrue(refusal.contains("n1 runs without root, so it cannot move whole jobs"), refusal);
        assertEquals("", ask(job));
        Lab.awaitResult(job, TIMEOUT).requireSuccess();
    }

    private static String ask(Process program) throws IOException {
        program.outputWriter().append('\n').flush();
        return program.inputReader().readLine();
    }

    @SecondTier
    @Test
    void jobStartsOnTheOtherNode() {
        run("n1", "fulcrum cordon n1");
        try {
            assertEquals("n2\n", run("n1", "cd /usr; fulcrum run --home best -- hostname 2>&1"));
        } finally {
            run("n1", "fulcrum undrain n1");
        }
    }

    @SecondTier
    @Test
    void doctorListsWhatIsMissing() {
        String report = run("n2", "fulcrum doctor");
        for (String expected : List.of(
                "only programs of its own user",
                "without a memory limit",
                "n1 reaches this machine",
                ":7903/metrics")) {
            assertTrue(report.contains(expected), report);
        }
    }

    @SecondTier
    @Test
    void runDirectoryOfAnotherUserIsNotUsed() {
        run("n2", "mkdir -m 777 /tmp/fulcrum-41001; touch /tmp/fulcrum-41001/fulcrum.sock");
        String nodes = lab.exec("n2", asUser(41_001, "fulcrum run -- true; fulcrum nodes --json"))
                .requireSuccess();
        assertTrue(nodes.contains(":7801"), nodes);
        Lab.CommandResult node = lab.exec("n2", asUser(41_001, "fulcrum node --config /dev/null"));
        assertTrue(node.errors().contains("must be a directory of this user"), node.errors());
    }
}
