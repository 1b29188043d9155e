package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the demo to its end, and ends it in the way in which users often end it. */
@Tag("lab")
@Tag("packaging.demo")
@MeasuresLoad
class DemoTest {
    private static final String LAB = "t-demo";
    private static final Duration END_TIMEOUT = Duration.ofMinutes(2);
    private static final String STARTED_MESSAGE = "1. An MPI job starts";

    /**
     * The test kills {@code script}, which provides the terminal. The kernel then closes the terminal, as it does when
     * a user closes a window.
     */
    @Test
    @SecondTier
    void closingTheTerminalEndsTheDemoAndItsLab() throws IOException {
        Path repository = Checkout.own();
        String demo =
                repository.resolve("packaging/demo/demo.sh").toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder("script", "--quiet", "--command", demo, "/dev/null");
        builder.environment().put("FULCRUM_LAB", LAB);
        builder.environment().put("FULCRUM_JAVA_HOME", System.getProperty("java.home"));
        Process terminal = builder.start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(terminal.getInputStream(), StandardCharsets.UTF_8))) {
            String line = output.readLine();
            while (line != null && !line.contains(STARTED_MESSAGE)) {
                line = output.readLine();
            }
            assertNotNull(line, "the demo ended before its programs had started");
        } finally {
            terminal.destroyForcibly();
        }
        Waits.until(
                "the demo's processes end", END_TIMEOUT, () -> demoProcesses().isEmpty(), DemoTest::demoProcesses);
        assertFalse(Files.exists(Path.of("/var/lib/fulcrum-lab", LAB)), "the lab is still there");
    }

    @Test
    void clusterBalancesItselfInFourScenes() throws IOException {
        String output = play();

        assertTrue(
                output.matches(
                        "(?s).*== 1\\. .*from n1 to n2.*; measured [0-9].*== 2\\. .*n1 used \\d+ % of its memory.*== 3\\. .*a guest from site physics.*== 4\\. .*"),
                output);
        assertTrue(output.strip().endsWith("./fulcrum demo reboot, and ./fulcrum demo crash"), output);
    }

    @Test
    @SecondTier
    void jobsOutliveTheRebootOfTheirNodes() throws IOException {
        String output = play("reboot");

        assertTrue(
                output.matches("(?s).*the same workers continue.*ends without an error:\n[^\n]* errors=0\n.*"), output);
    }

    @Test
    @SecondTier
    void protectedJobSurvivesAPowerFailure() throws IOException {
        String output = play("crash");

        assertTrue(output.matches("(?s).*n3 has lost its power.*step 12: the sum is 78\n[^\n]* errors=0\n.*"), output);
        assertTrue(output.contains("as if it had run once:\nstep 1: "), output);
    }

    /** Returns the output of a demo, which must succeed without a warning, and with only its own packages. */
    private static String play(String... story) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "testing/runner/listed-programs.py",
                        "packaging/apt-packages.txt",
                        "packaging/demo/apt-packages.txt",
                        "--",
                        "packaging/demo/demo.sh",
                        "--once")
                .directory(Checkout.own().toFile())
                .redirectErrorStream(true);
        builder.command().addAll(List.of(story));
        builder.environment().keySet().removeAll(List.of("DISPLAY", "SHELL"));
        builder.environment().put("FULCRUM_LAB", LAB);
        builder.environment().put("FULCRUM_JAVA_HOME", System.getProperty("java.home"));
        String output = Lab.awaitResult(builder.start(), Duration.ofMinutes(8)).requireSuccess();
        assertFalse(output.matches("(?is).*(warning:|not found|has not stored).*"), output);
        return output;
    }

    /** Returns all processes of this machine whose environment contains the lab's name. */
    private static List<String> demoProcesses() {
        return ProcessHandle.allProcesses()
                .filter(process -> hasLabsName(process.pid()))
                .map(process ->
                        process.pid() + " " + process.info().commandLine().orElse(""))
                .toList();
    }

    private static boolean hasLabsName(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "environ"), StandardCharsets.ISO_8859_1)
                    .contains("FULCRUM_LAB=" + LAB);
        } catch (IOException ended) {
            return false;
        }
    }
}
