/**
 * Knows the jobs of a node and of its site, and carries out orders for jobs (docs/reference/jobs.md). {@link NodeJobs}
 * connects the parts. They report facts to the node's {@code JobController}, and carry out its steps. Each request and
 * each step has its own platform thread, and may block.
 */
@NullMarked
package org.fulcrum.runtime.jobmanager;

import org.jspecify.annotations.NullMarked;
