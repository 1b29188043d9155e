package org.fulcrum.runtime.api;

import java.util.List;
import org.fulcrum.runtime.api.job.JobSnapshot;

/** The cluster at an earlier time. */
public record PastCluster(ClusterSnapshot snapshot, List<JobSnapshot> jobs) {}
