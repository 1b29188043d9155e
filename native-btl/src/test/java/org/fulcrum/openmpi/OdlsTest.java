package org.fulcrum.openmpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.openmpi.Mpirun.Run;
import org.fulcrum.testing.SecondTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how Open MPI starts ranks, with and without a runner. In most tests, a script replaces the launcher as the
 * runner, and logs its arguments.
 */
@DisabledIf(value = "org.fulcrum.openmpi.Mpirun#isVersion5", disabledReason = "Open MPI 5 has no such component")
class OdlsTest {
    private static final Path LAUNCHER = Path.of("target/native/fulcrum-run").toAbsolutePath();
    private static final Path SPAWNS = Path.of("src/test/c/spawns.c").toAbsolutePath();

    @TempDir
    Path directory = Path.of("");

    private @Nullable Mpirun mpirun;

    @BeforeEach
    void createRunner() throws Exception {
        mpirun = new Mpirun(directory);
        script(
                "bin/runner",
                "printf '%s\\n' \"$OMPI_COMM_WORLD_RANK $*\" >> '" + directory + "/log'",
                "while [ \"$1\" != -- ]; do shift; done",
                "shift",
                "exec \"$@\"");
    }

    @AfterEach
    void stop() throws Exception {
        mpirun().close();
    }

    @Test
    void runnerStartsEachRankOnce() throws Exception {
        Run run = wrapped("-n", "2", "sh", "-c", "echo $# $1 $2", "sh", "a  b", "");
        assertEquals("2 a b\n".repeat(2), run.output(), run::toString);
        assertEquals(0, run.status());
        String words = " -- /usr/bin/sh -c echo $# $1 $2 sh a  b ";
        assertEquals(List.of("0" + words, "1" + words), log());
    }

    @Test
    void rankReplacesTheRunnerProcess() throws Exception {
        Run run = wrapped("-n", "1", "sh", "-c", "echo $OMPI_COMM_WORLD_RANK; ps -o comm= -p $PPID");
        assertEquals("0\nmpirun\n", run.output(), run::toString);
    }

    @Test
    void mcaOptionsArePassedToTheRunner() throws Exception {
        assertEquals(
                0,
                wrapped("--mca", "odls_fulcrum_no_auto", "1", "-n", "1", "true").status());
        assertEquals(
                0,
                wrapped(
                                "--mca",
                                "odls_fulcrum_other_clusters",
                                "1",
                                "--mca",
                                "odls_fulcrum_best",
                                "1",
                                "-n",
                                "1",
                                "true")
                        .status());
        assertEquals("0 --no-auto -- /usr/bin/true", log().getFirst());
        assertEquals("0 --other-clusters --best -- /usr/bin/true", log().getLast());
    }

    @Test
    void mpirunReturnsTheExitStatusOfTheRank() throws Exception {
        assertEquals(7, wrapped("-n", "2", "sh", "-c", "exit 7").status());
        assertEquals(128 + 11, wrapped("-n", "1", "sh", "-c", "kill -SEGV $$").status());
    }

    @Test
    void programRunsNormallyWithoutRunner() throws Exception {
        Run run = mpirun().run("-n", "1", "echo", "ran");
        assertEquals("ran\n", run.output(), run::toString);
        assertEquals("", run.errors());
        assertEquals(List.of(), log());
    }

    @Test
    void programIsFoundWhereMpirunWouldFindIt() throws Exception {
        script("here", "echo here $1");
        script("else where/there", "echo there");
        for (List<String> command : List.of(
                List.of("here", "x"),
                List.of("./here", "x"),
                List.of(directory + "/here", "x"),
                List.of("-wdir", directory + "/bin", "../here", "x"))) {
            Run run = wrapped(with(List.of("-n", "1"), command));
            assertEquals("here x\n", run.output(), run::toString);
        }
        for (List<String> command : List.of(
                List.of("--path", directory + "/else where", "there"),
                List.of("-x", "PATH=" + directory + "/else where:/usr/bin:/bin", "there"),
                List.of("-wdir", directory + "/else where", "there"))) {
            Run run = wrapped(with(List.of("-n", "1"), command));
            assertEquals("there\n", run.output(), run::toString);
        }
        assertEquals(7, log().size());
    }

