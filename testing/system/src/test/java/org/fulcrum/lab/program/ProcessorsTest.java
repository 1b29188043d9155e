package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests programs on nodes with different processors. Node n2 pretends to lack AVX2 and BMI2. The processor of this
 * machine must have both.
 */
@Tag("lab")
@Tag("runtime.platform")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProcessorsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Features that x86-64-v3 requires in addition to x86-64-v2. Some virtual machines lack only {@code abm}. */
    private static final Set<String> LEVEL_3 =
            Set.of("abm", "avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "movbe", "xsave");

    private static final String PROGRAM = Programs.DIRECTORY + "/chooses";

    private final Lab lab = Lab.up("t-cpu", 2, Map.of(), List.of("n2: cpu.hide=avx2 bmi2"));
    private final LabNode home = LabNode.of(lab, "n1");

    @BeforeAll
    void compile() throws IOException {
        Programs.compile(home, "chooses");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private ProgramRun startProgram(String name, String flags) {
        String start = "sh -c 'echo $$ >../" + name + ".new; mv ../" + name + ".new ../" + name
                + ".pid; exec fulcrum run " + flags + " -- ../chooses'";
        return new ProgramRun(lab, home, name, "$UNTIL | " + start, ProgramRun.Start.RUN);
    }

    /**
     * Returns the process id of a run, after the launcher has become the program. The launcher first registers the
     * process and then executes the program. The restriction of processor features does not apply to the launcher
     * itself.
     */
    private int awaitProgram(ProgramRun run) {
        int pid = run.pid(TIMEOUT);
        Waits.until(
                "the launcher has become the program",
                TIMEOUT,
                () -> lab.exec("n1", "readlink", "/proc/" + pid + "/exe")
                        .requireSuccess()
                        .strip()
                        .equals(PROGRAM));
        return pid;
    }

    private static boolean hasReason(JsonObject verdict, String code, String severity) {
        return StreamSupport.stream(verdict.getAsJsonArray("reasons").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .anyMatch(r -> r.get("code").getAsString().equals(code)
                        && r.get("severity").getAsString().equals(severity));
    }

    @Test
    void nodesReportMissingProcessorFeatures() throws IOException {
        String cpuInfo = Files.readString(Path.of("/proc/cpuinfo"));
        Set<String> features = Stream.of(cpuInfo.split("\\s+")).collect(Collectors.toSet());
        for (JsonElement element : lab.json("n1", "nodes").getAsJsonArray()) {
            JsonObject cpu = element.getAsJsonObject().getAsJsonObject("cpu");
            boolean hidesFeatures =
                    element.getAsJsonObject().get("name").getAsString().equals("n2");
            assertEquals(
                    hidesFeatures ? "[\"avx2\",\"bmi2\"]" : "[]",
                    cpu.get("lacks").toString());
            boolean hasLevel3 = !hidesFeatures && features.containsAll(LEVEL_3);
            assertEquals(!hasLevel3, cpu.get("level").getAsString().equals("x86-64-v2"), cpu::toString);
        }
        String table = lab.fulcrum("n1", "nodes").requireSuccess();
        assertTrue(table.contains("n2 lacks avx2 bmi2"), table);
    }

    @Test
    void nativeProgramMovesToLesserProcessorOnlyIfAllowed() {
        ProgramRun run = startProgram("native", "--native");
        int pid = awaitProgram(run);
        JsonObject verdict = home.explain(pid, "n2");
        assertFalse(verdict.get("possible").getAsBoolean());
        assertTrue(hasReason(verdict, "cpu-features", "BLOCKER"), verdict::toString);

        Lab.CommandResult refused = lab.fulcrum("n1", "migrate", Integer.toString(pid), "n2", "--json");
        assertEquals(1, refused.status());
        assertTrue(
                refused.text().contains("lacks avx2, bmi2") && refused.text().contains("\"cpu-features\""),
                refused.text());
        String moved = lab.fulcrum("n1", "migrate", Integer.toString(pid), "n2", "--allow-cpu-mismatch")
                .requireSuccess();
        assertTrue(moved.contains("moved from n1 to n2"), moved);
        assertOutput("avx2 1 bmi2 1 x", run);
    }

    @SecondTier
    @Test
    void portableProgramUsesOnlyCommonFeaturesAndMovesEverywhere() {
        ProgramRun run = startProgram("portable", "");
        int pid = awaitProgram(run);
        JsonObject verdict = home.explain(pid, "n2");
        assertTrue(verdict.get("possible").getAsBoolean(), verdict::toString);
        assertTrue(hasReason(verdict, "cpu-held", "WARNING"), verdict::toString);
        JsonObject moved = home.migrate(pid, "n2");
        assertTrue(moved.get("ok").getAsBoolean(), moved::toString);
        assertOutput("avx2 0 bmi2 0 x", run);
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({"-Xmx64m, cpu-features, BLOCKER", "-XX:UseAVX=1, cpu-held, WARNING"})
    void javaIsPortableOnlyIfItsOptionsRestrictIt(String option, String code, String severity) throws Exception {
        Files.writeString(home.file("/tmp/Waits.java"), """
                void main() {
                    IO.println(ProcessHandle.current().pid());
                    IO.readln();
                }
                """);
        String java = System.getProperty("java.home") + "/bin/java";
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", java, option, "/tmp/Waits.java");
        JsonObject verdict = home.explain(Integer.parseInt(program.inputReader().readLine()), "n2");
        assertTrue(hasReason(verdict, code, severity), verdict::toString);
        program.getOutputStream().close();
        assertEquals(0, program.waitFor());
    }

    private static void assertOutput(String features, ProgramRun run) {
        ProgramRun.Outcome outcome = run.finish();
        assertEquals(0, outcome.status(), outcome::errors);
        assertTrue(outcome.output().endsWith(": " + features + "\n" + features + "\n"), outcome::output);
    }
}
