/** Reads and changes the allocations that Slurm has on this node: their proxies, cgroups and scripts. */
@NullMarked
package org.fulcrum.runtime.slurm.allocation;

import org.jspecify.annotations.NullMarked;
