/** The checkpoints and restarts in which all parts of a multi-node job meet. The node of the first part leads. */
@NullMarked
package org.fulcrum.runtime.job.barrier;

import org.jspecify.annotations.NullMarked;
