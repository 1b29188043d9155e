/** The verbs that enable and disable Fulcrum in Slurm's configuration. They need no daemon. */
@NullMarked
package org.fulcrum.runtime.cli.slurm;

import org.jspecify.annotations.NullMarked;
