package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;

/**
 * A job, or one part of a job, with the figures of its processes. Immutable.
 *
 * @param processes the members that the snapshot lists; helpers such as {@code mpirun} have no figures
 * @param total the whole job as one process on its home node, with the key of the first process
 * @param parts all parts of the job, including this part; empty for a job without parts
 */
public record JobEntry(JobSnapshot job, List<ProcessSnapshot> processes, ProcessSnapshot total, List<PartEntry> parts) {
    /** The state of a job that is being moved, stored or handed over. */
    static final String MOVING = "moving";

    static JobEntry of(JobSnapshot job, ClusterSnapshot snapshot) {
        String home = homeOf(job);
        List<ProcessSnapshot> processes = new ArrayList<>(job.members().size());
        job.members()
                .forEach(member ->
                        snapshot.process(new ProcessKey(home, member.pid())).ifPresent(processes::add));
        return of(job, processes, snapshot, List.of());
    }

    private static String homeOf(JobSnapshot job) {
        return job.image().isPresent() ? MoveCost.STORAGE : job.key().home();
    }

    private static JobEntry of(
            JobSnapshot job, List<ProcessSnapshot> processes, ClusterSnapshot snapshot, List<PartEntry> parts) {
        String home = homeOf(job);
        int threads = 0;
        double cpuPercent = 0;
        double demand = 0;
        double cpuSeconds = 0;
        long bytes = 0;
        int moves = 0;
        long calls = 0;
        for (ProcessSnapshot process : processes) {
            threads += process.threads();
            cpuPercent += Math.max(0, process.cpuPercent());
            demand += process.demand();
            cpuSeconds += process.cpuSeconds();
            bytes += process.residentBytes();
            moves += process.moves();
            calls += process.forwardedCalls();
        }
        return new JobEntry(
                job,
                processes,
                new ProcessSnapshot(
                        new ProcessKey(home, Math.max(1, job.key().pid())),
                        home,
                        Residency.AT_HOME,
                        0,
                        job.user(),
                        job.command(),
                        threads,
                        cpuPercent,
                        demand,
                        cpuSeconds,
                        bytes,
                        Math.max(
                                0,
                                snapshot.takenAt().toEpochMilli()
                                        - job.started().toEpochMilli()),
                        moves,
                        calls,
                        CallTraffic.NONE,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        processes.isEmpty()
                                ? ProcessTerms.DEFAULT
                                : processes.getFirst().terms()),
                parts);
    }

    JobEntry withParts(List<PartEntry> all) {
        return new JobEntry(job, processes, total, all);
    }

    /** Returns the whole job: the first reported part, with the processes and the figures of all parts. */
    JobEntry whole(ClusterSnapshot snapshot) {
        List<JobEntry> reports = reportedParts();
        return of(
                reports.getFirst().job,
                reports.stream().flatMap(part -> part.processes.stream()).toList(),
                snapshot,
                parts);
    }

    /** Returns whether the job has several parts. */
    public boolean hasParts() {
        return job.parts().isPresent();
    }

    /** Returns the parts that a node reports, in their order. A job without parts is its only part. */
    public List<JobEntry> reportedParts() {
        return parts.isEmpty()
                ? List.of(this)
                : parts.stream().flatMap(part -> part.report().stream()).toList();
    }

    /** Returns the part whose node leads an order for the whole job. */
    public JobKey wholeKey() {
        return reportedParts().getFirst().job.key();
    }

    /** Returns the id of the whole job. */
    public String wholeId() {
        return job.parts().map(JobSnapshot.Parts::wholeId).orElse(id());
    }

    /** Returns the name of this part; empty for a job without parts. */
    public String partName() {
        return parts.stream()
                .filter(part -> part.id().equals(id()))
                .map(PartEntry::name)
                .findFirst()
                .orElse("");
    }

    /** Returns the name of the job, followed by the name of this part, as in {@code render/n2}. */
    public String nameWithPart() {
        return name() + (parts.isEmpty() ? "" : "/" + partName());
    }

    /** Returns all parts with their places, such as {@code Parts: n1 on n1, n2 on n4}. */
    public String describeParts() {
        return parts.stream().map(PartEntry::place).collect(Collectors.joining(", ", "Parts: ", ""));
    }

    /** Returns the number of processes in all parts. */
    public int wholeMemberCount() {
        return reportedParts().stream()
                .mapToInt(part -> part.job.members().size())
                .sum();
    }

    /** Returns the size of all stored parts. */
    public long storedBytes() {
        return reportedParts().stream()
                .flatMap(part -> part.job.image().stream())
                .mapToLong(JobSnapshot.Image::bytes)
                .sum();
    }

    /** Returns the state of the whole job. If a part of a living job differs, the text names that part. */
    public String wholeState() {
        return parts.stream()
                .filter(part -> !hasEnded() && !part.state().equals(state()))
                .findFirst()
                .map(part -> state() + "; part " + part.name() + ": " + part.state())
                .orElse(state());
    }

    public String id() {
        return job.key().id();
    }

    /** Returns the home node, or {@link MoveCost#STORAGE}. */
    public String home() {
        return total.key().home();
    }

    public boolean isStored() {
        return job.image().isPresent();
    }

    /** Returns the name that the user has given, or else the short command. */
    public String name() {
        return Formats.job(job.name(), job.command());
    }

    /** Returns a short name for use in a sentence. The stored parts of a job count as the whole job. */
    public String shortName() {
        return parts.isEmpty() || isStored() ? wholeName() : "part " + partName() + " of " + wholeName();
    }

    /** Returns a short name of the whole job for use in a sentence. */
    public String wholeName() {
        return Formats.jobOf(name(), job.user());
    }

    public boolean hasEnded() {
        return job.end().isPresent();
    }

    /**
     * Returns whether the console shows the job instead of its processes, because the snapshot has some of them. A part
     * with only helpers is shown too, because it needs its node.
     */
    public boolean isGroup() {
        return !processes.isEmpty() || hasParts() && !job.members().isEmpty();
    }

    /** Returns whether the job's home is moving it, or is handing it over in Slurm. */
    public boolean isMoving() {
        return job.state().equals(MOVING);
    }

    /** Returns the number of processes that run on other nodes. */
    public long awayCount() {
        return processes.stream()
                .filter(process -> !process.node().equals(home()))
                .count();
    }

    /** Returns the state in a few words, such as {@code running} or {@code ended, status 0}. */
    public String state() {
        if (job.waiting().isPresent()) {
            return PlainText.of(job.waiting().get().text());
        }
        return PlainText.of(job.state()
                + job.end()
                        .map(JobSnapshot.End::text)
                        .filter(text -> !text.isEmpty())
                        .map(text -> ", " + text)
                        .orElse(""));
    }

    /** Returns an order for the whole job, with all its parts. */
    public <R> JobOrder<R> order(JobAction<R> action) {
        return new JobOrder<>(wholeKey(), hasParts(), action);
    }
}
