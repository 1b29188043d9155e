package org.fulcrum.runtime.node.requests;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.part.PartOrders;
import org.fulcrum.runtime.api.part.WholeJob;
import org.fulcrum.runtime.node.jobs.JobRow;

/**
 * The reports about the job that a command names. Refuses the orders that do not fit these reports.
 *
 * @param rows the named job or part, and then the further parts that the order applies to
 * @param unreported the names of the further parts that no node with a current report has
 */
record FoundJob(List<JobRow> rows, List<String> unreported) {
    /** Returns a job or a part without the other parts. */
    static FoundJob only(JobRow job) {
        return new FoundJob(List.of(job), List.of());
    }

    /** Searches for the further parts of a job. */
    static FoundJob withParts(JobRow first, JobAccess site) {
        List<JobRow> further = site.furtherParts(first).stream()
                .filter(part -> !part.state().equals(JobRow.UNREACHABLE))
                .toList();
        Set<String> ids = further.stream().map(JobRow::id).collect(Collectors.toSet());
        return new FoundJob(
                Stream.concat(Stream.of(first), further.stream()).toList(),
                first.parts().stream()
                        .skip(1)
                        .filter(part -> !ids.contains(part.id()))
                        .map(JobRow.PartRow::name)
                        .toList());
    }

    JobRow first() {
        return rows.getFirst();
    }

    private WholeJob whole() {
        return new WholeJob(
                first().slurm() != null,
                rows.stream()
                        .map(row -> new WholeJob.PartState(
                                row.parts().isEmpty()
                                        ? ""
                                        : row.parts().getFirst().name(),
                                new JobKey(row.id(), row.home(), row.pid()),
                                row.state().equals(JobRow.STORED),
                                row.ended() != null))
                        .toList(),
                unreported);
    }

    /** Returns the rows of {@link WholeJob#orderedParts}. Fails if any part has no report. */
    private List<JobRow> orderedRows() throws OperatorException {
        WholeJob whole = whole();
        Optional<OperatorException> missing = whole.missingPart();
        if (missing.isPresent()) {
            throw missing.get();
        }
        return rows.subList(0, whole.orderedParts().size());
    }

    CompletableFuture<Verdict> explain(PartOrders orders, Destination to) throws OperatorException {
        for (JobRow row : rows) {
            requireLiving(row);
        }
        return whole().explain(orders, to);
    }

    /** Returns empty if the job is stored already. */
    Optional<CompletableFuture<MoveResult>> hibernate(PartOrders orders, boolean nohup) throws OperatorException {
        List<JobRow> leaving =
                orderedRows().stream().filter(row -> !isAtRest(row)).toList();
        for (JobRow row : leaving) {
            requireLiving(row);
        }
        return leaving.isEmpty() ? Optional.empty() : Optional.of(whole().hibernate(orders, nohup));
    }

    private static boolean isAtRest(JobRow job) {
        JobRow.Stored image = job.stored();
        return image != null && image.resumingOn().isEmpty() && (job.detail().isEmpty() || job.slurm() != null);
    }

    CompletableFuture<MoveResult> resume(PartOrders orders, Destination to, boolean acceptsChangedFiles)
            throws OperatorException {
        if (orderedRows().stream().noneMatch(row -> row.state().equals(JobRow.STORED))) {
            JobRow job = first();
            throw new OperatorException(
                    "not-stored",
                    "job " + job.id() + " is not stored, but " + job.state()
                            + (job.detail().isEmpty() ? "" : ": " + job.detail()));
        }
        return whole().resume(orders, to, acceptsChangedFiles);
    }

    CompletableFuture<Integer> signal(PartOrders orders, int signal) {
        return whole().signal(orders, signal);
    }

    /** {@code order} cancels the move of one part, and returns its target. */
    CompletableFuture<String> cancel(Function<JobRow, CompletableFuture<String>> order) {
        return whole().cancel(part -> order.apply(rowOf(part.key())));
    }

    /** Returns the report about a part that gets an order. */
    JobRow rowOf(JobKey part) {
        return rows.stream()
                .filter(row -> row.id().equals(part.id()))
                .findFirst()
                .orElseThrow();
    }

    /** Refuses a job that has no processes on a node that answers. */
    static void requireLiving(JobRow job) throws OperatorException {
        String start = "job " + job.id();
        switch (job.state()) {
            case JobRow.RUNNING, JobRow.MOVING -> {}
            case JobRow.ENDED -> throw new OperatorException(job.state(), start + " has ended");
            case JobRow.STORED ->
                throw new OperatorException(
                        job.state(),
                        start + " is stored; " + (job.detail().isEmpty() ? "see `fulcrum resume`" : job.detail()));
            default -> throw new OperatorException(job.state(), start + " is " + job.state() + ": " + job.detail());
        }
    }
}
