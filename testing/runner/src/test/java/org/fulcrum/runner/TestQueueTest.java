package org.fulcrum.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestQueueTest {
    private final Map<String, ClassTimes.Time> times = new HashMap<>();
    private final List<TestClass> classes = new ArrayList<>();

    private TestClass add(String module, String name, double seconds, String... tags) {
        times.put(name, new ClassTimes.Time(seconds, seconds));
        classes.add(new TestClass(new TestJvm(Path.of(module), List.of(), "", false), name, Set.of(tags)));
        return classes.getLast();
    }

    private TestQueue queue(int cpus, int maxClasses, boolean hasOneSlurm) {
        return new TestQueue(classes, new ClassTimes(times), new TestQueue.Machine(cpus, maxClasses, hasOneSlurm));
    }

    private static String startAll(TestQueue queue) {
        StringBuilder names = new StringBuilder();
        for (Optional<TestClass> next = queue.start(0); next.isPresent(); next = queue.start(0)) {
            names.append(next.get().name());
        }
        return names.toString();
    }

    @Test
    void longClassesStartFirstAndShortOnesByModule() {
        add("m", "D", 1);
        add("n", "E", 9);
        add("m", "C", 2);
        add("m", "B", 30);
        add("n", "A", 300);

        assertEquals("ABCDE", startAll(queue(8, 8, false)));
    }

    @Test
    void classThatMeasuresLoadRunsAloneAlthoughCpusAreIdle() {
        add("m", "C", 300);
        TestClass first = add("m", "A", 9, "measures-load");
        TestClass second = add("m", "B", 1, "measures-load");
        TestQueue queue = queue(2, 6, false);

        assertEquals("A", startAll(queue));
        queue.noteIdleCpus(2);
        assertEquals("", startAll(queue));
        queue.finish(first);
        assertEquals("B", startAll(queue));
        queue.finish(second);
        assertEquals("C", startAll(queue));
    }

    @Test
    void moreClassesRunOnlyWhileCpusAreIdle() {
        "ABCDEFG".chars().forEach(name -> add("m", Character.toString(name), 1));
        TestQueue queue = queue(2, 4, false);
        assertEquals("AB", startAll(queue));

        List<String> started = new ArrayList<>();
        for (double idleCpus : new double[] {0.1, 1.5, 0.5, 0.5, 0}) {
            queue.noteIdleCpus(idleCpus);
            started.add(startAll(queue));
        }
        for (TestClass test : classes.subList(0, 3)) {
            queue.finish(test);
            started.add(startAll(queue));
        }

        assertEquals(List.of("", "C", "D", "", "", "", "", "E"), started);
    }

    @ParameterizedTest
    @CsvSource({"false, AB", "true, AC"})
    void secondSlurmWaitsOnlyIfTheMachineCanHaveOne(boolean hasOneSlurm, String started) {
        add("m", "A", 90, "starts-slurm");
        add("m", "B", 80, "starts-slurm");
        add("m", "C", 1);

        assertEquals(started, startAll(queue(2, 6, hasOneSlurm)));
    }

    @Test
    void queueIsEmptyOnlyAfterItsLastClassHasEnded() {
        TestClass only = add("m", "A", 1);
        TestQueue queue = queue(2, 6, false);
        assertEquals("A", startAll(queue));
        assertFalse(queue.isEmpty());
        queue.finish(only);
        assertTrue(queue.isEmpty());
    }

    @Test
    void expectedEndFollowsTheSpeedOfTheMachine() {
        "ABCDEFGH".chars().forEach(name -> add("m", Character.toString(name), 300));
        TestQueue queue = queue(2, 6, false);
        assertEquals(1200, queue.remainingSeconds(0));

        assertEquals("AB", startAll(queue));
        classes.subList(0, 2).forEach(queue::finish);

        assertEquals(900, queue.remainingSeconds(300));
        assertEquals(1350, queue.remainingSeconds(600));
    }
}
