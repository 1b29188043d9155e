package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.NodeReading;

/**
 * The figures of all nodes during the last hour, on the disk of an archivist. A line has cells with tabs between them:
 * the time and the totals, and then one cell per node. One thread may add samples; all threads may read.
 */
final class SampleLog {

    /** Time between two samples. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Duration MAX_AGE = Duration.ofHours(1);
    private static final long MAX_BYTES = 32L * 1024 * 1024;

    private final LineFiles files;

    SampleLog(Path stateDirectory) {
        files = new LineFiles(stateDirectory.resolve("samples"), "fulcrum-samples 1", MAX_AGE, MAX_BYTES);
    }

    void add(List<NodeReport> nodes, int moves, int failedMoves, long nowMillis) {
        List<NodeReading> readings = nodes.stream().map(NodeReport::reading).toList();
        long programs = nodes.stream()
                .mapToLong(node -> node.unlistedProcesses()
                        + node.homes().stream()
                                .filter(home -> home.residency() != Residency.LOST)
                                .count())
                .sum();
        StringBuilder line = new StringBuilder(cell(
                nowMillis,
                nodes.size(),
                (float) readings.stream().mapToDouble(NodeReading::cpuCount).sum(),
                (float) readings.stream().mapToDouble(NodeReading::demand).sum(),
                readings.stream().mapToLong(NodeReading::memoryTotalBytes).sum(),
                readings.stream().mapToLong(SampleLog::usedBytes).sum(),
                programs,
                moves,
                failedMoves));
        for (NodeReport node : nodes) {
            NodeReading r = node.reading();
            line.append(cell(
                    PlainText.of(node.name()),
                    (float) r.cpuCount(),
                    (float) r.demand(),
                    r.memoryTotalBytes(),
                    usedBytes(r),
                    (float) r.memoryStall()));
        }
        files.append(line.toString(), nowMillis);
    }

    private static long usedBytes(NodeReading reading) {
        return reading.memoryTotalBytes() - reading.memoryAvailableBytes();
    }

    private static String cell(Object... values) {
        return Arrays.stream(values).map(Object::toString).collect(Collectors.joining(" ", "", "\t"));
    }

    void removeOld(long nowMillis) {
        files.removeOld(nowMillis);
    }

    /** Returns the totals of the last hour, each with its time, for {@link #clusterSample}. */
    List<String> totals(long nowMillis) {
        return recent(files.newestLines(Long.MAX_VALUE).map(line -> cellAt(line, 0)), nowMillis);
    }

    /** Returns the figures of a node during the last hour, each with its time, for {@link #nodeSample}. */
    List<String> figuresOf(String node, long nowMillis) {
        String start = "\t" + PlainText.of(node) + " ";
        return recent(
                files.newestLines(Long.MAX_VALUE)
                        .filter(line -> line.contains(start))
                        .map(line -> line.substring(0, line.indexOf(' ') + 1)
                                + cellAt(line, line.indexOf(start) + start.length())),
                nowMillis);
    }

    private static String cellAt(String line, int index) {
        return line.substring(index, Math.max(index, line.indexOf('\t', index)));
    }

    private static List<String> recent(Stream<String> cells, long nowMillis) {
        return cells.filter(cell -> timeOf(cell) >= nowMillis - MAX_AGE.toMillis())
                .toList();
    }

    private static long timeOf(String cell) {
        return parse(cell, values -> Long.parseLong(values[0])).orElse(0L);
    }

    /** Merges the cells of several archivists, oldest first. Later archivists only fill the gaps of earlier ones. */
    static List<String> merge(List<List<String>> answers) {
        long minGap = INTERVAL.toMillis() * 3 / 4;
        TreeMap<Long, String> merged = new TreeMap<>();
        answers.stream().flatMap(List::stream).forEach(cell -> {
            long time = timeOf(cell);
            if (time > 0 && merged.subMap(time - minGap, time + minGap).isEmpty()) {
                merged.put(time, cell);
            }
        });
        return List.copyOf(merged.values());
    }

    static Optional<ClusterSample> clusterSample(String cell) {
        return parse(
                cell,
                v -> new ClusterSample(
                        Instant.ofEpochMilli(Long.parseLong(v[0])),
                        Integer.parseInt(v[1]),
                        Double.parseDouble(v[2]),
                        Double.parseDouble(v[3]),
                        Long.parseLong(v[4]),
                        Long.parseLong(v[5]),
                        Integer.parseInt(v[6]),
                        Integer.parseInt(v[7]),
                        Integer.parseInt(v[8])));
    }

    static Optional<NodeSample> nodeSample(String cell) {
        return parse(
                cell,
                v -> new NodeSample(
                        Instant.ofEpochMilli(Long.parseLong(v[0])),
                        Double.parseDouble(v[1]),
                        Double.parseDouble(v[2]),
                        Long.parseLong(v[3]),
                        Long.parseLong(v[4]),
                        Double.parseDouble(v[5])));
    }

    private static <T> Optional<T> parse(String cell, Function<String[], T> reader) {
        try {
            return Optional.of(reader.apply(cell.split(" ", -1)));
        } catch (NumberFormatException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }
}
