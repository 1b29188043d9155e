package org.fulcrum.runtime.cli.readiness;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.slurm.history.HistoryReport;

/** The result of {@code fulcrum survey --history} for people. Does no I/O. */
final class HistoryText {
    /** Below these gains, a feature is not recommended. */
    private static final double MIN_TIMEOUT_PERCENT = 2;

    private static final double MIN_WAIT_PERCENT = 10;
    private static final double MIN_WAIT_SECONDS = 300;

    /** The replay counts as close if its mean wait differs from the real one by at most this factor. */
    private static final double CLOSE_FACTOR = 2;

    private static final int DATE_CHARS = 10;

    private HistoryText() {}

    static List<String> lines(HistoryReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "%,d jobs have run from %s to %s, with %,.0f core-hours.",
                report.all().jobs(),
                report.from().substring(0, DATE_CHARS),
                report.to().substring(0, DATE_CHARS),
                report.all().coreHours()));
        lines.addAll(List.of("", "Time limits (measured)"));
        timeLimits(report).forEach(line -> lines.add("  " + line));
        lines.addAll(List.of("", "Waits (estimated)"));
        HistoryReport.Replay replay = report.replay();
        (replay == null ? List.of(withoutReplay(report)) : waits(replay)).forEach(line -> lines.add("  " + line));
        return lines;
    }

    private static List<String> timeLimits(HistoryReport report) {
        double storablePercent =
                100 * report.storable().coreHours() / report.all().coreHours();
        return List.of(
                "Ended at their time limit: " + describe(report.timedOut(), report),
                "Of these, ran for 1 h and had no GPUs: " + describe(report.storable(), report),
                storablePercent < MIN_TIMEOUT_PERCENT
                        ? "The gain of slurm.timeout=store would be small."
                        : "slurm.timeout=store could save at most that work. Some of these jobs write their own checkpoints.");
    }

    private static String describe(HistoryReport.Usage usage, HistoryReport report) {
        return String.format(
                Locale.ROOT,
                "%,d %s, with %,.0f core-hours (%.1f %% of all)",
                usage.jobs(),
                usage.jobs() == 1 ? "job" : "jobs",
                usage.coreHours(),
                100 * usage.coreHours() / report.all().coreHours());
    }

    private static String withoutReplay(HistoryReport report) {
        return report.missingColumns().isEmpty()
                ? "No job has a list of nodes, so there is no replay."
                : "For a replay, add " + String.join(",", report.missingColumns()) + " to the --format of sacct.";
    }

    private static List<String> waits(HistoryReport.Replay replay) {
        Table table = new Table("", ">MEAN", ">MEDIAN", ">95TH PERCENTILE");
        row(table, "real", replay.real());
        row(table, "replay", replay.withoutDefragmentation());
        row(table, "replay with defragmentation", replay.withDefragmentation());
        List<String> lines = new ArrayList<>(table.lines());
        double before = replay.withoutDefragmentation().meanSeconds();
        double gain = before - replay.withDefragmentation().meanSeconds();
        lines.add(
                gain < MIN_WAIT_SECONDS || 100 * gain < MIN_WAIT_PERCENT * before
                        ? "The gain of slurm.defragment=on would be small. Leave it off."
                        : String.format(
                                Locale.ROOT,
                                "slurm.defragment=on cuts the mean wait of the replay by %.0f %%, with %.1f migrations per day.",
                                100 * gain / before,
                                replay.migrationsPerDay()));
        lines.add(distance(before, replay.real().meanSeconds()));
        lines.add(String.format(
                Locale.ROOT,
                "The replay has %,d nodes with %,d CPUs, as far as jobs have used them. It assumes that %d %% of the single-node jobs can migrate.",
                replay.nodes(),
                replay.cpus(),
                replay.movablePercent()));
        return lines;
    }

    private static String distance(double replayed, double real) {
        String difference = "The mean wait of the replay is " + Amount.time(Math.abs(replayed - real))
                + (replayed < real ? " below" : " above") + " the real one";
        return Math.abs(replayed - real) < MIN_WAIT_SECONDS
                        || Math.max(replayed, real) <= CLOSE_FACTOR * Math.min(replayed, real)
                ? difference + "."
                : difference
                        + ", so its gain is only a hint. It knows no priorities, limits per user, reservations or outages.";
    }

    private static void row(Table table, String name, HistoryReport.Waits waits) {
        table.row(
                name,
                Amount.time(waits.meanSeconds()),
                Amount.time((double) waits.medianSeconds()),
                Amount.time((double) waits.p95Seconds()));
    }
}
