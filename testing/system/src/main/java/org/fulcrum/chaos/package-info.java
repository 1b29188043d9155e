/**
 * The command {@code ./fulcrum lab chaos}. It moves programs at random between the nodes of a separate lab, with faults
 * if wanted. The programs check themselves, and must end with the same result as without moves. There is one thread per
 * running program, and one thread for faults. All threads share the {@link org.fulcrum.chaos.Tally}.
 */
@NullMarked
package org.fulcrum.chaos;

import org.jspecify.annotations.NullMarked;
