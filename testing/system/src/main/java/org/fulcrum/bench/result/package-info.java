/** The measurements of a benchmark run, their goals, and their formats. */
@NullMarked
package org.fulcrum.bench.result;

import org.jspecify.annotations.NullMarked;
