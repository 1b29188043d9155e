/**
 * The endpoint {@code /metrics} for Prometheus (docs/administrators/monitoring.md). Only this package uses Micrometer.
 * A node without {@code metrics.port} loads no class of either.
 */
@NullMarked
package org.fulcrum.runtime.node.metrics;

import org.jspecify.annotations.NullMarked;
