package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;

/**
 * The command {@code ./fulcrum bench [OPTIONS] [NAME…]}: runs the benches with these names, or all benches, and writes
 * their results.
 */
public final class Bench {
    private static final String LAB = "bench";
    private static final int USAGE = 2;
    private static final String RESULTS = "packaging/bench/results";
    private static final List<Benches.NamedBench> ALL = Stream.concat(
                    Benches.BASIC.stream(), Benches.WITH_OWN_FILES.stream())
            .toList();

    private final Set<String> selected = new LinkedHashSet<>();
    private final Path results = Path.of(System.getProperty("fulcrum.test.repository", "."), RESULTS);
    private final List<Measurement> measurements = new ArrayList<>();
    private final List<Measurement> separateMeasurements = new ArrayList<>();
    private final List<String> configs = new ArrayList<>();
    private boolean quick;
    private boolean json;

    private Bench() {}

    /**
     * Exits with 0 if all goals were met. Exits with 1 if a bench failed or a goal was not met. Exits with 2 for
     * invalid arguments.
     */
    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // some locales would write decimal commas into JSON
        Bench bench = new Bench();
        for (String argument : arguments) {
            bench.parse(argument);
        }
        System.exit(bench.run());
    }

    private void parse(String argument) {
        switch (argument) {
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
                if (ALL.stream().noneMatch(n -> n.name().equals(argument))) {
                    System.err.print("bench: unknown option or name '" + argument + "'\n" + help());
                    System.exit(USAGE);
                }
                selected.add(argument);
            }
        }
    }

    private static String help() {
        StringBuilder names = new StringBuilder();
        ALL.forEach(n -> names.append("  %-13s %s%n".formatted(n.name(), n.description())));
        return """
            usage: ./fulcrum bench [--quick] [--json] [--protect-all | --security-off] [[--only] NAME…]

            Measures Fulcrum on this machine, in a separate lab of two nodes. Most values are compared with a baseline,
            which is measured in the same run and between the same nodes. Prints a table and writes the results to
            packaging/bench/results. The benches from "commands" on have their own files there. The file "latest"
            has the results of all other benches, and is written only if all benches have run.

              --only NAME   run only this bench; can be repeated, and the word --only can be omitted
              --quick       use fewer repetitions, and do not write the results to files
              --json        print JSON instead of the table
              --protect-all, --security-off
                            give the two nodes stream.protection=all or security=off; do not write the results to files

            Names, in the order in which they run:
            %s
            Exit status: 0 all goals met, 1 a bench failed or a goal was not met, 2 invalid arguments.
            """.formatted(names);
    }

    private boolean writesResults() {
        return !quick && configs.isEmpty();
    }

    private int run() throws IOException, InterruptedException {
        boolean complete = true;
        try (Lab lab = Lab.up(LAB, 2, Map.of(), configs)) {
            Probe.install(lab);
            Benches benches = new Benches(lab, quick ? Effort.QUICK : Effort.FULL);
            for (Benches.NamedBench named : ALL) {
                if (selected.isEmpty() || selected.contains(named.name())) {
                    complete &= run(named, benches);
                }
            }
        }
        if (complete && selected.isEmpty() && writesResults()) {
            Results.write(results, "latest", measurements);
        }
        measurements.addAll(separateMeasurements);
        System.out.println(json ? Results.json(measurements) : Results.table(measurements));
        return complete && measurements.stream().allMatch(Measurement::isGoalMet) ? 0 : 1;
    }

    private boolean run(Benches.NamedBench named, Benches benches) throws InterruptedException {
        System.err.println("bench: " + named.name() + ", " + named.description());
        try {
            List<Measurement> rows = named.bench().run(benches);
            if (!Benches.WITH_OWN_FILES.contains(named)) {
                measurements.addAll(rows);
                return true;
            }
            separateMeasurements.addAll(rows);
            if (writesResults()) {
                Results.write(results, named.name(), rows);
            }
            return true;
        } catch (IOException | AssertionError failed) {
            System.err.println("bench: " + named.name() + " failed: " + failed.getMessage());
            return false;
        }
    }
}
