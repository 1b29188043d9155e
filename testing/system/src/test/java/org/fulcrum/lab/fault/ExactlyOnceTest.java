package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Kills the runtime of the home node while mirrors execute calls for a program that is away. A call that ends before
 * the next runtime is running must not be executed again by that runtime.
 */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.home")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExactlyOnceTest {
    private static final int MAX_RUNS = 5;
    private static final int LINES = 200_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * About 90 KB. This is more than the {@code cat} between the pipes can buffer, so the {@code cat} must empty the
     * pipe for which the write waits. It is less than the contents of two full pipes.
     */
    private static final int FIRST_LINES = 17_000;

    /** Beginnings of /proc/PID/syscall: the numbers of read(2), write(2) and nanosleep(2). */
    private static final String READ = "0 ";

    private static final String WRITE = "1 ";
    /** A mirror without a runtime sleeps after it has finished its call. */
    private static final String SLEEP = "35 ";

    private final Lab lab;
    private final LabNode home;
    private final NodeRuntime homeRuntime;

    ExactlyOnceTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
        homeRuntime = new NodeRuntime(lab, "n1");
    }

    /** Starts a program between two pipes. The program writes its process id to {@code pidFile}. */
    private Process startBetweenPipes(String inputCommand, String program, Path pidFile, String outputPipe)
            throws IOException {
        String writePid = "echo $$ >/tmp/new; mv /tmp/new /tmp/" + pidFile.getFileName();
        Process shell = lab.startCommand(
                "n1",
                "sh",
                "-c",
                inputCommand + " | sh -c '" + writePid + "; exec fulcrum run -- " + program + "'" + outputPipe);
        shell.outputWriter().close();
        return shell;
    }

    private int awaitManaged(Path pidFile) {
        Waits.until(
                "the program is managed",
                TIMEOUT,
                () -> Files.exists(pidFile)
                        && home.process("n1", readPid(pidFile)).isPresent());
        return readPid(pidFile);
    }

    private static int readPid(Path file) {
        return Integer.parseInt(read(file));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Moves a program to n2. First waits until the program has replaced its launcher: a launcher that was moved would
     * return home to start the program. Also waits until n2 answers, because an earlier test may have restarted the
     * runtime of n1.
     */
    private void move(int pid) {
        Waits.until(
                "the program has replaced its launcher",
                TIMEOUT,
                () -> !read(home.file("/proc/" + pid + "/comm")).equals("fulcrum-run"));
        Waits.until("n2 answers", TIMEOUT, () -> home.answersPreflight(pid, "n2"));
        JsonObject answer = home.migrate(pid, "n2");
        assertTrue(answer.toString().contains("moved"), answer::toString);
    }

    /** Waits until the first thread of a process, such as a deputy, executes the system call with this number. */
    private void awaitCall(int pid, String callNumber) {
        Waits.until(
                "process " + pid + " executes system call " + callNumber,
                TIMEOUT,
                () -> lab.exec("n1", "cat", "/proc/" + pid + "/syscall").text().startsWith(callNumber),
                () -> currentCalls(pid));
    }

    /** Returns the system calls that the threads of a process are executing. */
    private String currentCalls(int pid) {
        return lab.exec("n1", "sh", "-c", "tail -v -n +1 /proc/" + pid + "/task/*/syscall")
                .text();
    }

    @Test
    void readIsExecutedOnceWhenHomeRuntimeIsKilled() throws IOException, InterruptedException {
        Path pidFile = home.file("/tmp/reader.pid");
        lab.exec("n1", "mkfifo", "/tmp/in").requireSuccess();
        Process cat = startBetweenPipes("cat /tmp/in", "cat", pidFile, "");
        try (OutputStream in = Files.newOutputStream(home.file("/tmp/in"))) {
            int pid = awaitManaged(pidFile);
            move(pid);
            awaitCall(pid, READ);
            homeRuntime.kill();
            homeRuntime.awaitEnd();
            in.write("read when nobody was there\n".getBytes(StandardCharsets.US_ASCII));
            awaitCall(pid, SLEEP);
            in.write("read afterwards\n".getBytes(StandardCharsets.US_ASCII));
            homeRuntime.start("n2", "n3");
        }
        try (BufferedReader output = cat.inputReader()) {
            assertEquals(
                    List.of("read when nobody was there", "read afterwards"),
                    output.lines().toList());
        }
        assertEquals(0, cat.waitFor());
    }

    @Test
    void writeIsExecutedOnceWhenHomeRuntimeIsKilled() throws IOException, InterruptedException {
        Path pidFile = home.file("/tmp/writer.pid");
        lab.exec("n1", "mkfifo", "/tmp/out").requireSuccess();
        String outputPipe = " | sh -c 'echo $$ >/tmp/cat.pid; exec cat >/tmp/out'";
        Process seq = startBetweenPipes("true", "seq " + LINES, pidFile, outputPipe);
        try (BufferedReader out = new BufferedReader(
                new InputStreamReader(Files.newInputStream(home.file("/tmp/out")), StandardCharsets.US_ASCII))) {
            int pid = awaitManaged(pidFile);
            // This cat waits as soon as the pipe behind it is full. Then the pipe in front of it fills up, too.
            awaitCall(readPid(home.file("/tmp/cat.pid")), WRITE);
            move(pid);
            awaitCall(pid, WRITE);
            homeRuntime.kill();
            homeRuntime.awaitEnd();
            List<String> firstLines =
                    IntStream.range(0, FIRST_LINES).mapToObj(i -> readLine(out)).toList();
            awaitCall(pid, SLEEP);
            homeRuntime.start("n2", "n3");
            List<String> otherLines = out.lines().toList();
            assertEquals(LINES, firstLines.size() + otherLines.size());
            assertEquals(String.valueOf(firstLines.size() + 1), otherLines.getFirst());
            assertEquals(String.valueOf(LINES), otherLines.getLast());
        }
        assertEquals(0, seq.waitFor());
    }

    /**
     * Ten threads are writing, sending and receiving 512 KiB each when the runtime of their home node is killed. In one
     * of about 20 runs, the runtime itself is reading a pipe at that moment. The program is then lost by design
     * (docs/engineers/system-calls.md, "Exactly-once execution"), and such a run says nothing about long transfers.
     */
    @Test
    void longTransfersAreCompletedWhenHomeRuntimeIsKilled() throws IOException {
        Programs.compile(home, "lasting");
        for (int i = 0; i < MAX_RUNS; i++) {
            ProgramRun run = new ProgramRun(lab, home, "lasts" + i, "$UNTIL | $START ../lasting", ProgramRun.Start.RUN);
            int pid = run.pid(TIMEOUT);
            move(pid);
            homeRuntime.kill();
            homeRuntime.awaitEnd();
            homeRuntime.start("n2", "n3");
            ProgramRun.Outcome outcome = run.finish();
            if (!NodeRuntime.reportsLossInCall(lab, "n1", pid)) {
                assertEquals("", outcome.errors());
                assertEquals(0, outcome.status());
                return;
            }
        }
        fail("the program was lost in a call in all " + MAX_RUNS + " runs");
    }

    private static String readLine(BufferedReader out) {
        try {
            return String.valueOf(out.readLine());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
