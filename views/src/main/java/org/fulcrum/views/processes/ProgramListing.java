package org.fulcrum.views.processes;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.IndexedRows;

/**
 * The filtered and sorted programs of a snapshot. Does not use JavaFX, and is built off the JavaFX thread.
 *
 * @param rows the programs to show
 * @param matching number of programs that the filter accepts, also in closed jobs
 * @param jobs number of living jobs
 * @param total number of programs without the filter
 * @param lost number of lost programs without the filter
 * @param unreachable number of unreachable programs without the filter
 * @param omitted number of programs that their nodes have not listed yet
 */
record ProgramListing(
        IndexedRows<ProgramEntry> rows, int matching, int jobs, int total, int lost, int unreachable, int omitted) {
    /** The order of the table until the user chooses a column. */
    static final Comparator<ProgramEntry> BY_HOME = Comparator.comparing(
                    (ProgramEntry program) -> program.key().home(), NameOrder.INSTANCE)
            .thenComparingInt(program -> program.key().pid());

    /** The listing before the first snapshot. */
    static final ProgramListing EMPTY =
            new ProgramListing(new IndexedRows<>(List.of(), ProgramEntry::rowKey), 0, 0, 0, 0, 0, 0);

    /**
     * Lists the programs of a snapshot, lost programs first. Programs that are equal in {@code order} keep the order
     * that they have in {@code previous}.
     *
     * @param held if true, all previous rows keep their places, and new rows come last
     */
    static ProgramListing of(
            SnapshotIndex cluster,
            JobTree tree,
            Predicate<ProgramEntry> filter,
            Comparator<ProgramEntry> order,
            IndexedRows<ProgramEntry> previous,
            boolean held) {
        List<ProgramEntry> all = ProgramEntry.all(cluster);
        Map<Object, ProgramEntry> candidates = new LinkedHashMap<>();
        tree.select(all, cluster.jobs(), filter).forEach(row -> candidates.put(row.rowKey(), row));
        if (held) {
            Stream.concat(all.stream(), cluster.jobs().wholeJobs().stream().map(ProgramEntry::of))
                    .filter(row -> previous.positionOf(row.rowKey()) >= 0)
                    .forEach(row -> candidates.put(row.rowKey(), row));
        }
        List<ProgramEntry> rows = previous.inSamePlaces(List.copyOf(candidates.values()), ProgramEntry::ended);
        if (!held) {
            rows.removeIf(row -> !candidates.containsKey(row.rowKey()));
            rows.sort(Comparator.comparing((ProgramEntry program) -> !program.lost())
                    .thenComparing(program -> !program.unreachable())
                    .thenComparing(
                            program -> program.job().filter(JobEntry::hasEnded).isPresent())
                    .thenComparing(order));
            rows = JobTree.nest(rows, cluster.jobs());
        }
        return new ProgramListing(
                new IndexedRows<>(rows, ProgramEntry::rowKey),
                (int) all.stream().filter(filter).count(),
                (int) cluster.jobs().wholeJobs().stream()
                        .filter(job -> !job.hasEnded())
                        .count(),
                all.size(),
                (int) all.stream().filter(ProgramEntry::lost).count(),
                (int) all.stream().filter(ProgramEntry::unreachable).count(),
                cluster.nodes().stream()
                        .filter(node -> !cluster.isDown(node.name()))
                        .mapToInt(cluster::omittedCount)
                        .sum());
    }

    /** Returns the numbers of programs as text, such as {@code 2 of 9 programs, 1 lost}. */
    String summary() {
        return (matching < total ? Formats.count(matching) + " of " : "")
                + Formats.quantity(total, "program")
                + (jobs > 0 ? ", " + Formats.quantity(jobs, "job") : "")
                + (lost > 0 ? ", " + Formats.count(lost) + " lost" : "")
                + (unreachable > 0 ? ", " + Formats.count(unreachable) + " unreachable" : "")
                + (omitted > 0 ? ", " + Formats.count(omitted) + " more not listed by their nodes" : "");
    }
}
