/** Draws the charts of the manual from the stored results of the benches. */
@NullMarked
package org.fulcrum.bench.chart;

import org.jspecify.annotations.NullMarked;
