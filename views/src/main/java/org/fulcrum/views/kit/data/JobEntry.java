package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.JobSnapshot;

/**
 * A job with the figures of its processes. Immutable.
 *
 * @param processes the members that the snapshot lists; helpers such as {@code mpirun} have no figures
 * @param total the whole job as one process on its home node, with the key of the first process
 */
public record JobEntry(JobSnapshot job, List<ProcessSnapshot> processes, ProcessSnapshot total) {
    /** The state of a job that is being moved, stored or handed over. */
    static final String MOVING = "moving";

    static JobEntry of(JobSnapshot job, ClusterSnapshot snapshot) {
        String home = job.image().isPresent() ? MoveCost.STORAGE : job.key().home();
        List<ProcessSnapshot> processes = new ArrayList<>(job.members().size());
        job.members()
                .forEach(member ->
                        snapshot.process(new ProcessKey(home, member.pid())).ifPresent(processes::add));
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
                                : processes.getFirst().terms()));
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

    /** Returns a short name for use in a sentence. */
    public String shortName() {
        return Formats.jobOf(name(), job.user());
    }

    public boolean hasEnded() {
        return job.end().isPresent();
    }

    /** Returns whether the console shows the job instead of its processes, because the snapshot has some of them. */
    public boolean isGroup() {
        return !processes.isEmpty();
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
}
