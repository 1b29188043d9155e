/**
 * Places the ranks of an MPI job (docs/engineers/mpi-planner.md). Start with {@code MpiPlanner}. This package has no
 * side effects and is not thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.core.mpi;

import org.jspecify.annotations.NullMarked;
