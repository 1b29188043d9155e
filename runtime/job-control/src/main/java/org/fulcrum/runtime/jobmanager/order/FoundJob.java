package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/**
 * The reports about the job that an order names. Refuses the orders that do not fit these reports.
 *
 * @param rows the named job or part, and then the further parts that the order applies to
 * @param unreported the names of the further parts that no node with a current report has
 */
public record FoundJob(List<JobRow> rows, List<String> unreported) {
    /** Returns a job or a part without the other parts. */
    public static FoundJob only(JobRow job) {
        return new FoundJob(List.of(job), List.of());
    }

    /** Searches for the further parts of a job. */
    public static FoundJob withParts(JobRow first, JobAccess site) {
        if (first.hasAllParts()) {
            return only(first);
        }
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

    /** Searches for the job of an order. */
    static FoundJob of(JobKey job, boolean withAllParts, JobAccess site) throws OperatorException {
        JobRow named = site.knownJob(job);
        String wholeId = Job.wholeId(job.id());
        if (!withAllParts || wholeId.equals(job.id())) {
            return withAllParts ? withParts(named, site) : only(named);
        }
        List<JobRow> others = site.allParts(wholeId).stream()
                .filter(part -> part.uid() == named.uid()
                        && !part.id().equals(named.id())
                        && !part.state().equals(JobRow.UNREACHABLE))
                .toList();
        // Only the first part names the others. So without its report, its own name is unknown too.
        return others.stream()
                .filter(part -> part.id().equals(wholeId))
                .findFirst()
                .map(first -> withParts(first, site))
                .orElseGet(() -> new FoundJob(
                        Stream.concat(Stream.of(named), others.stream()).toList(), List.of(wholeId)));
    }

    /** Returns the first reported part. */
    public JobRow first() {
        return rows.getFirst();
    }

    boolean isOfSlurm() {
        return first().slurm() != null;
    }

    /**
     * Returns the parts that need a request to hibernate, resume or cancel. Under Slurm, the others follow the first
     * part.
     */
    List<JobRow> orderedRows() {
        return isOfSlurm() ? rows.subList(0, 1) : rows;
    }

    /** Fails if a part has no report. {@code effect} ends the message. */
    void requireAllParts(String effect) throws OperatorException {
        if (!unreported.isEmpty()) {
            throw new OperatorException(
                    "unreachable", "no node reports the job's part " + unreported.getFirst() + effect);
        }
    }

    /** Returns the parts that a hibernation must store; empty if the job is stored already. */
    public List<JobRow> partsToStore() throws OperatorException {
        requireAllParts("");
        List<JobRow> leaving =
                orderedRows().stream().filter(row -> !isAtRest(row)).toList();
        for (JobRow row : leaving) {
            requireLiving(row);
        }
        return leaving;
    }

    private static boolean isAtRest(JobRow job) {
        JobRow.Stored image = job.stored();
        return image != null && image.resumingOn().isEmpty() && (job.detail().isEmpty() || job.slurm() != null);
    }

    /** Returns the stored parts. Fails if there is none. */
    public List<JobRow> partsToResume() throws OperatorException {
        requireAllParts("");
        List<JobRow> stored = orderedRows().stream()
                .filter(row -> row.state().equals(JobRow.STORED))
                .toList();
        if (stored.isEmpty()) {
            JobRow job = first();
            throw new OperatorException(
                    "not-stored",
                    "job " + job.knownId() + " is not stored, but " + job.state()
                            + (job.detail().isEmpty() ? "" : ": " + job.detail()));
        }
        return stored;
    }

    static String nameOf(JobRow part) {
        return part.parts().getFirst().name();
    }

    /** Refuses a job that has no processes on a node that answers. */
    public static void requireLiving(JobRow job) throws OperatorException {
        String start = "job " + job.knownId();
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
