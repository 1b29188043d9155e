/** What nodes measure in the ranks of MPI jobs, and what the planner of a job reports to users. */
@NullMarked
package org.fulcrum.runtime.api.mpi;

import org.jspecify.annotations.NullMarked;
