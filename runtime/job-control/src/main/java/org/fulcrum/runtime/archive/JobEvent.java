package org.fulcrum.runtime.archive;

import java.util.List;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.job.Job;

/** An event about a job of this node. The components have the meanings of those in {@link ClusterEvent}. */
public record JobEvent(
        Job job,
        ClusterEvent.Kind kind,
        ClusterEvent.Result result,
        String to,
        String askedBy,
        boolean automatic,
        String reason,
        String detail,
        List<String> warnings) {}
