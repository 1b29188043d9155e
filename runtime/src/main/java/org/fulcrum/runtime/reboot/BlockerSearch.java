package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.api.job.NodeNeed;

/** Finds out whether a node could be emptied, before any job leaves it. */
public interface BlockerSearch {
    /** Returns some of the needs that a drain would not end. May take seconds. */
    List<NodeNeed> find(boolean hibernates) throws IOException;
}
