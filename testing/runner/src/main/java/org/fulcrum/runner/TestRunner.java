package org.fulcrum.runner;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs the selected classes that have not passed yet, and prints the progress and the summary. */
public final class TestRunner {
    private static final int MAX_CLASSES_PER_CPU = 3;
    private static final long BYTES_PER_CLASS = 2L << 30;

    /** A class that has just started needs this time until it uses the CPUs. */
    private static final double MEASURING_SECONDS = 2;

    private final Path repository;
    private final Path logs;
    private final Results results;
    private final Workers workers;
    private final TestQueue.Machine machine = thisMachine();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final long startNanos = System.nanoTime();

    private record Attempt(TestClass test, ClassResult result) {}

    private TestRunner(Path repository, Results results) throws IOException {
        this.repository = repository;
        this.results = results;
        logs = Files.createDirectories(repository.resolve("target/test-logs"));
        workers = new Workers(repository.resolve("testing/runner/worker.sh"), logs, machine.maxClasses());
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(workers::endAll));
    }

    /**
     * Exits with 0 for a green run, with 1 for a red run, and with 2 if no test is selected.
     *
     * @param arguments the repository, the scope, the file for the results, the seconds of the build, the exit status
     *     of the format check, and the {@code -D} options for the tests
     */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        Path repository = Path.of(arguments[0]);
        Scope scope = Scope.valueOf(arguments[1]);
        Results results = new Results(Path.of(arguments[2]));
        ClassTimes recorded = ClassTimes.read(repository.resolve(scope.recordedTimes()));
        List<String> properties = List.of(arguments).subList(5, arguments.length);
        TestRunner runner = new TestRunner(repository, results);
        List<TestClass> classes = runner.list(properties);
        if (classes.isEmpty()) {
            System.err.println("fulcrum: no test matches the selection");
            System.exit(2);
        }
        runner.run(classes, recorded);
        runner.workers.endAll();
        ClassTimes.of(results.latest()).write(repository.resolve("target/class-times.txt"));
        Duration elapsed = Duration.ofSeconds(Long.parseLong(arguments[3]) + Math.round(runner.seconds()));
        TestSummary summary = new TestSummary(results, scope, recorded, elapsed, arguments[4].equals("0"));
        System.out.print(summary.text());
        results.forgetIfAllHavePassed();
        System.exit(summary.isGreen() ? 0 : 1);
    }

    private static TestQueue.Machine thisMachine() {
        int cpus = Runtime.getRuntime().availableProcessors();
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return new TestQueue.Machine(
                cpus,
                Math.clamp(memory / BYTES_PER_CLASS, 1, MAX_CLASSES_PER_CPU * cpus),
                Files.exists(Path.of("/sys/fs/cgroup/cgroup.controllers")));
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Returns the selected classes of all modules. Under {@code --all}, tests of C code appear twice. */
    private List<TestClass> list(List<String> properties) throws IOException, InterruptedException, ExecutionException {
        List<Callable<List<TestClass>>> listings = new ArrayList<>();
        for (TestJvm jvm : TestJvm.readAll(repository, properties)) {
            Worker worker = workers.borrow(jvm);
            listings.add(() -> {
                List<TestClass> classes = worker.list();
                workers.giveBack(worker, true);
                return classes;
            });
        }
        List<TestClass> classes = new ArrayList<>();
        for (Future<List<TestClass>> listing : threads.invokeAll(listings)) {
            classes.addAll(listing.get());
        }
        if (properties.contains("-Dfulcrum.test.all=true")) {
            Path sanitized = repository.resolve("native-btl/target/sanitized");
            classes.addAll(classes.stream()
                    .filter(TestClass::testsCCode)
                    .map(test -> new TestClass(test.jvm().withSanitizers(sanitized), test.className(), test.tags()))
                    .toList());
        }
        return classes;
    }

    private void run(List<TestClass> classes, ClassTimes recorded)
            throws IOException, InterruptedException, ExecutionException {
        List<TestClass> missing =
                classes.stream().filter(test -> !results.hasPassed(test.name())).toList();
        int finished = classes.size() - missing.size();
        if (finished > 0) {
            System.out.printf(
                    "continuing an earlier run, in which %d of %d classes passed%n", finished, classes.size());
        }
        TestQueue queue = new TestQueue(missing, recorded, machine);
        CompletionService<Attempt> attempts = new ExecutorCompletionService<>(threads);
        IdleCpus idleCpus = new IdleCpus();
        double measuredSeconds = seconds();
        while (!queue.isEmpty()) {
            for (var next = queue.start(seconds()); next.isPresent(); next = queue.start(seconds())) {
                var _ = attempts.submit(prepare(next.get()));
            }
            workers.retainIdle(queue::hasWaitingClassFor);
            Future<Attempt> ended = attempts.poll(Math.round(MEASURING_SECONDS), TimeUnit.SECONDS);
            if (workers.hasEnded()) {
                // A signal is ending this JVM. The classes that it interrupts have not failed.
                Thread.currentThread().join();
            }
            if (seconds() - measuredSeconds >= MEASURING_SECONDS) {
                measuredSeconds = seconds();
                queue.noteIdleCpus(idleCpus.sinceLastCall());
            }
            if (ended != null) {
                queue.finish(ended.get().test());
                results.add(ended.get().result());
                finished++;
                print(finished + "/" + classes.size(), ended.get().result(), queue.remainingSeconds(seconds()));
            }
        }
    }

    private Callable<Attempt> prepare(TestClass test) throws IOException {
        long earlier = results.attemptsAt(test.name());
        Path log = logs.resolve(test.name() + (earlier == 0 ? "" : "-" + (earlier + 1)) + ".log");
        Worker worker = workers.borrow(test.jvm());
        return () -> {
            ClassResult result = worker.run(test, log);
            workers.giveBack(worker, result.hasPassed());
            return new Attempt(test, result);
        };
    }

    private static void print(String count, ClassResult result, double remainingSeconds) {
        System.out.printf(
                Locale.ROOT,
                "[%s, ends about %tR] %s %s: %d tests, %.0f s%n",
                count,
                ZonedDateTime.now(ZoneId.systemDefault()).plusSeconds(Math.round(remainingSeconds)),
                result.hasPassed() ? "passed" : "FAILED",
                result.name().replace("org.fulcrum.", ""),
                result.outcomes().size(),
                result.time().wallSeconds());
        result.failures()
                .forEach(failure -> System.out.print(result.describe(failure).indent(2)));
    }
}
