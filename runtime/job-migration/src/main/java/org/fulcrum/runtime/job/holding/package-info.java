/**
 * What the descriptors of a job lead to. Each kind is one {@link Holding}. The objects of one examination or one
 * rebuilding belong to one thread.
 */
@NullMarked
package org.fulcrum.runtime.job.holding;

import org.jspecify.annotations.NullMarked;
