package org.fulcrum.views.processes;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import javafx.scene.control.TableColumn;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.kit.data.BlockedJob;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ColumnOrders;
import org.fulcrum.views.kit.table.SteadyTable;

/** The columns of the table of programs, and the order that the user has chosen with them. */
final class ProgramColumns {
    /** Min width of a table that shows all columns, in pixels. */
    private static final double WIDE = 1720;

    /** Min width of a table that shows the class of programs, in pixels. */
    private static final double MEDIUM = 1300;

    /** Min width of a table that shows the columns of jobs, in pixels. */
    private static final double NARROW = 900;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm", Locale.ENGLISH);
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("MMM d", Locale.ENGLISH);

    private final SteadyTable<ProgramEntry> table;
    private final ColumnOrders<ProgramEntry> orders;
    private final Supplier<Optional<SnapshotIndex>> cluster;
    private final ZoneId zone;

    /** Adds the columns to a table. */
    ProgramColumns(
            SteadyTable<ProgramEntry> table,
            HomePalette palette,
            Supplier<Optional<SnapshotIndex>> cluster,
            ZoneId zone) {
        this.table = table;
        this.cluster = cluster;
        this.zone = zone;
        orders = new ColumnOrders<>(table, ProgramListing.BY_HOME);
        sortable(table.addWideColumn("Job or program", 140, this::treeName), Comparator.comparing(ProgramEntry::name));
        sortable(
                table.addHomeColumn(
                        58, palette, p -> p.isStored() ? "" : p.key().home()),
                ProgramListing.BY_HOME);
        sortable(
                table.addNumberColumn(
                        "PID",
                        66,
                        p -> p.isStored() ? "" : Integer.toString(p.key().pid())),
                Comparator.comparingInt(p -> p.key().pid()));
        sortable(
                table.addColumn("Runs on", 72, ProgramEntry::node),
                Comparator.comparing(ProgramEntry::node, NameOrder.INSTANCE));
        sortable(table.addColumn("State", 92, this::state), Comparator.comparing(ProgramEntry::state));
        text("User", 66, p -> PlainText.of(p.user()));
        List<TableColumn<ProgramEntry, String>> ofJobs = List.of(
                jobColumn("Movable", 76, ProgramColumns::movable, ProgramColumns::movable),
                jobColumn(
                        "Checkpoint",
                        96,
                        ProgramColumns::checkpoint,
                        (_, job) -> job.job()
                                .checkpoints()
                                .map(known -> known.latest().orElse(Instant.EPOCH))
                                .orElse(Instant.MAX)),
                jobColumn(
                        "Time left",
                        80,
                        ProgramColumns::timeLeft,
                        (latest, job) -> latest.slurm().endOf(job).orElse(Instant.MAX)));
        ofJobs.forEach(
                column -> column.visibleProperty().bind(table.widthProperty().greaterThanOrEqualTo(NARROW)));
        number("CPU", 58, p -> Formats.percent(p.cpuPercent()), p -> asShown(p.cpuPercent()));
        number("Memory", 76, p -> Formats.bytes(p.residentBytes()), p -> (double) p.residentBytes());
        sortable(
                        table.addNumberColumn("Started", 68, this::started),
                        Comparator.comparingLong(row -> row.running() == null
                                ? Long.MIN_VALUE
                                : -row.running().aliveMillis()))
                .visibleProperty()
                .bind(table.widthProperty()
                        .lessThan(NARROW)
                        .or(table.widthProperty().greaterThanOrEqualTo(NARROW + 120)));
        List<TableColumn<ProgramEntry, String>> details = List.of(
                number("Threads", 80, p -> Formats.count(p.threads()), ProcessSnapshot::threads),
                number("Moves", 70, p -> Formats.count(p.moves()), ProcessSnapshot::moves),
                number("Calls home", 100, p -> Formats.count(p.forwardedCalls()), p -> (double) p.forwardedCalls()));
        text("Class", 160, entry -> entry.figure(p -> terms(p.terms())))
                .visibleProperty()
                .bind(table.widthProperty().greaterThanOrEqualTo(MEDIUM));
        table.widthProperty()
                .subscribe(width -> details.forEach(column -> column.setVisible(width.doubleValue() >= WIDE)));
    }

    /** Adds a column that only running jobs fill. All other rows come last in its order. */
    private <K extends Comparable<K>> TableColumn<ProgramEntry, String> jobColumn(
            String name,
            double width,
            BiFunction<SnapshotIndex, JobEntry, String> text,
            BiFunction<SnapshotIndex, JobEntry, K> key) {
        return sortable(
                table.addColumn(name, width, row -> ofJob(row, text).orElse("")),
                Comparator.comparing((ProgramEntry row) -> ofJob(row, key).isEmpty())
                        .thenComparing((one, other) -> ofJob(one, key)
                                .flatMap(first -> ofJob(other, key).map(first::compareTo))
                                .orElse(0)));
    }

