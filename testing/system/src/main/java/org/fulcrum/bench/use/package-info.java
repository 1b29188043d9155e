/** Records the CPU usage of the nodes of a lab, and draws timelines. */
@NullMarked
package org.fulcrum.bench.use;

import org.jspecify.annotations.NullMarked;