    @Test
    void mpirunReportsMissingProgramOrDirectory() throws Exception {
        Run wrapped = wrapped("-n", "1", "no-such-program");
        assertTrue(wrapped.errors().contains("Executable: no-such-program"), wrapped::toString);
        assertEquals(mpirun().run("-n", "1", "no-such-program").status(), wrapped.status());
        Run noDirectory = wrapped("-wdir", "/no/such/directory", "-n", "1", "true");
        assertTrue(noDirectory.errors().contains("/no/such/directory"), noDirectory::toString);
        assertNotEquals(0, noDirectory.status());
        assertEquals(List.of(), log());
    }

    @Test
    void jobFailsWhenRunnerIsMissing() throws Exception {
        Run run = mpirun().run("--mca", "odls_fulcrum_runner", "/no/such/runner", "-n", "1", "echo", "ran");
        assertEquals("", run.output());
        assertNotEquals(0, run.status());
        assertTrue(run.errors().contains("/no/such/runner"), run::toString);
    }

    @Test
    void runnerIsFoundInThePath() throws Exception {
        String path = directory.resolve("bin") + ":" + System.getenv("PATH");
        Run run = mpirun().run("-x", "PATH=" + path, "--mca", "odls_fulcrum_runner", "runner", "-n", "1", "true");
        assertEquals(0, run.status(), run::toString);
        assertEquals(List.of("0 -- /usr/bin/true"), log());
    }

    @Test
    void programWithRunnerIsNotWrappedAgain() throws Exception {
        for (String runner : List.of(directory + "/bin/runner", "bin/runner")) {
            assertEquals(
                    0, wrapped("-n", "1", runner, "--no-auto", "--", "true").status());
        }
        assertEquals(List.of("0 --no-auto -- true", "0 --no-auto -- true"), log());
    }

    @SecondTier
    @Test
    void eachProgramOfAJobIsWrapped() throws Exception {
        Run run = wrapped("--oversubscribe", "-n", "1", "echo", "a", ":", "-n", "2", "printf", "b\\n");
        assertEquals(List.of("a", "b", "b"), run.lines(), run::toString);
        assertEquals(List.of("0 -- /usr/bin/echo a", "1 -- /usr/bin/printf b\\n", "2 -- /usr/bin/printf b\\n"), log());
    }

    /**
     * Turns off the threads with which Open MPI starts 32 or more ranks. With these threads, Open MPI 4.1 can wait
     * forever for a rank that ends immediately.
     */
    @SecondTier
    @Test
    void manyRanksAreWrappedOnceEach() throws Exception {
        Run run = wrapped("--mca", "odls_base_num_threads", "0", "--oversubscribe", "-n", "40", "echo", "ran");
        assertEquals("ran\n".repeat(40), run.output(), run::toString);
        assertEquals(40, log().stream().distinct().count());
        assertEquals(40, log().size());
    }

    /** The other hosts are this machine with other host names. Their environment is as small as with ssh. */
    @Test
    void ranksOnOtherHostsAreWrappedThere() throws Exception {
        script(
                "bin/agent",
                "host=$1",
                "shift",
                "exec env -i PATH=\"$PATH\" HOME=\"$HOME\" unshare --map-root-user --uts \\",
                "    sh -c 'hostname \"$1\"; shift; exec sh -c \"$*\"' sh \"$host\" \"$@\"");
        mpirun().startNode("{\"ok\":true,\"hosts\":\"other3:2 other1:1\"}\n");
        Run run = wrapped("--mca", "plm_rsh_agent", directory + "/bin/agent", "-n", "3", "sh", "-c", "exec hostname");
        assertEquals(0, run.status(), run::toString);
        assertEquals(List.of("other1", "other3", "other3"), run.lines());
        String words = " -- /usr/bin/sh -c exec hostname";
        assertEquals(List.of("0" + words, "1" + words, "2" + words), log());
    }

