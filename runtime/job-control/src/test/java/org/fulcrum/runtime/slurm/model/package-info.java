/** A model of Slurm's controller, for simulations. {@code SlurmContractTest} compares it with the Slurm of a lab. */
@NullMarked
package org.fulcrum.runtime.slurm.model;

import org.jspecify.annotations.NullMarked;
