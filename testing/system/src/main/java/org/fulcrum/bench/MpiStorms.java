package org.fulcrum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;
import org.fulcrum.lab.NodeRuntime;

/**
 * Paper §3.2: moves ranks while they exchange messages with all others. Checks that no message is lost, duplicated or
 * out of order.
 */
final class MpiStorms {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int RANKS = 4;
    private static final int PARALLEL_MOVES = 2;
    private static final long SEED = 20_261_201;
    private static final long MIN_MESSAGES = 10_000_000;
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    /** Nodes on which no rank is started. Ranks come there only by moves. */
    private static final List<String> HOSTS = List.of("n4", "n5");

    private final Lab lab;
    private final Effort effort;

    private long messages;
    private long errors;
    private double seconds;
    private int moves;
    private int kills;

    private MpiStorms(Lab lab, Effort effort) {
        this.lab = lab;
        this.effort = effort;
    }

    /** Moves ranks, and also kills runtimes. Only runtimes of nodes that all ranks have left are killed. */
    static List<Measurement> measure(Effort effort) throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-mpi", NODES.size())) {
            return new MpiStorms(lab, effort).measure();
        }
    }

    private List<Measurement> measure() throws IOException, InterruptedException {
        MpiPrograms.compile(MpiApplication.directory(lab));
        run(SEED, false);
        double unmovedRate = messages / seconds;
        messages = 0;
        seconds = 0;
        for (long seed = SEED; moves < effort.mpiMoves() || messages < MIN_MESSAGES; seed += PARALLEL_MOVES) {
            run(seed, true);
            System.err.printf("bench: %d moves, %d messages, %d errors, %d kills%n", moves, messages, errors, kills);
        }
        if (errors > 0) {
            throw new IOException(errors + " of " + messages + " messages were wrong");
        }
        if (kills < moves / 100.0) {
            throw new IOException("only " + kills + " runtimes were killed in " + moves + " moves");
        }
        String name = "exchange between moved ranks";
        return List.of(
                Measurement.withoutBaseline(name + ", errors", "of " + messages, new Samples(errors)),
                Measurement.withoutBaseline(name + ", moves", "times", new Samples(moves)),
                Measurement.withBaseline(
                        name + ", messages", "/s", new double[] {messages / seconds}, "not moved", new double[] {
                            unmovedRate
                        }),
                Measurement.withoutBaseline(name + ", killed runtimes", "times", new Samples(kills)));
    }

    /** Runs one job of the program {@code exchange}, and adds its counters to the totals. */
    private void run(long seed, boolean moved) throws IOException, InterruptedException {
        String program = MpiApplication.directory(lab).resolve("exchange").toString();
        List<String> words = List.of(
                "--host",
                "n1:2,n2,n3",
                "-n",
                String.valueOf(RANKS),
                program,
                "--messages",
                "1000000000",
                "--seconds",
                String.valueOf(effort.mpiSeconds()),
                "--seed",
                String.valueOf(seed));
        MpiJob job = new MpiJob(lab, NODES, TIMEOUT, program, words);
        if (moved) {
            Thread killer = Thread.ofPlatform().start(() -> killRuntimes(job));
            job.moveInParallel(seed, PARALLEL_MOVES, () -> true);
            killer.join();
        }
        addCounters(job.end());
        if (!job.failures().isEmpty()) {
            throw new IOException("moves failed: " + job.failures());
        }
        moves += job.moves().values().stream().mapToInt(n -> n).sum();
    }

    private void addCounters(CommandResult ended) throws IOException {
        if (!ended.text().startsWith("exchange: ")) {
            throw new IOException(
                    "exchange ended with status " + ended.status() + ": " + ended.text() + ended.errors());
        }
        messages += (long) number(ended.text(), "messages");
        errors += (long) number(ended.text(), "errors");
        seconds += number(ended.text(), "seconds");
    }

    private static double number(String text, String name) {
        Matcher matcher = Pattern.compile(" " + name + "=([0-9.]+)").matcher(text);
        if (!matcher.find()) {
            throw new AssertionError("no value for " + name + " in: " + text);
        }
        return Double.parseDouble(matcher.group(1));
    }

    /** Empties one node after the other, then kills and restarts the runtime of that node. */
    private void killRuntimes(MpiJob job) {
        for (int i = 0; !job.hasEnded(); i++) {
            String victim = HOSTS.get(i % HOSTS.size());
            job.setExcluded(victim, true);
            lab.fulcrum("n1", "drain", victim, "--reason", "bench", "--wait").requireSuccess();
            NodeRuntime runtime = new NodeRuntime(lab, victim);
            runtime.kill();
            runtime.awaitEnd();
            runtime.start(NODES.stream().filter(n -> !n.equals(victim)).toArray(String[]::new));
            lab.fulcrum("n1", "undrain", victim).requireSuccess();
            job.setExcluded(victim, false);
            kills++;
        }
    }
}
