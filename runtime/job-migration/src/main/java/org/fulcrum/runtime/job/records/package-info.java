/** The records of job moves that a node stores, so that they outlive its runtime (docs/engineers/job-moves.md). */
@NullMarked
package org.fulcrum.runtime.job.records;

import org.jspecify.annotations.NullMarked;
