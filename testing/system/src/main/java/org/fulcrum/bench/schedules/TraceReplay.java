package org.fulcrum.bench.schedules;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.runtime.core.room.Demand;
import org.fulcrum.runtime.core.room.Resources;
import org.fulcrum.runtime.core.room.RoomPlanner;
import org.fulcrum.runtime.sim.batch.BatchReplay;
import org.fulcrum.runtime.sim.batch.Workload;

/** Replays the traces that {@code FULCRUM_TRACES} names, with and without defragmentation (testing/bench/README.md). */
public final class TraceReplay {
    private static final String HEADINGS =
            "submit_s,run_s,limit_s,nodes,cpus_per_node,mem_mib_per_node,exclusive,node_types,user";

    /** Each round chooses other jobs that can migrate. */
    private static final int ROUNDS = 9;

    private static final double MOVABLE_SHARE = 0.8;

    private final List<Resources> nodes = new ArrayList<>();
    private final Map<Integer, BitSet> nodesByType = new HashMap<>();
    private final Map<List<String>, Demand> demands = new HashMap<>();

    private TraceReplay() {}

    /** Runs the benchmark. */
    public static List<Measurement> measure() throws IOException {
        String traces = System.getenv().getOrDefault("FULCRUM_TRACES", "");
        if (traces.isBlank()) {
            System.err.println("bench: no trace is replayed, because FULCRUM_TRACES names none");
            return List.of();
        }
        List<Measurement> rows = new ArrayList<>();
        for (String trace : List.of(traces.strip().split("\\s+"))) {
            rows.add(new TraceReplay().replay(List.of(trace.split(","))));
        }
        return rows;
    }

    /** {@code words} are the file, and then each type of nodes as in {@code a=20x80x517018}. */
    private Measurement replay(List<String> words) throws IOException {
        Path file = Path.of(words.getFirst());
        words.stream().skip(1).forEach(this::addNodes);
        List<List<String>> rows = rowsOf(file);
        double without = meanHours(workload(rows, 0), Optional.empty());
        return Measurement.withBaseline(
                "mean wait in the trace " + file.getFileName().toString().replaceFirst("\\..*", ""),
                "h",
                IntStream.range(0, ROUNDS)
                        .mapToDouble(round -> meanHours(
                                workload(rows, round), Optional.of(new RoomPlanner(RoomPlanner.DEFAULT_WAIT))))
                        .toArray(),
                "without defragmentation",
                DoubleStream.generate(() -> without).limit(ROUNDS).toArray());
    }

    private void addNodes(String type) {
        if (!type.matches("[a-z]=\\d{1,5}x\\d{1,5}x\\d{1,9}")) {
            throw new IllegalArgumentException(type + " must be LETTER=NODESxCPUSxMIB, such as a=20x80x517018");
        }
        List<String> numbers = List.of(type.substring(2).split("x"));
        for (int count = Integer.parseInt(numbers.getFirst()); count > 0; count--) {
            nodesByType.computeIfAbsent((int) type.charAt(0), _ -> new BitSet()).set(nodes.size());
            nodes.add(new Resources(Integer.parseInt(numbers.get(1)), Long.parseLong(numbers.getLast())));
        }
    }

    private static List<List<String>> rowsOf(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file);
                BufferedReader in = new BufferedReader(new InputStreamReader(
                        file.toString().endsWith(".gz") ? new GZIPInputStream(bytes) : bytes,
                        StandardCharsets.UTF_8))) {
            if (!HEADINGS.equals(in.readLine())) {
                throw new IOException(file + " must begin with the line " + HEADINGS);
            }
            return in.lines().map(line -> List.of(line.split(","))).toList();
        }
    }

    private Workload workload(List<List<String>> rows, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Workload(
                nodes,
                rows.stream()
                        .map(row -> new Workload.Job(
                                Long.parseLong(row.getFirst()),
                                Long.parseLong(row.get(1)),
                                Long.parseLong(row.get(2)),
                                demands.computeIfAbsent(row.subList(3, 8), this::demandOf),
                                Integer.parseInt(row.getLast()),
                                random.nextDouble() < MOVABLE_SHARE))
                        .toList());
    }

    private Demand demandOf(List<String> fields) {
        BitSet allowed = new BitSet();
        fields.getLast().chars().forEach(type -> allowed.or(nodesByType.getOrDefault(type, new BitSet())));
        return new Demand(
                Integer.parseInt(fields.getFirst()),
                new Resources(Integer.parseInt(fields.get(1)), Long.parseLong(fields.get(2))),
                fields.get(3).equals("1"),
                allowed);
    }

    private static double meanHours(Workload workload, Optional<RoomPlanner> planner) {
        return BatchReplay.run(workload, planner).waitSeconds().stream()
                        .mapToLong(Long::longValue)
                        .average()
                        .orElseThrow()
                / 3_600;
    }
}
