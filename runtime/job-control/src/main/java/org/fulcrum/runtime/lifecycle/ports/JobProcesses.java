package org.fulcrum.runtime.lifecycle.ports;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobSize;

/** The processes and the stored records of the jobs whose home this node is or was. Thread-safe. */
public interface JobProcesses {
    /** The present state of a job. */
    enum Fate {
        RUNS_HERE,
        /** The job has left for the checkpoint directory. It may have resumed on another node since. */
        IS_STORED,
        HAS_LEFT,
        HAS_ENDED
    }

    /** Returns what has become of a job that has had its home on this node. */
    Fate fateOf(Job job);

    /** Returns the processes that a job has now. */
    Set<Integer> members(Job job);

    /** Returns the living jobs whose home is this node. */
    List<Job> running();

    /** Returns the job that has a process as its member. */
    Optional<Job> jobOf(int pid);

    /** Measures some jobs with one search for their processes. */
    Map<Job, JobSize> sizes(List<Job> jobs);

    /** Returns whether the first process of a job is alive. */
    boolean isAlive(Job job);

    /** Returns whether the first process of a job sleeps in sigtimedwait(2). */
    boolean awaitsSignal(Job job);

    /** Sends a signal to the first process of a job. */
    void signalFirst(Job job, int signal);

    /** Records the end of a job whose exit was reported to the controller. */
    void recordEnd(Job job);
}
