package org.fulcrum.bench.chart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.bench.chart.BarChart.Bar;

/** The charts of docs/figures.md. That page has the sources of the figures that are not Fulcrum's. */
public final class HeadlineCharts {
    private static final String LAMMPS = "LAMMPS with 500,000 atoms";
    private static final String GROMACS = "GROMACS";

    // The medians that packaging/bench/criu.sh has printed.
    private static final double CRIU_PAUSE = 0.90;
    private static final double CRIU_DUMP = 1.46;
    private static final double CRIU_RESTORE = 0.53;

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
                        "sweeps",
                        charts.sweeps(),
                        "ranks-away",
                        charts.ranksAway(),
                        "move-speeds",
                        charts.moveSpeeds(),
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
        return new BarChart(
                "Reboot of a full Slurm cluster / scontrol reboot ASAP",
                List.of(
                        ratio("reboot", "time until the last node is back"),
                        ratio("reboot", "idle core time, without the reboots"),
                        other("scontrol reboot ASAP", 1)));
    }

    private BarChart pauses() {
        return new BarChart(
                "Pause of a move with 1 GiB / time of 1 GiB in one TCP stream",
                List.of(
                        ratio("live", "pause, 1 GiB at rest", "process at rest"),
                        ratio("live", "pause, 1 GiB that changes at 100 MB/s", "process that changes 100 MB/s"),
                        ratio(
                                "live",
                                "pause, job of 4 processes with 1 GiB, changing",
                                "job of 4 processes that change memory"),
                        files("a scratch file"),
                        files("/dev/shm"),
                        files("an open file in /dev/shm"),
                        files("a container")));
    }

    private Bar files(String place) {
        return ratio("job-files", "pause of a job with 1 GiB in " + place, "job with the data in " + place);
    }

    private BarChart checkpoints() {
        return new BarChart(
                "Checkpoints of 1 GiB / time of writing or reading a plain file",
                List.of(
                        ratio("protect", "pause of the first checkpoint of 1 GiB", "pause of a checkpoint"),
                                other("CRIU: pause of a dump", CRIU_PAUSE),
                        ratio("images", "hibernation of 1 GiB", "hibernation, encrypted"),
                                other("CRIU: dump and sync", CRIU_DUMP),
                        ratio("images", "resume of 1 GiB", "resume, encrypted"), other("CRIU: restore", CRIU_RESTORE)));
    }

    private BarChart sweeps() {
        return new BarChart(
                "Time of twelve jobs that start on one node / baseline",
                List.of(
                        ratio("sweep", "mixed jobs, --home best"),
                        ratio("sweep", "other jobs, --home best"),
                        ratio("sweep-long", "long jobs, --home best", "jobs of minutes, --home best"),
                        ratio("sweep", "mixed jobs, jobMoves=all"),
                        ratio("sweep", "other jobs, jobMoves=all"),
                        ratio("sweep", "mixed jobs, default policy"),
                        ratio("sweep", "other jobs, default policy")));
    }

    private BarChart ranksAway() {
        return new BarChart(
                "Time of an MPI job whose four ranks have moved / time without moves",
                List.of(
                        ratio("mpi-away", LAMMPS + ", 4 of 4 ranks moved", LAMMPS),
                        ratio("mpi-away", GROMACS + ", 4 of 4 ranks moved", GROMACS),
                        other("paper, Table 1: CG", 77.3 / 72.8),
                        other("paper, Table 1: MG", 40.1 / 39.3),
                        other("paper, Table 1: EP", 92.8 / 93.4)));
    }

    private BarChart moveSpeeds() {
        return new BarChart(
                "Speed of a move, in MB/s",
                List.of(
                        value("latest", "moving 1 GiB", "waiting process of 1 GiB"),
                        value("mpi-trips", LAMMPS + ", speed of a move", "rank of " + LAMMPS),
                        value("mpi-trips", GROMACS + ", speed of a move", "rank of " + GROMACS),
                        other("paper, Table 2: MG, 618 MB", 612.1),
                        other("paper, Table 2: EP, 17 MB", 283.3)));
    }

    private BarChart balance() {
        return new BarChart(
                "Time with automatic moves / baseline",
                List.of(
                        ratio("spread", "uneven job, 2 per core"), other("paper, Table 3", 1079.0 / 1079),
                        ratio("spread", "uneven job, 6 per core"), other("paper, Table 3", 608.0 / 599),
                        ratio("pressure", "job short of memory, it moves", "job that is short of memory"),
                                other("paper, section 4.5", 369.0 / 590)));
    }

    private BarChart messages() {
        return new BarChart(
                "Largest gain of direct messages over messages through the home nodes, as a factor",
                List.of(
                        own("latency", 1 / largestGain("latency")), other("paper, Figure 1", 7.5),
                        own("bandwidth", largestGain("bandwidth")), other("paper, Figure 1", 2.3)));
    }

    private double largestGain(String figure) {
        return row("mpi-pairs", name -> name.startsWith("most gained: " + figure))
                .ratio();
    }

    private Bar ratio(String file, String name) {
        return ratio(file, name, name);
    }

    private Bar ratio(String file, String name, String label) {
        StoredRow row = row(file, name::equals);
        return new Bar(label, row.ratio(), BarChart.Source.FULCRUM, row.goal());
    }

    private Bar value(String file, String name, String label) {
        return own(label, row(file, name::equals).value());
    }

    private static Bar own(String label, double value) {
        return new Bar(label, value, BarChart.Source.FULCRUM, Goal.none());
    }

    private static Bar other(String label, double value) {
        return new Bar(label, value, BarChart.Source.OTHER, Goal.none());
    }

    private StoredRow row(String file, Predicate<String> hasName) {
        return rows.stream()
                .filter(row -> row.file().equals(file) && hasName.test(row.name()))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the results of " + file + " lack a row that a chart shows"));
    }
}
