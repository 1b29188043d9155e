package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.lab.MpiPrograms;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the programs for Open MPI on this machine, without Fulcrum. They must have the right results, and must detect
 * errors. These tests need neither root nor a lab, but they need the packages that {@code ./fulcrum} installs for the
 * lab.
 */
@SecondTier
@Tag("lab")
@Tag("lab.programs.mpi")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MpiProgramsTest {
    private static final long MAX_SECONDS = 60;

    /** Line that {@code exchange} prints every 5 s while it runs. */
    private static final String PROGRESS = "exchange: \\d+ messages, \\S+ MB, \\S+ s";

    private static final List<Integer> RANKS = List.of(1, 2, 4);

    /**
     * Number of messages. With so many, some are much longer than the limit from which Open MPI asks the receiver
     * before it sends.
     */
    private static final String MESSAGES = "30000";

    private final Path directory;

    MpiProgramsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    void compile() throws IOException {
        MpiPrograms.compile(directory);
    }

    @ParameterizedTest
    @CsvSource({"1, vader", "2, vader", "4, vader", "4, tcp"})
    void everyMessageArrivesOnce(int ranks, String transport) throws Exception {
        RunResult result = run(ranks, transport, "exchange", "--messages", MESSAGES);
        assertEquals(0, result.status(), result::toString);
        assertTrue(
                result.output().startsWith("exchange: ranks=" + ranks + " messages=" + MESSAGES + " "),
                result::toString);
        assertTrue(result.output().endsWith(" errors=0\n"), result::toString);
        assertTrue(result.errors().lines().allMatch(line -> line.matches(PROGRESS)), result::toString);
    }

    @Test
    void exchangeWorksWithSeveralThreads() throws Exception {
        RunResult result = run(2, "vader", "exchange", "--messages", MESSAGES, "--threads", "3", "--seed", "7");
        assertEquals(0, result.status(), result::toString);
        assertTrue(result.output().contains(" messages=" + MESSAGES + " "), result::toString);
    }

    @Test
    void exchangeEndsAfterTheGivenTime() throws Exception {
        RunResult result = run(4, "vader", "exchange", "--messages", "1000000000000", "--seconds", "0.5");
        assertEquals(0, result.status(), result::toString);
        assertTrue(result.output().endsWith(" errors=0\n"), result::toString);
        assertNotEquals(0, readNumber(result, "messages"));
    }

    @ParameterizedTest
    @CsvSource({
        "corrupt, named, 'bytes differ, the first at 63 is'",
        "corrupt, persistent, 'bytes differ, the first at 63 is'",
        "double, named, 'it is that with sequence'",
        "double, any-source, 'it is that with sequence'",
        "swap, any-tag, 'it is that with sequence'",
        "swap, any, 'it is that with sequence'",
        "drop, probed, 'it is that with sequence'",
        "drop, persistent, 'lost: expected'",
    })
    void exchangeReportsInjectedFaults(String fault, String lane, String expectedError) throws Exception {
        // One rank can be paused for up to 2 s while the other rank runs and waits for messages.
        RunResult result =
                run(2, "vader", "exchange", "--messages", "4000", "--patience", "3", "--inject", fault + ":" + lane);
        assertEquals(1, result.status(), result::toString);
        assertTrue(
                result.errors().contains("exchange: rank 0, thread 0, from rank 1, lane " + lane + ", sequence "),
                result::toString);
        assertTrue(result.errors().contains(expectedError), result::toString);
    }

    @Test
    void pingpongPrintsOneRowPerMessageSize() throws Exception {
        Path file = directory.resolve("measure");
        Files.writeString(file, "");
        RunResult result = run(
                2,
                "vader",
                "pingpong",
                "--json",
                "--wait",
                file.toString(),
                "--sizes",
                "1,4096,300000",
                "--seconds-per-size",
                "0.05");
        assertEquals(0, result.status(), result::toString);
        assertTrue(result.output().startsWith("ready\n"), result::toString);
        JsonObject json = JsonParser.parseString(result.output().substring("ready\n".length()))
                .getAsJsonObject();
        List<Integer> sizes = new ArrayList<>();
        for (var element : json.getAsJsonArray("rows")) {
            JsonObject row = element.getAsJsonObject();
            sizes.add(row.get("bytes").getAsInt());
            double best = row.get("bestMicros").getAsDouble();
            double median = row.get("medianMicros").getAsDouble();
            assertTrue(
                    0 < best && best <= median && median <= row.get("p95Micros").getAsDouble(), result::toString);
            double rate = sizes.getLast() / median;
            double rounding = 0.001 + rate / 100;
            assertEquals(rate, row.get("megabytesPerSecond").getAsDouble(), rounding, result::toString);
            // On a busy machine, the rate for single bytes can be below the last printed digit.
            assertTrue(
                    sizes.getLast() == 1 || row.get("streamMegabytesPerSecond").getAsDouble() > 0, result::toString);
        }
        assertEquals(List.of(1, 4096, 300000), sizes);
    }

    @ParameterizedTest
    @CsvSource({"ep, sums=(\\S+)", "cg, first=(\\S+)", "mg, rate=(\\S+)"})
    void kernelResultsDoNotDependOnTheNumberOfRanks(String kernel, String resultPattern) throws Exception {
        List<String> results = new ArrayList<>();
        for (int ranks : RANKS) {
            RunResult result = run(ranks, "vader", kernel, "--size", "S");
            assertEquals(0, result.status(), result::toString);
            assertTrue(result.output().startsWith(kernel + ": ranks=" + ranks + " size=S seconds="), result::toString);
            assertTrue(result.output().contains(" verified=yes "), result::toString);
            Matcher matcher = Pattern.compile(resultPattern).matcher(result.output());
            assertTrue(matcher.find(), result::toString);
            results.add(matcher.group(1));
        }
        assertEquals(1, results.stream().distinct().count(), results::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exchange --messages none", "pingpong --sizes 0", "ep --size X", "cg --sise S", "mg"})
    void badArgumentsEndWithStatus2(String line) throws Exception {
        RunResult result = run(2, "vader", line.split(" "));
        assertEquals(2, result.status(), result::toString);
        assertTrue(result.errors().contains("usage: "), result::toString);
    }

    /** Result of a run. */
    private record RunResult(int status, String output, String errors) {}

    private static long readNumber(RunResult result, String name) {
        Matcher matcher = Pattern.compile(" " + name + "=(\\d+)").matcher(result.output());
        assertTrue(matcher.find(), result::toString);
        return Long.parseLong(matcher.group(1));
    }

    /** Runs a program with this number of ranks. */
    private RunResult run(int ranks, String transport, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("mpirun", "--bind-to", "none", "--oversubscribe"));
        command.addAll(List.of("--mca", "btl", transport + ",self", "--mca", "pml", "ob1"));
        command.addAll(List.of(
                "-n", Integer.toString(ranks), directory.resolve(words[0]).toString()));
        command.addAll(List.of(words).subList(1, words.length));
        Path output = directory.resolve("output");
        Path errors = directory.resolve("errors");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
        builder.environment().put("OMPI_ALLOW_RUN_AS_ROOT", "1");
        builder.environment().put("OMPI_ALLOW_RUN_AS_ROOT_CONFIRM", "1");
        // Ranks that wait poll in a loop, and there may be fewer processors than ranks.
        builder.environment().put("OMPI_MCA_mpi_yield_when_idle", "1");
        // By default, hwloc connects to all X servers of the machine, and waits for them without a timeout.
        builder.environment().put("HWLOC_COMPONENTS", "-gl");
        Process process = builder.start();
        if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
            List<ProcessHandle> started = process.descendants().toList();
            String wait = Files.readString(Path.of("/proc", Long.toString(process.pid()), "wchan"));
            process.destroyForcibly();
            started.forEach(ProcessHandle::destroyForcibly);
            throw new AssertionError(command + " did not end within " + MAX_SECONDS + " s; it has " + started.size()
                    + " ranks, waits in " + wait + ", and wrote "
                    + Files.readString(output) + Files.readString(errors));
        }
        return new RunResult(process.exitValue(), Files.readString(output), Files.readString(errors));
    }
}
