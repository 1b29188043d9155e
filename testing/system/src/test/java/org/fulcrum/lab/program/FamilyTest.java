package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Terminal;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests parents and children on different nodes, and a shell that controls a job on another node. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.home")
@Tag("runtime.guest")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FamilyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Lab lab;
    private final LabNode home;

    FamilyTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    private static void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition);
    }

    private String location(int pid) {
        Optional<JsonObject> process = home.process("n1", pid);
        return process.map(p ->
                        p.get("node").getAsString() + " " + p.get("residency").getAsString())
                .orElse("not managed");
    }

    private void move(int pid, String node) {
        JsonObject result = home.migrate(pid, node).getAsJsonObject("result");
        assertEquals("moved", result.get("outcome").getAsString(), result::toString);
    }

    /**
     * A child at the home node sends a signal and then writes to a pipe. Its parent runs on another node. When the
     * parent has read from the pipe, the signal must already be pending.
     */
    @SecondTier
    @Test
    void signalArrivesBeforeDataWrittenAfterIt() throws IOException {
        String program = """
                import os, signal, sys
                signals = [signal.SIGUSR2]
                signal.pthread_sigmask(signal.SIG_BLOCK, signals)
                questions, ask = os.pipe()
                answers, reply = os.pipe()
                if os.fork() == 0:
                    os.close(ask)
                    while os.read(questions, 1):
                        os.kill(os.getppid(), signal.SIGUSR2)
                        os.write(reply, b"x")
                    os._exit(0)
                print(os.getpid(), flush=True)
                sys.stdin.readline()
                late = 0
                for number in range(1500):
                    os.write(ask, b"x")
                    os.read(answers, 1)
                    late += signal.SIGUSR2 not in signal.sigpending()
                    signal.sigwait(signals)
                print(late, "late", flush=True)
                """;
        Process process = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", program);
        BufferedReader output = process.inputReader();
        BufferedWriter input = process.outputWriter();
        move(Integer.parseInt(output.readLine()), "n2");
        input.write("begin\n");
        input.flush();
        assertEquals("0 late", output.readLine());
    }

    /** A program that is away creates the child. Afterwards, parent and child run on different nodes. */
    @Test
    void childIsManagedAndMovesWithoutItsParent() throws IOException {
        String program = """
                import os, sys
                print(os.getpid(), flush=True)
                sys.stdin.readline()
                child = os.fork()
                if child == 0:
                    for number in range(3):
                        print(sys.stdin.readline().strip(), number, os.getppid(), flush=True)
                    os._exit(3)
                print(child, flush=True)
                print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)
                """;
        Process process = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", program);
        BufferedReader output = process.inputReader();
        BufferedWriter input = process.outputWriter();
        int parent = Integer.parseInt(output.readLine());
        move(parent, "n2");
        writeLine(input, "fork");
        int child = Integer.parseInt(output.readLine());
        until("the child is managed", () -> location(child).equals("n1 AT_HOME"));
        until("the fork has brought the parent home", () -> location(parent).equals("n1 AT_HOME"));
        move(child, "n3");
        move(parent, "n2");
        until(
                "each is where it was moved to",
                () -> location(parent).equals("n2 AWAY") && location(child).equals("n3 AWAY"));
        for (int number = 0; number < 3; number++) {
            writeLine(input, "line");
            assertEquals("line " + number + " " + parent, output.readLine());
        }
        assertEquals("3", output.readLine());
        until(
                "both have ended",
                () -> home.process("n1", child).isEmpty()
                        && home.process("n1", parent).isEmpty());
        process.destroy();
    }

    /**
     * The program forks twice, as daemons do. The started program has already ended when its grandchild becomes
     * visible.
     */
    @Test
    void daemonIsManagedAfterItsParentsHaveEnded() {
        String program = """
                import os, time
                if os.fork(): os._exit(0)
                os.setsid()
                if os.fork(): os._exit(0)
                for fd in range(3): os.dup2(os.open("/dev/null", os.O_RDWR), fd)
                open("/tmp/daemon.pid", "w").write(str(os.getpid()))
                number = 0
                while not os.path.exists("/tmp/daemon.stop"):
                    number += 1
                    open("/tmp/daemon.count", "w").write(str(number))
                    time.sleep(0.01)
                open("/tmp/daemon.end", "w").write("well")
                """;
        lab.exec("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", program)
                .requireSuccess();
        until(
                "the daemon has written its process id",
                () -> !readFile("/tmp/daemon.pid").isEmpty());
        int pid = Integer.parseInt(readFile("/tmp/daemon.pid"));
        until("the daemon is managed", () -> location(pid).equals("n1 AT_HOME"));
        move(pid, "n2");
        String count = readFile("/tmp/daemon.count");
        until(
                "the daemon continues to count",
                () -> !readFile("/tmp/daemon.count").equals(count));
        lab.exec("n1", "touch", "/tmp/daemon.stop").requireSuccess();
        until("the daemon has ended", () -> readFile("/tmp/daemon.end").equals("well"));
        until(
                "the home node knows that the daemon has ended",
                () -> location(pid).equals("not managed"));
    }

    private String readFile(String path) {
        Path file = home.file(path);
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeLine(BufferedWriter input, String line) throws IOException {
        input.write(line + "\n");
        input.flush();
    }

    /** Uses Ctrl-Z, bg, fg and Ctrl-C in a terminal. */
    @Test
    void shellControlsAJobOnAnotherNode() throws IOException {
        try (Terminal terminal = new Terminal(lab, "n1")) {
            terminal.type("""
                    fulcrum run -- /usr/bin/python3 -uc 'import os, time
                    print("pid", os.getpid())
                    for n in range(10**6): print("tick", n); time.sleep(0.05)'
                    """);
            int pid = Integer.parseInt(terminal.awaitText("\npid "));
            move(pid, "n2");
            int lastTick = Integer.parseInt(terminal.awaitText("\ntick "));
            terminal.type("\u001a");
            terminal.awaitText("Stopped");
            until("the job is stopped", () -> processState(pid) == 'T');
            terminal.type("bg\n");
            terminal.awaitText("\ntick ");
            until("the job is at home", () -> location(pid).equals("n1 AT_HOME"));
            move(pid, "n3");
            terminal.type("fg\n");
            terminal.awaitText("import os");
            terminal.awaitText("\ntick ");
            terminal.type("\u001a");
            terminal.awaitText("Stopped");
            terminal.type("fg\n");
            terminal.awaitText("import os");
            assertTrue(
                    Integer.parseInt(terminal.awaitText("\ntick ")) > lastTick,
                    "the job must continue to count from its last number");
            until("the job is at home again", () -> location(pid).equals("n1 AT_HOME"));
            move(pid, "n2");
            terminal.type("\u0003");
            terminal.awaitText("KeyboardInterrupt");
            terminal.type("echo status $?\n");
            assertEquals("130", terminal.awaitText("\nstatus "));
        }
    }

    private char processState(int pid) {
        return lab.exec("n1", "sh", "-c", "sed 's/.*) //' /proc/" + pid + "/stat")
                .requireSuccess()
                .charAt(0);
    }
}
