package org.fulcrum.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.Waits;

/**
 * Lab for chaos runs. The test programs are installed on each node, and the result of each program without moves is
 * known.
 */
final class ChaosLab implements AutoCloseable {
    private static final long TAR_BYTES = 30_000_000;
    private static final long WORD_BYTES = 6_000_000;

    /**
     * Timeout for a runtime to start or to answer. With 64 busy programs on two cores, a start can take over a minute.
     */
    static final Duration NODE_TIMEOUT = Duration.ofMinutes(4);

    private static final int THREADS = 3;
    private static final int LOG_LINES = 20;

    /**
     * Timeout for the end of a moved program. A moved program can take much longer than a program that runs alone,
     * because the machine also runs others.
     */
    static final Duration END_TIMEOUT = Duration.ofMinutes(6);

    private final Lab lab;
    private final List<String> homes;
    private final boolean hasVm;
    private final Map<String, ProgramRun.Outcome> expected = new ConcurrentHashMap<>();
    private final AtomicInteger runs = new AtomicInteger();

    /** Starts the lab, and runs each program once without moves. No program starts on a virtual machine. */
    ChaosLab(ChaosOptions options) {
        this.hasVm = options.vm();
        lab = up(options);
        homes = Chaos.NODES.stream()
                .filter(n -> !hasVm || !n.equals(Chaos.NODES.getLast()))
                .toList();
        try {
            inParallel(homes(), this::installPrograms);
            inParallel(programs(), this::recordExpected);
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
        System.err.println("chaos: " + expected.size() + " programs have run without moves");
    }

    /** Starts a lab without programs. */
    static Lab up(ChaosOptions options) {
        // With different values of this variable, two runs can share a machine.
        String name = Optional.ofNullable(System.getenv("FULCRUM_LAB"))
                .map(prefix -> prefix + "-chaos")
                .orElse("chaos");
        return Lab.upWithArguments(name, options.labArguments().toArray(String[]::new));
    }

    /** Waits for a condition. After 4 minutes, fails with a message that shows {@code state}. */
    static void await(String expectation, BooleanSupplier condition, Supplier<Object> state) {
        Waits.until(expectation, NODE_TIMEOUT, condition, state);
    }

    Lab lab() {
        return lab;
    }

    /**
     * Returns the nodes on which programs are started. Requests to a node are repeated for up to 4 minutes while its
     * runtime is dead.
     */
    List<LabNode> homes() {
        return homes.stream()
                .map(n -> LabNode.of(lab, n).withTimeout(NODE_TIMEOUT))
                .toList();
    }

    /** Returns the programs that can move to all nodes. The kernel of the virtual machine cannot seal memory. */
    List<Programs.Program> programs() {
        return Programs.ALL.stream()
                .filter(p -> !hasVm || !p.name().equals("seals"))
                .toList();
    }

    /** Returns the result of a program that was not moved. */
    ProgramRun.Outcome expected(String program) {
        return Objects.requireNonNull(expected.get(program), program);
    }

    /** Starts a new run of a program. */
    ProgramRun startRun(LabNode home, Programs.Program program) {
        String name = program.name() + "-" + runs.incrementAndGet();
        // Programs started without `fulcrum run` use all instructions of their node's processor. They could not move to
        // the virtual machine, because its processor lacks some of these instructions.
        ProgramRun.Start start = hasVm ? ProgramRun.Start.RUN : program.start();
        return new ProgramRun(lab, home, name, program.script(), start);
    }

    /** Returns the last 20 log lines about a process from the runtimes of its home node. */
    String logOf(LabNode home, int pid) {
        List<String> lines = NodeRuntime.logLines(lab, home.name(), pid);
        return lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()).stream()
                .map(line -> "\n  " + line)
                .collect(Collectors.joining());
    }

    private void installPrograms(LabNode home) {
        try {
            Programs.installInputs(home, TAR_BYTES, WORD_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void recordExpected(Programs.Program p) {
        ProgramRun run =
                new ProgramRun(lab, homes().getFirst(), p.name() + "-alone", p.script(), ProgramRun.Start.UNMANAGED);
        expected.put(p.name(), run.finish(END_TIMEOUT));
    }

    private static <T> void inParallel(Collection<T> all, Consumer<T> job) {
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            CompletableFuture.allOf(all.stream()
                            .map(next -> CompletableFuture.runAsync(() -> job.accept(next), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    @Override
    public void close() {
        lab.close();
    }
}
