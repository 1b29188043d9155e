/**
 * The increments of checkpoints. The large memory of a job and its programs go into page files, which later checkpoints
 * use too. {@link org.fulcrum.runtime.job.increment.JobIncrements} writes them, and
 * {@link org.fulcrum.runtime.job.increment.PageFileReader} gives them to a builder as if the rounds of a move had sent
 * them.
 */
@NullMarked
package org.fulcrum.runtime.job.increment;

import org.jspecify.annotations.NullMarked;