    private <K> Optional<K> ofJob(ProgramEntry row, BiFunction<SnapshotIndex, JobEntry, K> value) {
        return cluster.get()
                .filter(_ -> row.running() != null)
                .flatMap(latest -> row.job().map(job -> value.apply(latest, job)));
    }

    private static String movable(SnapshotIndex cluster, JobEntry job) {
        return BlockedJob.of(cluster, job).isPresent() ? "no" : cluster.jobs().isExamined(job) ? "yes" : "unknown";
    }

    private static String timeLeft(SnapshotIndex cluster, JobEntry job) {
        return cluster.slurm()
                .jobOf(job)
                .map(found -> SlurmText.span(found.end(), cluster.snapshot().takenAt()))
                .orElse("");
    }

    private static String checkpoint(SnapshotIndex cluster, JobEntry job) {
        return job.job()
                .checkpoints()
                .map(known -> known.latest()
                        .map(time -> Formats.age(Duration.between(
                                                time, cluster.snapshot().takenAt())
                                        .toMillis()) + " ago")
                        .orElse("none yet"))
                .orElse("");
    }

    private String treeName(ProgramEntry row) {
        JobIndex jobs = cluster.get().map(SnapshotIndex::jobs).orElse(null);
        if (jobs == null
                || row.isStored()
                || row.job().filter(JobEntry::hasEnded).isPresent()) {
            return row.name();
        }
        if (row.job().isPresent()) {
            List<ProgramEntry> rows = table.rows().list();
            int next = table.rows().positionOf(row.rowKey()) + 1;
            boolean isOpen =
                    next < rows.size() && JobTree.parentOf(rows.get(next), jobs).isPresent();
            return (isOpen ? "▾ " : "▸ ") + row.name() + "  (" + row.job().get().wholeMemberCount() + ")";
        }
        int rank = jobs.rank(row.key());
        return (JobTree.parentOf(row, jobs).isPresent() ? "      " : "")
                + (rank < 0 ? "" : "rank " + rank + "  ")
                + (row.running() == null ? row.nameIn(cluster.get().orElseThrow()) : row.name());
    }

    private String state(ProgramEntry row) {
        return cluster.get().filter(latest -> !row.obstacle(latest).isEmpty()).isPresent()
                ? "cannot move"
                : row.state();
    }

    /** Returns the time of a start within 24 hours, and otherwise the day. */
    private String started(ProgramEntry row) {
        Instant now = cluster.get().map(latest -> latest.snapshot().takenAt()).orElse(Instant.EPOCH);
        return row.job()
                .map(job -> job.job().started())
                .or(() -> Optional.ofNullable(row.running())
                        .filter(p -> p.aliveMillis() >= 0)
                        .map(p -> now.minusMillis(p.aliveMillis())))
                .map(time -> (Duration.between(time, now).toDays() == 0 ? TIME : DAY).format(time.atZone(zone)))
                .orElse("");
    }

    /** Rounds a percentage like {@link Formats#percent}, so that rows with the same text count as equal. */
    private static double asShown(double percent) {
        return percent < 9.95 ? Math.round(percent * 10) / 10.0 : (double) Math.round(percent);
    }

    private static String terms(ProcessTerms terms) {
        return terms.kind().word() + (terms.automatic() ? "" : ", not automatic");
    }

    private TableColumn<ProgramEntry, String> text(String name, double width, Function<ProgramEntry, String> text) {
        return sortable(table.addColumn(name, width, text), Comparator.comparing(text));
    }

    private TableColumn<ProgramEntry, String> number(
            String name,
            double width,
            Function<ProcessSnapshot, String> text,
            ToDoubleFunction<ProcessSnapshot> value) {
        return sortable(table.addNumberColumn(name, width, p -> p.figure(text)), Comparator.comparingDouble(p -> {
            ProcessSnapshot running = p.running();
            return running == null ? -1 : value.applyAsDouble(running);
        }));
    }

    private TableColumn<ProgramEntry, String> sortable(
            TableColumn<ProgramEntry, String> column, Comparator<ProgramEntry> order) {
        return orders.add(column, order);
    }

    /** Returns the order that the user has chosen. The result may be used on any thread. */
    Comparator<ProgramEntry> order() {
        return orders.chosen();
    }
}
