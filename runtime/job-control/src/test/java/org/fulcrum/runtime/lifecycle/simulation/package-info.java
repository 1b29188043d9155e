/**
 * Runs the real controllers, rules and steps of several nodes under virtual time, with models of the engine, the
 * checkpoint directory, the network and Slurm (docs/engineers/job-controller.md). A seed decides everything.
 */
@NullMarked
package org.fulcrum.runtime.lifecycle.simulation;

import org.jspecify.annotations.NullMarked;
