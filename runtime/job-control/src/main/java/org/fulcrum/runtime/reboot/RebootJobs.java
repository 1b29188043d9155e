package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;

/** The facts that a rolling reboot needs about the jobs of one node. Thread-safe. */
public interface RebootJobs {
    /** Returns the progress of the drain. */
    Emptying emptying();

    /** Returns some of the needs that a drain would not end. May take seconds. */
    List<NodeNeed> blockers(boolean hibernates) throws IOException;

    /** Returns the time limits that are known, in seconds since 1970, by the subjects of the needs. */
    Map<String, Long> endSecondsBySubject();

    /** Returns the other nodes of this node's multi-node jobs. */
    List<String> partners();

    /** Returns the jobs that a drain of this node has stored since a time, and that do not run again yet. */
    List<NodeNeed> storedSince(long epochMillis) throws OperatorException;
}
