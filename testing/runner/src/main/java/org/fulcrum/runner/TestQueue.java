package org.fulcrum.runner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which class starts next, and how many classes run at the same time.
 *
 * <p>Classes that run alone come first, while the machine is still quiet. The long classes follow, so that none of them
 * delays the end. The short classes are sorted by module, so that few JVMs must start.
 *
 * <p>One class per CPU may always run. Lab tests often wait, so more classes start while CPUs are idle.
 */
final class TestQueue {
    private static final double LONG_SECONDS = 20;
    private static final double MIN_IDLE_CPUS = 0.3;

    /** The estimate of the end assumes the recorded speed for this time, in addition to the speed seen so far. */
    private static final double ASSUMED_SECONDS = 300;

    private final Machine machine;
    private final ClassTimes recorded;
    private final List<TestClass> waiting;
    private final Map<TestClass, Double> startSeconds = new HashMap<>();
    private final double totalWork;
    private int slots;
    private boolean hasIdleCpus;

    /**
     * The limits of the machine.
     *
     * @param maxClasses the maximum number of classes at the same time
     * @param hasOneSlurm true if only one lab at a time can have Slurm
     */
    record Machine(int cpus, int maxClasses, boolean hasOneSlurm) {}

    TestQueue(Collection<TestClass> classes, ClassTimes recorded, Machine machine) {
        this.machine = machine;
        this.recorded = recorded;
        waiting = new ArrayList<>(classes);
        waiting.sort(Comparator.comparing((TestClass test) -> !test.runsAlone())
                .thenComparing(test -> wallSeconds(test) < LONG_SECONDS)
                .thenComparing(test -> wallSeconds(test) < LONG_SECONDS ? group(test) : "")
                .thenComparing(test -> -wallSeconds(test))
                .thenComparing(TestClass::name));
        totalWork = waiting.stream().mapToDouble(this::work).sum();
        slots = minSlots();
    }

    /** Returns a text that sorts lab tests first, and keeps the classes of one JVM together. */
    private static String group(TestClass test) {
        return !test.needsLab() + " " + test.jvm().module() + test.jvm().isSanitized();
    }

    private int minSlots() {
        return Math.min(machine.cpus(), machine.maxClasses());
    }

    private double wallSeconds(TestClass test) {
        return recorded.expectedFor(test).wallSeconds();
    }

    /** Returns the seconds for which a class occupies the whole machine. */
    private double work(TestClass test) {
        return test.runsAlone() ? wallSeconds(test) : recorded.expectedFor(test).cost() / machine.cpus();
    }

    /** Returns the next class that may start now, and counts it as running. */
    Optional<TestClass> start(double nowSeconds) {
        if (startSeconds.size() >= slots || startSeconds.keySet().stream().anyMatch(TestClass::runsAlone)) {
            return Optional.empty();
        }
        boolean isSlurmTaken =
                machine.hasOneSlurm() && startSeconds.keySet().stream().anyMatch(TestClass::startsSlurm);
        Optional<TestClass> next = waiting.stream()
                .filter(test -> !(isSlurmTaken && test.startsSlurm()))
                .findFirst();
        next.ifPresent(test -> {
            waiting.remove(test);
            startSeconds.put(test, nowSeconds);
        });
        return next;
    }

    void finish(TestClass test) {
        startSeconds.remove(test);
        if (!hasIdleCpus) {
            slots = Math.max(minSlots(), slots - 1);
        }
    }

    /** Allows one more class if CPUs were idle since the last call. */
    void noteIdleCpus(double idleCpus) {
        hasIdleCpus = idleCpus >= MIN_IDLE_CPUS;
        int wanted = startSeconds.size() + (hasIdleCpus ? 1 : 0);
        slots = Math.clamp(hasIdleCpus ? wanted : Math.min(slots, wanted), minSlots(), machine.maxClasses());
    }

    boolean isEmpty() {
        return waiting.isEmpty() && startSeconds.isEmpty();
    }

    boolean hasWaitingClassFor(TestJvm jvm) {
        return waiting.stream().anyMatch(test -> test.jvm().equals(jvm));
    }

    /** Estimates the seconds until the last class ends. The run has started at 0. */
    double remainingSeconds(double nowSeconds) {
        double work = waiting.stream().mapToDouble(this::work).sum();
        double longest = waiting.stream().mapToDouble(this::wallSeconds).max().orElse(0);
        for (Map.Entry<TestClass, Double> running : startSeconds.entrySet()) {
            double expected = wallSeconds(running.getKey());
            double left = Math.max(0, expected - (nowSeconds - running.getValue()));
            work += left == 0 ? 0 : work(running.getKey()) * left / expected;
            longest = Math.max(longest, left);
        }
        return Math.max(longest, work * (nowSeconds + ASSUMED_SECONDS) / (totalWork - work + ASSUMED_SECONDS));
    }
}
