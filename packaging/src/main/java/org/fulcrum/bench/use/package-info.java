/** Records for what the nodes of a lab use their processors, and draws timelines. */
@NullMarked
package org.fulcrum.bench.use;

import org.jspecify.annotations.NullMarked;
