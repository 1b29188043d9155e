package org.fulcrum.runtime.lifecycle.ports;

import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.job.Job;

/** Stores jobs before Slurm would end them. Thread-safe. */
public interface Evictions {
    /** Begins to store a job. Does not wait; the events show a failure. */
    void evict(Job job, MoveCause cause, String reason);
}
