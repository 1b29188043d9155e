package org.fulcrum.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the nested classes in a real worker. Neither Maven nor the runner selects nested classes. */
@Timeout(120)
class WorkerTest {
    private final Path logs;

    WorkerTest(@TempDir Path logs) {
        this.logs = logs;
    }

    static class Mixed {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void isOne(int number) {
            assertEquals(1, number);
        }

        @Test
        void throwsAnException() throws IOException {
            IOException failure = new IOException("first line\nsecond line");
            failure.addSuppressed(new Exception("the logs of the lab are in /logs"));
            throw failure;
        }

        @Test
        void isAborted() {
            abort("no MPI");
        }

        @Test
        @Disabled("never")
        void isDisabled() {}
    }

    static class BrokenSetup {
        @BeforeAll
        static void setUp() {
            fail("no lab");
        }

        @Test
        void neverRuns() {}
    }

    static class Crashing {
        @Test
        void halts() {
            Runtime.getRuntime().halt(0);
        }
    }

    private Worker start(String... options) throws IOException {
        Path module = Path.of("").toAbsolutePath();
        return new Worker(module.resolve("worker.sh"), new TestJvm(module, List.of(options), "", false), 1, logs);
    }

    private Set<String> run(Worker worker, Class<?> tests) throws IOException {
        return worker
                .run(new TestClass(worker.jvm(), tests.getName(), Set.of()), logs.resolve("log"))
                .outcomes()
                .stream()
                .map(outcome -> outcome.status() + " " + outcome.test() + ": " + outcome.cause())
                .collect(Collectors.toSet());
    }

    @Test
    void eachKindOfOutcomeIsReported() throws IOException {
        Worker worker = start("-Dtest=WorkerTest*");
        try {
            assertEquals(
                    Set.of(
                            "PASSED isOne[1]: ",
                            "FAILED isOne[2]: expected: <1> but was: <2>",
                            "ERROR throwsAnException: first line\nthe logs of the lab are in /logs",
                            "SKIPPED isAborted: no MPI",
                            "SKIPPED isDisabled: never"),
                    run(worker, Mixed.class));
            assertTrue(Files.readString(logs.resolve("log")).contains("second line"));
            assertEquals(Set.of("FAILED : no lab"), run(worker, BrokenSetup.class));
            assertEquals(Set.of("ERROR : the JVM has ended during this class"), run(worker, Crashing.class));
        } finally {
            worker.end();
        }
    }

    @Test
    void classesAndMethodsAreSelectedAsByMaven() throws IOException {
        Worker worker = start("-Dtest=TestQueueTest,WorkerTest$Mixed#isAb*,TestSummaryTest#noSuchMethod");
        try {
            assertEquals(
                    List.of(TestQueueTest.class.getName()),
                    worker.list().stream().map(TestClass::name).toList());
            assertEquals(Set.of("SKIPPED isAborted: no MPI"), run(worker, Mixed.class));
        } finally {
            worker.end();
        }
    }
}
