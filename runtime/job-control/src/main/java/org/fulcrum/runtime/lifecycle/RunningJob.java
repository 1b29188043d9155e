package org.fulcrum.runtime.lifecycle;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;

/**
 * The facts about a job whose home is this node. They are forgotten when its epoch ends.
 *
 * @param sinceMillis when this daemon has first seen the epoch
 * @param size empty until a drain has measured the job
 * @param checkpoints empty while the job cannot get a checkpoint, or wants none
 */
public record RunningJob(
        Job job, long sinceMillis, Optional<JobSize> size, Optional<Checkpoints> checkpoints, Set<Mark> marks) {
    /**
     * The checkpoints that a job wants.
     *
     * @param lacksFirst whether the job has a guard, but no checkpoint on this node
     * @param reportedProblem the problem that was last logged, or empty
     */
    public record Checkpoints(long intervalMillis, boolean lacksFirst, String reportedProblem) {}

    /** The facts that are true or false. */
    public enum Mark {
        /** The job waits for something outside of Fulcrum, such as room in Slurm. */
        WAITING,
        /** The job has got the SIGTERM of a requeue. A later checkpoint would contain the effects of that signal. */
        SIGNALLED,
        /** The job has run under an earlier daemon, which may have passed on such a signal. */
        INHERITED,
        /** The first process has exited, and only Slurm knows whether the job has ended. */
        EXITED
    }

    /** Returns whether a fact is true. */
    public boolean is(Mark mark) {
        return marks.contains(mark);
    }

    /** Returns these facts with a mark set or cleared. */
    public RunningJob with(Mark mark, boolean isSet) {
        return is(mark) == isSet
                ? this
                : new RunningJob(
                        job,
                        sinceMillis,
                        size,
                        checkpoints,
                        Stream.of(Mark.values())
                                .filter(other -> other == mark ? isSet : is(other))
                                .collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns these facts with another size. */
    public RunningJob withSize(Optional<JobSize> next) {
        return new RunningJob(job, sinceMillis, next, checkpoints, marks);
    }

    /** Returns these facts with other checkpoints. */
    public RunningJob withCheckpoints(Optional<Checkpoints> next) {
        return new RunningJob(job, sinceMillis, size, next, marks);
    }

    RunningJob withJob(Job renamed) {
        return new RunningJob(renamed, sinceMillis, size, checkpoints, marks);
    }
}
