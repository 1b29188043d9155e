/** The stored results of the benches, and the charts of the manual that show them. */
@NullMarked
package org.fulcrum.bench.chart;

import org.jspecify.annotations.NullMarked;
