package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.fulcrum.bench.Alternation.Turn;
import org.fulcrum.bench.chart.HeadlineCharts;
import org.fulcrum.bench.chart.StoredRow;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Results;
import org.fulcrum.bench.result.RunConditions;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code ./fulcrum bench [OPTIONS] [NAME…]}: runs the benches with these names, or those of the published
 * figures, and writes their results.
 */
public final class Bench {
    private static final String LAB = "bench";
    private static final String BASIC_FILE = "latest";
    private static final int USAGE = 2;

    /** Time for a comparison without names, with the build of the other commit. It leaves 30 s of 10 minutes. */
    private static final Duration COMPARISON_TIME = Duration.ofSeconds(570);

    private final Set<String> selected = new LinkedHashSet<>();
    private final Path results = StoredRow.directoryIn(Checkout.own());
    private final List<Measurement> measurements = new ArrayList<>();
    private final List<Measurement> separateMeasurements = new ArrayList<>();
    private final Set<String> goalsMissedEarlier = new LinkedHashSet<>();
    private final List<String> configs = new ArrayList<>();
    private @Nullable String against;
    private boolean quick;
    private boolean json;

    private Bench() {}

    /** Exits with one of the statuses that {@code --help} lists. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // some locales would write decimal commas into JSON
        Bench bench = new Bench();
        for (Iterator<String> words = List.of(arguments).iterator(); words.hasNext(); ) {
            bench.parse(words.next(), words);
        }
        System.exit(bench.against == null ? bench.run() : bench.compare(bench.against));
    }

    private static void exitWithUsage(String problem) {
        System.err.print("bench: " + problem + "\n" + help());
        System.exit(USAGE);
    }

    private void parse(String argument, Iterator<String> following) {
        switch (argument) {
            case "--against" -> {
                if (!following.hasNext()) {
                    exitWithUsage("--against needs a commit or a release number");
                }
                against = following.next();
            }
            case "--quick" -> quick = true;
            case "--json" -> json = true;
            case "--protect-all" -> configs.addAll(List.of("n1: stream.protection=all", "n2: stream.protection=all"));
            case "--security-off" -> configs.addAll(List.of("n1: security=off", "n2: security=off"));
            case "--only" -> {}
            case "-h", "--help" -> {
                System.out.print(help());
                System.exit(0);
            }
            default -> {
                if (Benches.named(Set.of(argument)).isEmpty()) {
                    exitWithUsage("unknown option or name '" + argument + "'");
                }
                selected.add(argument);
            }
        }
    }

    private static String help() {
        List<String> compared = Benches.named(Benches.COMPARED).stream()
                .map(Benches.NamedBench::name)
                .toList();
        StringBuilder names = new StringBuilder();
        Benches.ALL.forEach(n -> names.append("  %-14s %s%n".formatted(n.name(), n.description())));
        return Checkout.helpOf(Bench.class)
                + """

            Names, in the order in which they run:
            %s
            Without names, the benches up to %s run. --against then runs: %s
            """.formatted(names, Benches.PUBLISHED.getLast().name(), String.join(" ", compared));
    }

    private int compare(String revision) throws IOException, InterruptedException {
        Instant deadline = selected.isEmpty() ? Instant.now().plus(COMPARISON_TIME) : Instant.MAX;
        if (quick) {
            exitWithUsage("--quick and --against cannot be combined");
        }
        Optional<OtherBuild> other = OtherBuild.find(revision);
        if (other.isEmpty()) {
            System.err.println("bench: '" + revision + "' is neither a release nor a commit of this clone");
            return USAGE;
        }
        Set<String> names = selected.isEmpty() ? Benches.COMPARED : selected;
        System.err.println("bench: building " + other.get().describe() + ", unless it is in the cache");
        try {
            Path checkout = other.get().build(Collections.disjoint(names, Benches.WITH_CONSOLE) ? "runtime" : "app");
            List<ComparedFigure> figures = new Comparison(checkout, Benches.named(names), configs).run(deadline);
            ComparisonResults compared = new ComparisonResults(other.get(), figures, RunConditions.now());
            System.out.println(json ? compared.json() : compared.table());
            return compared.worse().isEmpty() ? 0 : 1;
        } catch (IOException | ExecutionException failed) {
            System.err.println("bench: "
                    + Objects.requireNonNullElse(failed.getCause(), failed).getMessage());
            return 1;
        }
    }

    private boolean writesResults() {
        return !quick && configs.isEmpty();
    }

    private void store(String file, List<Measurement> rows) throws IOException {
        if (writesResults() && !rows.isEmpty()) {
            Results.write(results, file, rows);
        }
    }

    /**
     * Returns the benches of the published figures, except those that an interrupted run has finished. Remembers the
     * goals that the finished ones have missed.
     */
    private List<Benches.NamedBench> missingBenches() throws IOException {
        RunConditions now = RunConditions.now();
        List<Benches.NamedBench> missing = new ArrayList<>();
        for (Benches.NamedBench named : Stream.concat(Benches.BASIC.stream(), Benches.PUBLISHED.stream())
                .toList()) {
            String file = Benches.BASIC.contains(named) ? BASIC_FILE : named.name();
            if (writesResults() && Results.areFrom(results, file, now)) {
                System.err.println("bench: " + named.name() + " has results of this commit in " + file + ".md");
                goalsMissedEarlier.addAll(Results.missedGoals(results, file));
            } else {
                missing.add(named);
            }
        }
        return missing;
    }

    private int run() throws IOException, InterruptedException {
        boolean complete = true;
        List<Benches.NamedBench> benches = selected.isEmpty() ? missingBenches() : Benches.named(selected);
        try (Lab lab = Lab.up(LAB, 2, Map.of(), configs)) {
            NodeBenches nodes = new NodeBenches(lab, quick ? Effort.QUICK : Effort.FULL, Turn.ALONE);
            for (Benches.NamedBench named : benches) {
                complete &= run(named, nodes);
                if (complete && named.equals(Benches.BASIC.getLast()) && benches.containsAll(Benches.BASIC)) {
                    store(BASIC_FILE, measurements);
                }
            }
        }

        measurements.addAll(separateMeasurements);
        RunConditions conditions = RunConditions.now();
        System.out.println(json ? Results.json(measurements, conditions) : Results.table(measurements, conditions));
        if (writesResults()) {
            HeadlineCharts.write(Checkout.own());
        }
        goalsMissedEarlier.forEach(name -> System.err.println("bench: an earlier result misses its goal: " + name));
        return complete && goalsMissedEarlier.isEmpty() && measurements.stream().allMatch(Measurement::isGoalMet)
                ? 0
                : 1;
    }

    private boolean run(Benches.NamedBench named, NodeBenches nodes) throws InterruptedException {
        System.err.println("bench: " + named.name() + ", " + named.description());
        try {
            Instant start = Instant.now();
            List<Measurement> rows = named.bench().run(nodes);
            System.err.println("bench: " + named.name() + " took "
                    + Duration.between(start, Instant.now()).toSeconds() + " s");
            if (Benches.BASIC.contains(named)) {
                measurements.addAll(rows);
                return true;
            }
            separateMeasurements.addAll(rows);
            if (!Benches.GUARDS.contains(named)) {
                store(named.name(), rows);
            }
            return true;
        } catch (IOException | AssertionError failed) {
            System.err.println("bench: " + named.name() + " failed: " + failed.getMessage());
            return false;
        }
    }
}
