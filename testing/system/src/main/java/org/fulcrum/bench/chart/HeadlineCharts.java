package org.fulcrum.bench.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.bench.chart.BarChart.Bar;
import org.fulcrum.bench.chart.BarChart.Better;

/** The charts of docs/benchmarks.md. */
public final class HeadlineCharts {
    private final List<StoredRow> rows;

    private HeadlineCharts(List<StoredRow> rows) {
        this.rows = rows;
    }

    /** Returns the content of each chart of a checkout, by its file. */
    public static Map<Path, String> of(Path checkout) throws IOException {
        HeadlineCharts charts = new HeadlineCharts(StoredRow.allIn(checkout));
        return Map.of(
                        "reboot",
                        charts.reboot(),
                        "pauses",
                        charts.pauses(),
                        "checkpoints",
                        charts.checkpoints(),
                        "rank-migrations",
                        charts.rankMigrations(),
                        "balance",
                        charts.balance(),
                        "messages",
                        charts.messages())
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        chart -> checkout.resolve("docs/figures/" + chart.getKey() + ".svg"),
                        chart -> chart.getValue().svg()));
    }

    /** Draws the charts of a checkout again. */
    public static void write(Path checkout) throws IOException {
        for (Map.Entry<Path, String> chart : of(checkout).entrySet()) {
            Files.writeString(chart.getKey(), chart.getValue());
        }
    }

    private BarChart reboot() {
        StoredRow time = row("reboot", "time until the last node is back");
        return new BarChart(
                "Duration of a rolling reboot of four fully allocated Slurm nodes",
                Better.LOWER,
                List.of(value("fulcrum reboot", time), baseline("scontrol reboot ASAP", time)));
    }

    private BarChart pauses() {
        StoredRow idle = row("live", "pause, 1 GiB at rest");
        return new BarChart(
                "Pause of a live migration with 1 GiB of data",
                Better.LOWER,
                List.of(
                        value("idle process", idle),
                        value("process that writes 100 MB/s", row("live", "pause, 1 GiB that changes at 100 MB/s")),
                        value(
                                "job of 4 writing processes",
                                row("live", "pause, job of 4 processes with 1 GiB, changing")),
                        value("the same in shared memory", row("live", "the same in shared memory")),
                        files("a scratch file"),
                        files("/dev/shm"),
                        files("an open file in /dev/shm"),
                        files("a container"),
                        baseline("sending 1 GiB over TCP", idle)));
    }

    private Bar files(String place) {
        return value("job with the data in " + place, row("job-files", "pause of a job with 1 GiB in " + place));
    }

    private BarChart checkpoints() {
        StoredRow write = row("images", "hibernation of 1 GiB");
        StoredRow read = row("images", "resume of 1 GiB");
        return new BarChart(
                "Checkpoint and restart of 1 GiB",
                Better.LOWER,
                List.of(
                        value(
                                "pause of the first checkpoint",
                                row("protect", "pause of the first checkpoint of 1 GiB")),
                        value("hibernation, encrypted", write),
                        baseline("writing a plain file, with fsync", write),
                        value("resume, encrypted", read),
                        baseline("reading a plain file, uncached", read)));
    }

    private BarChart rankMigrations() {
        StoredRow small = row("mpi-ranks", "small rank, whole migration");
        StoredRow large = row("mpi-ranks", "large rank, whole migration");
        return new BarChart(
                "Total time of the migration of a busy MPI rank",
                Better.LOWER,
                List.of(
                        value("rank of LAMMPS, 20 MB", small),
                        new Bar("paper, Table 2: rank of EP, 17 MB", 60, "ms", BarChart.Source.OTHER),
                        value("rank of LAMMPS, 200 MB", large),
                        baseline("sending 200 MB over TCP", large),
                        new Bar("paper, Table 2: rank of LU, 197 MB", 360, "ms", BarChart.Source.OTHER)));
    }

    private BarChart balance() {
        StoredRow two = row("spread", "uneven job, 2 per core");
        StoredRow six = row("spread", "uneven job, 6 per core");
        StoredRow memory = row("pressure", "job short of memory, it moves");
        return new BarChart(
                "Run time with load balancing",
                Better.LOWER,
                List.of(
                        value("uneven job, 2 processes per core", two), baseline("optimum", two),
                        value("uneven job, 6 processes per core", six), baseline("optimum", six),
                        value("job under memory pressure", memory), baseline("without load balancing", memory)));
    }

    private BarChart messages() {
        StoredRow latency = row("mpi-pairs", name -> name.startsWith("most gained: latency"));
        return new BarChart(
                "Messages between migrated ranks: " + latency.name().replace("most gained: ", ""),
                Better.LOWER,
                List.of(value("DiCOM", latency), baseline("TCP through the home node", latency)));
    }

    private static Bar value(String label, StoredRow row) {
        return new Bar(label, row.value(), row.unit(), BarChart.Source.FULCRUM);
    }

    private static Bar baseline(String label, StoredRow row) {
        return new Bar(label, row.baseline(), row.unit(), BarChart.Source.OTHER);
    }

    private StoredRow row(String file, String name) {
        return row(file, name::equals);
    }

    private StoredRow row(String file, Predicate<String> hasName) {
        return rows.stream()
                .filter(row -> row.file().equals(file) && hasName.test(row.name()))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the results of " + file + " lack a row that a chart shows"));
    }
}
