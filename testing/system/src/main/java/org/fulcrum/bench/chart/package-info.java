/** The stored results of the benches, their goals, and the charts of the manual that show both. */
@NullMarked
package org.fulcrum.bench.chart;

import org.jspecify.annotations.NullMarked;
