/** Tests that run Open MPI jobs in a lab, and move their ranks. */
@NullMarked
package org.fulcrum.lab.mpi;

import org.jspecify.annotations.NullMarked;
