package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;

/** Measures the window of the console with a generated cluster, beside a small cluster as the baseline. */
final class ConsoleBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String BASELINE = "48 nodes, 200 programs";

    private static final String FIRST_MAP = "first-map";
    private static final int STARTS = 5;

    private record Figure(String key, String name, String unit) {}

    private static final List<Figure> FIGURES = List.of(
            new Figure(FIRST_MAP, "from the empty window to the first map", "ms"),
            new Figure("map-update", "update of the overview, on the JavaFX thread", "ms"),
            new Figure("map-frames", "scrolling the map during updates", "frames/s"),
            new Figure("table-update", "update of the table, on the JavaFX thread", "ms"),
            new Figure("table-frames", "scrolling the table during updates", "frames/s"),
            new Figure("heap", "peak of the heap", "MB"));

    private ConsoleBench() {}

    static List<Measurement> measure() throws IOException {
        Map<String, Samples> small = new HashMap<>(probe(48, 200, "all"));
        Map<String, Samples> large = new HashMap<>(probe(1_000, 20_000, "all"));
        // A console has only one first map, so each sample needs a new process.
        double[] smallStarts = new double[STARTS];
        double[] largeStarts = new double[STARTS];
        for (int i = 0; i < STARTS; i++) {
            smallStarts[i] = Objects.requireNonNull(probe(48, 200, FIRST_MAP).get(FIRST_MAP))
                    .median();
            largeStarts[i] = Objects.requireNonNull(
                            probe(1_000, 20_000, FIRST_MAP).get(FIRST_MAP))
                    .median();
        }
        small.put(FIRST_MAP, new Samples(smallStarts));
        large.put(FIRST_MAP, new Samples(largeStarts));
        List<Measurement> rows = new ArrayList<>();
        for (Figure figure : FIGURES) {
            rows.add(Measurement.withoutBaseline(
                    "1,000 nodes, 20,000 programs: " + figure.name(),
                    figure.unit(),
                    Objects.requireNonNull(large.get(figure.key()))));
            rows.add(Measurement.withoutBaseline(
                    "the same with " + BASELINE, figure.unit(), Objects.requireNonNull(small.get(figure.key()))));
        }
        return rows;
    }

    /** Runs a console with the options of the product and software rendering, on a display of its own. */
    private static Map<String, Samples> probe(int nodes, int programs, String figures) throws IOException {
        Path repository = Checkout.product();
        Process display = new ProcessBuilder(
                        "Xvfb", "-displayfd", "1", "-screen", "0", "1600x1000x24", "-nolisten", "tcp")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            ProcessBuilder console = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "@" + repository + "/packaging/jvm/console.options",
                    "-XX:AOTCache=" + repository + "/app/target/console.aot",
                    "-Dprism.order=sw",
                    "-cp",
                    repository + "/app/target/fulcrum-console.jar:" + repository + "/app/target/lib/*",
                    "org.fulcrum.app.gallery.ConsoleProbe",
                    Integer.toString(nodes),
                    Integer.toString(programs),
                    figures);
            console.environment().put("DISPLAY", ":" + display.inputReader().readLine());
            return Lab.awaitResult(console.start(), TIMEOUT)
                    .requireSuccess()
                    .lines()
                    .map(line -> List.of(line.split(" ", -1)))
                    .collect(Collectors.toMap(
                            List::getFirst,
                            words -> new Samples(words.stream()
                                    .skip(1)
                                    .mapToDouble(Double::parseDouble)
                                    .toArray())));
        } finally {
            display.destroy();
        }
    }
}