    @SecondTier
    @Test
    void spawnedRanksAreWrappedToo() throws Exception {
        Run compiled =
                mpirun().execute(List.of("mpicc", "-Wall", "-Wextra", "-Werror", "-o", "spawns", SPAWNS.toString()));
        assertEquals(0, compiled.status(), compiled::toString);
        Run run = wrapped("--oversubscribe", "--mca", "btl", "tcp,self", "-n", "1", "./spawns");
        assertEquals(0, run.status(), run::toString);
        assertEquals(List.of("2 children", "child 0", "child 1"), run.lines());
        assertEquals(List.of("0 -- ./spawns", "0 -- ./spawns", "1 -- ./spawns"), log());
    }

    @Test
    void launcherRegistersEachRankAtTheNode() throws Exception {
        mpirun().startNode("{\"ok\":true,\"environment\":[\"HELD=yes\"]}\n");
        Run run = mpirun().run(with(
                List.of("--mca", "odls_fulcrum_runner", LAUNCHER.toString(), "--mca", "odls_fulcrum_no_auto", "1"),
                List.of("-host", Mpirun.host() + ":2", "-n", "2", "sh", "-c", "echo $$ $HELD; exit 3")));
        assertEquals(3, run.status(), run::toString);
        List<String> expected = run.lines().stream()
                .map(line -> "{\"verb\":\"register\",\"pid\":" + line.replace(" yes", "") + ",\"auto\":false}")
                .toList();
        assertEquals(expected, mpirun().requests().stream().sorted().toList(), run::toString);
        assertEquals(2, expected.size());
    }

    @Test
    void refusalByTheNodeEndsTheJob() throws Exception {
        mpirun().startNode("{\"ok\":false,\"code\":\"not-yours\",\"message\":\"not today\"}\n");
        Run run = mpirun().run(with(
                List.of("--mca", "odls_fulcrum_runner", LAUNCHER.toString(), "--mca", "ras_fulcrum_enable", "0"),
                List.of("-n", "1", "echo", "ran")));
        assertEquals(1, run.status(), run::toString);
        assertFalse(run.output().contains("ran"));
        assertTrue(run.errors().contains("refused: not today"), run::toString);
    }

    @Test
    void missingDefaultComponentIsReported() throws Exception {
        Run run = wrapped("--mca", "odls", "fulcrum", "-n", "1", "echo", "ran");
        assertNotEquals(0, run.status());
        assertTrue(run.errors().contains("requires the odls component default"), run::toString);
        assertEquals(
                0,
                wrapped("--mca", "odls", "fulcrum,default", "-n", "1", "true").status());
        assertEquals(List.of("0 -- /usr/bin/true"), log());
    }

    /** Open MPI finds a preloaded program on the other host by its name, so the command must not change. */
    @Test
    void preloadedProgramIsNotWrapped() throws Exception {
        Run run = wrapped("--preload-binary", "-n", "1", "/usr/bin/true");
        assertTrue(run.errors().contains("because the program was preloaded"), run::toString);
        assertEquals(List.of(), log());
    }

    /** Runs mpirun with the script as the runner. */
    private Run wrapped(String... arguments) throws Exception {
        return mpirun().run(
                        with(List.of("--mca", "odls_fulcrum_runner", directory + "/bin/runner"), List.of(arguments)));
    }

    private static String[] with(List<String> first, List<String> then) {
        return Stream.concat(first.stream(), then.stream()).toArray(String[]::new);
    }

    /** Returns the arguments of all calls of the runner, each after the number of the rank. */
    private List<String> log() throws IOException {
        Path log = directory.resolve("log");
        return Files.exists(log) ? Files.readAllLines(log).stream().sorted().toList() : List.of();
    }

    private void script(String name, String... lines) throws IOException {
        Path script = directory.resolve(name);
        Files.createDirectories(script.resolveSibling(""));
        List<String> text = new ArrayList<>(List.of("#!/bin/sh"));
        text.addAll(List.of(lines));
        Files.write(script, text);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Mpirun mpirun() {
        return Objects.requireNonNull(mpirun);
    }
}
