package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.protection.Observation.Fact;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Rolls a program back while a second program of its user works in the same directory. Needs root, but no node. */
@Tag("lab")
@Timeout(300)
@Sanitized
class OtherWritersTest {
    private final GuardedProgram job;
    private final PythonLoop other;

    OtherWritersTest(@TempDir Path base) throws IOException {
        job = new GuardedProgram(base, base);
        other = job.startNeighbour();
    }

    @AfterEach
    void end() {
        job.close();
    }

    /** The time of the crash is unknown, so only the guard's observations can reveal the other writer. */
    private RollbackNotes rollBack(boolean force) throws IOException {
        return job.rollBack(
                1, new Rollback.Options(Long.MAX_VALUE, _ -> false, true, force, Duration.ofMinutes(2)), () -> {});
    }

    /** Plays steps that are separated by " / ". Those of the second program begin with "other". */
    private void play(String steps) throws IOException {
        other.run("write('old', '0'); os.mkdir('held'); sql('create table t(n)')");
        job.checkpoint();
        for (String step : steps.split(" / ", -1)) {
            if (step.equals("crash")) {
                job.crash();
            } else if (step.equals("log")) {
                job.checkpoint();
            } else if (step.startsWith("other ")) {
                other.run(step.substring("other ".length()));
            } else {
                job.run(step);
                job.awaitClosedFiles();
            }
        }
        job.crash();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sql('select * from t') / other sql('insert into t values (1)') | sql('select * from t') == [(1,)]
            d = sqlite3.connect('db'); d.execute('select * from t').fetchall() / crash / other sql('insert into t values (1)') | sql('select * from t') == [(1,)]
            read('old', 'r+') / other append('old', '1') / read('old', 'r+') | read('old') == '01'
            write('part', ''); os.unlink('part') / other write('input', '1') / os.unlink('input') | read('input') == '1'
            write('f', 'own'); os.unlink('f') / other write('f', '1') / os.unlink('f') | read('f') == '1'
            write('out', 'own') / other os.unlink('out'); write('input', '1') / os.unlink('input') | read('input') == '1'
            lock('f'); unlock() / other lock('f') | os.fstat(locks[0]).st_ino == os.stat('f').st_ino
            write('f', 'own', 'x'); os.unlink('f') / crash / other write('f', '1', 'x') | read('f') == '1'
            os.mkdir('d'); os.rmdir('d') / other os.mkdir('d') | os.path.isdir('d')
            os.mkdir('d'); write('d/1', 'own') / other write('d/2', '2') | os.listdir('d') == ['2']
            replace('f', 'own') / other replace('f', '1') | read('f') == '1'
            other os.mkdir('__pycache__'); write('__pycache__/m', '1') / replace('__pycache__/m', 'own') / other replace('__pycache__/m', '2') | read('__pycache__/m') == '2'
            other append('old', '1') / append('old', 'own') | read('old') == '01'
            """)
    void workOfOthersStaysAndTheJobRestarts(String steps, String expected) throws IOException {
        play(steps);

        assertEquals(List.of(), rollBack(false).of(RollbackNotes.Kind.CONFLICT));
        other.run("assert " + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            db | sql('insert into t values (0)') / crash / other sql('insert into t values (1)')
            db | d = sqlite3.connect('db'); d.execute('insert into t values (0)'); d.commit() / other sql('insert into t values (1)')
            old | append('old', 'own') / other append('old', '1') / append('old', 'own')
            old | append('old', 'own') / log / other append('old', '1') / append('old', 'own')
            new | append('new', 'own') / other append('new', '1')
            new | write('new', 'own') / other lock('new')
            old | os.unlink('old') / other write('old', '1')
            held | os.rmdir('held') / other os.mkdir('held')
            """)
    void commonFileKeepsTheJobStoredAndSurvivesForce(String name, String steps) throws IOException {
        play(steps);

        assertRefusedFor(name);
    }

    private void assertRefusedFor(String name) throws IOException {
        SortedMap<String, String> before = job.tree();
        String path = job.work.resolve(name) + " ";

        String refusal =
                assertThrows(JobRefused.class, () -> rollBack(false)).reason().text();
        assertTrue(refusal.contains(path), refusal);
        assertEquals(before, job.tree());

        List<Reason> warnings = rollBack(true).warnings();
        assertTrue(warnings.toString().contains(path), warnings::toString);
        assertEquals(before, job.tree());
    }

    @ParameterizedTest
    @CsvSource({"a, 0", "w, 0", "a, 40"})
    void lineOfAnotherProgramInAnOpenLogIsNoticed(String mode, int children) throws IOException {
        job.run("log = open('log', '" + mode + "', 1)");
        job.run("""
                for _ in range(%d):
                    own = open('log', 'a')
                    if os.fork() == 0: time.sleep(600)
                """.formatted(children));
        job.checkpoint();
        job.run("print('own', file=log)");
        job.awaitFact(Fact.WRITTEN, () -> {});
        job.awaitFact(Fact.OTHER_WRITER, () -> other.run("append('log', 'other')"));
        job.run("print('own', file=log)");
        job.crash();

        assertRefusedFor("log");
    }

    /** Children come and go with their own descriptions, and long writes are under way during the guard's checks. */
    @Test
    void busyProcessesOfOneJobAreNoOtherWriters() throws IOException {
        job.run("log = open('log', 'ab', 0)");
        SortedMap<String, String> expected = job.tree();
        job.checkpoint();
        job.run("""
                import subprocess
                for i in range(%d):
                    subprocess.run('exec 3>>log; sleep 0.05; (sleep 0.03; echo >&3) & echo; echo >>new', shell=True, stdout=log)
                    log.write(bytes(i %% 3 << 20))
                """.formatted(TestRun.quickOrFull(12, 200)));
        job.crash();

        assertEquals(List.of(), rollBack(false).of(RollbackNotes.Kind.LEFT));
        assertEquals(expected, job.tree());
    }

    static LongStream seeds() {
        return new Random(TestRun.seed()).longs(TestRun.quickOrFull(6, 120), 0, Integer.MAX_VALUE);
    }

    /** If the guard sees the files between the steps, nothing is lost. Otherwise, each loss is at least named. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noLineOfASecondWriterIsLostInSilence(long seed) throws IOException {
        Random random = new Random(seed);
        boolean isObserved = seed % 2 == 0;
        other.run("write('a', 'old\\n'); write('b', 'old\\n')");
        job.checkpoint();
        for (int step = 0; step < 20; step++) {
            if (step == 15) {
                job.crash();
            }
            if (step < 15 && random.nextBoolean()) {
                job.run("share(" + random.nextInt() + ", 'own')");
                if (isObserved) {
                    job.awaitClosedFiles();
                }
            } else {
                other.run("share(" + random.nextInt() + ", 'other " + step + "')");
            }
        }
        Map<String, Path> lost = linesOfOther();

        String warnings = rollBack(true).warnings().toString();

        lost.keySet().removeAll(linesOfOther().keySet());
        lost.values().removeIf(path -> !isObserved && warnings.contains(path.toString()));
        assertEquals(Map.of(), lost, warnings);
    }

    private Map<String, Path> linesOfOther() throws IOException {
        Map<String, Path> lines = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(job.work)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                Files.readAllLines(path).stream()
                        .filter(line -> line.startsWith("other"))
                        .forEach(line -> lines.put(line, path));
            }
        }
        return lines;
    }
}
