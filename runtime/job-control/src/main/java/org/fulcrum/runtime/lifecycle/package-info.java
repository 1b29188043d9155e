/**
 * Decides what happens to each job next (docs/engineers/job-controller.md). One
 * {@link org.fulcrum.runtime.lifecycle.JobController} per node has the statuses of all jobs. This package and its
 * subpackages use no threads, system clocks or files, so that a simulation can run them.
 */
@NullMarked
package org.fulcrum.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
