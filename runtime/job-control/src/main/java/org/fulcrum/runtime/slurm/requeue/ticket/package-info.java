/** The ticket that Fulcrum keeps in a job of Slurm, and the settings, rooms and time limits that follow from it. */
@NullMarked
package org.fulcrum.runtime.slurm.requeue.ticket;

import org.jspecify.annotations.NullMarked;
