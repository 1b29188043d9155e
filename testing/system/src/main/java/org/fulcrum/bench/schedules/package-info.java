/** The benchmarks of time limits and of defragmentation. */
@NullMarked
package org.fulcrum.bench.schedules;

import org.jspecify.annotations.NullMarked;
