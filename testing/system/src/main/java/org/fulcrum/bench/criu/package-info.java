/** Runs CRIU, the baseline of the benches of checkpoints. */
@NullMarked
package org.fulcrum.bench.criu;

import org.jspecify.annotations.NullMarked;
