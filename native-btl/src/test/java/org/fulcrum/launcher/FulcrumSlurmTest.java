package org.fulcrum.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.testing.NativeCode;
import org.fulcrum.testing.Sanitized;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the proxy of batch scripts with a fake node. */
@Tag("native-btl.slurm")
@Sanitized
class FulcrumSlurmTest {
    private static final Path PROGRAM = NativeCode.program("fulcrum-slurm");

    @TempDir
    Path directory = Path.of("");

    /** Starts a script as Slurm starts a batch task. */
    private FakeNode.Run runBatch(FakeNode node, String variable, String body) throws Exception {
        Path script = Files.writeString(directory.resolve("script"), body);
        return node.run(List.of(
                "env",
                variable,
                "setsid",
                "sh",
                "-c",
                "SLURM_TASK_PID=$$ exec $0 '/bin/sh -u' $1 one",
                PROGRAM.toString(),
                script.toString()));
    }

    @Test
    void scriptRunsSilentlyWithoutANode() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            FakeNode.Run run = runBatch(node, "A=1", "echo $1 $-; exit 7");

            assertEquals(List.of(7, "one u\n", ""), List.of(run.status(), run.output(), run.errors()));
        }
    }

    @ParameterizedTest
    @CsvSource({"'', script", "-, child script"})
    void signalReachesTheScriptOrItsGroup(String prefix, String receivers) throws Exception {
        String body = "trap 'echo script; stop=1' USR1; stop=0; cd " + directory
                + "; (trap 'echo child >child; exit' USR1; touch ready; while :; do sleep 0.01; done) 2>/dev/null &\n"
                + "until [ -e ready ]; do sleep 0.01; done; kill -USR1 " + prefix + "$SLURM_TASK_PID\n"
                + "until [ $stop = 1 ]; do sleep 0.01; done; " + (prefix.isEmpty() ? "kill $!;" : "") + " wait";
        try (FakeNode node = new FakeNode(directory)) {
            FakeNode.Run run = runBatch(node, "A=1", body);

            assertEquals(
                    receivers,
                    (Files.exists(directory.resolve("child")) ? "child " : "")
                            + run.output().strip());
        }
    }

    /** The arguments are those that the first line of job_submit.lua gives to the link "bash". */
    @ParameterizedTest
    @CsvSource({"/own/bin, /own/bin", "'', none"})
    void scriptGetsItsOwnPathBack(String path, String expected) throws Exception {
        Path script = Files.writeString(
                directory.resolve("script"),
                "echo $1 $FULCRUM_FALLBACK; /bin/grep -z ^PATH= /proc/$$/environ || printf PATH=none");
        try (FakeNode node = new FakeNode(directory)) {
            FakeNode.Run run = node.run(List.of(
                    "env",
                    "FULCRUM_FALLBACK=code",
                    PROGRAM.toString(),
                    "-c",
                    "code",
                    path,
                    "/bin/sh",
                    script.toString(),
                    "one"));
            assertEquals("one\nPATH=" + expected, run.output().replace("\0", ""));
        }
    }

    @Test
    void requeuedScriptDoesNotStartAgain() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            node.answer("{\"ok\":true,\"status\":5}\n");

            FakeNode.Run run = runBatch(node, "SLURM_JOB_RESERVATION=fulcrum-j-abc", "echo started");

            assertEquals(List.of(5, ""), List.of(run.status(), run.output()));
            assertEquals("{\"verb\":\"job-state\",\"job\":\"j-abc\"}", node.question());
        }
    }

    @ParameterizedTest
    @CsvSource({"10m, no node at", "1-00:10:00, no node at", "10 MIN, no node at", "1/h, must be a time"})
    void scriptThatCannotBeProtectedRunsWithAWarning(String interval, String cause) throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            FakeNode.Run run = runBatch(node, "FULCRUM_PROTECT=" + interval, "grep SigBlk /proc/self/status; exit 7");
            assertEquals(
                    List.of(
                            7,
                            runBatch(node, "A=1", "grep SigBlk /proc/self/status")
                                    .output()),
                    List.of(run.status(), run.output()));
            assertTrue(run.errors().contains(cause) && run.errors().contains("it is unprotected"), run.errors());
        }
    }

    /** Starts the launcher as the proxy does. Checks the options that the node receives. */
    private void assertRequests(String interval, String paths, List<String> expectedPaths) throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            node.answer("{\"ok\":false}\n");
            FakeNode.Run run = node.run(List.of(
                    "env",
                    "--chdir=" + directory,
                    "FULCRUM_PROTECT=" + interval,
                    "FULCRUM_PROTECT_EXCEPT=" + paths,
                    PROGRAM.resolveSibling("fulcrum-run").toString(),
                    "--if-possible",
                    "--batch",
                    "--",
                    "true"));
            String expected = expectedPaths.stream()
                    .map(path -> HexFormat.of().formatHex(path.getBytes(StandardCharsets.UTF_8)) + ",")
                    .collect(Collectors.joining("", "\"protect\":\"" + interval + "\",\"protectExcept\":\"", "\""));
            assertTrue(node.question().contains(expected), node.question() + run);
        }
    }

    static Stream<String> workingOptions() throws Exception {
        return Files.readAllLines(Path.of("../testing/support/protection-options.csv")).stream()
                .filter(row -> row.endsWith(" true"));
    }

    @ParameterizedTest
    @MethodSource("workingOptions")
    void launcherPassesOnWhatThePluginAccepts(String row) throws Exception {
        String[] values = row.replace("'", "").split(", +");
        assertRequests(values[0], values[1], List.of(values[1].split(":")));
    }

    @ParameterizedTest
    @CsvSource({
        "new/deeper/logs/, new/deeper/logs",
        "link/new/logs, real/new/logs",
        "./new/./other/../logs, new/logs",
        "new/../link/logs, real/logs"
    })
    void exceptionMayBeCreatedByTheScript(String path, String resolved) throws Exception {
        Files.createSymbolicLink(directory.resolve("link"), Files.createDirectory(directory.resolve("real")));
        assertRequests("10m", path, List.of(directory.toRealPath() + "/" + resolved));
    }

    /** On NFS, a rollback replaces the output by a copy. */
    @Test
    void proxyWritesToTheFileThatHasReplacedItsOutput() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            node.answer("{\"ok\":true,\"moving\":true}\n");
            FutureTask<FakeNode.Run> proxy =
                    new FutureTask<>(() -> runBatch(node, "SLURM_JOB_RESERVATION=fulcrum-j-abc", "true"));
            Thread.startVirtualThread(proxy);
            assertTrue(node.question().contains("job-state"));
            Files.move(
                    Files.writeString(directory.resolve("copy"), "kept\n"),
                    directory.resolve("errors"),
                    StandardCopyOption.ATOMIC_MOVE);
            Files.delete(node.socket());
            node.answer("{\"ok\":true,\"status\":0}\n");
            assertTrue(
                    proxy.get().errors().startsWith("kept\nfulcrum: the job has continued"),
                    proxy.get().errors());
        }
    }

    @Test
    void scriptWithATotalTimeGetsAWarningWithoutANode() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            FakeNode.Run run = runBatch(node, "FULCRUM_TOTAL_TIME=90", "exit 7");
            assertTrue(run.status() == 7 && run.errors().contains("may end at its time limit"), run::toString);
        }
    }

    @Test
    void scriptDoesNotStartInPlaceOfAStoredJob() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            node.answer("{\"ok\":true,\"job\":\"\"}\n");
            FakeNode.Run run = runBatch(node, "FULCRUM_RESUME=j-abc", "echo started");
            assertEquals(List.of(69, ""), List.of(run.status(), run.output()));
        }
    }

    @Test
    void prologSucceedsWithoutANode() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            assertEquals(
                    0,
                    node.run(List.of("env", "SLURM_JOB_ID=1", PROGRAM.toString()))
                            .status());
        }
    }

    @Test
    void scriptStartsAgainAfterAnOrdinaryRequeue() throws Exception {
        try (FakeNode node = new FakeNode(directory)) {
            node.answer("{\"ok\":true,\"job\":\"\"}\n");
            assertEquals(
                    "started\n",
                    runBatch(node, "SLURM_RESTART_COUNT=1", "echo started").output());
            assertEquals("{\"verb\":\"slurm-start\"}", node.question());
        }
    }

    /** The proxy that waits ends at SIGTERM, and has started no script. */
    @ParameterizedTest
    @CsvSource({"queued, ''", "protected, ''", "running, started"})
    void withoutANodeTheTicketInSlurmDecides(String state, String output) throws Exception {
        Path squeue = Files.writeString(
                directory.resolve("squeue"),
                "#!/bin/sh\necho '8 fulcrum:job=j-b,state=held'\necho '7 fulcrum:job=j-a,state=" + state + "'\n"
                        + (output.isEmpty() ? "(sleep 1; kill $SLURM_TASK_PID) >/dev/null 2>&1 &\n" : ""));
        assertTrue(squeue.toFile().setExecutable(true));
        try (FakeNode node = new FakeNode(directory)) {
            assertEquals(
                    output,
                    runBatch(
                                    node,
                                    "-S SLURM_RESTART_COUNT=1 SLURM_JOB_ID=7 PATH=" + directory + ":/usr/bin",
                                    "echo started")
                            .output()
                            .strip());
        }
    }
}
