/** The local files that move with a job, and their return to its first home. */
@NullMarked
package org.fulcrum.runtime.job.scratch;

import org.jspecify.annotations.NullMarked;
