/** The clock and the threads of a node, behind interfaces that a simulation can replace. */
@NullMarked
package org.fulcrum.runtime.work;

import org.jspecify.annotations.NullMarked;
