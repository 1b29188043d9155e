package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.archive.BalancingLog;

/** The meters of what Fulcrum has gained and cost. Each amount counts on one node only. */
record GainMeters(BalancingLog gains) {
    void bindTo(MeterRegistry registry) {
        for (Gain gain : Gain.values()) {
            FunctionCounter.builder("fulcrum.gain." + gain.word().replace('_', '.'), gains, log -> log.sinceStart(gain))
                    .baseUnit(gain.isTime() ? "seconds" : null)
                    .description(gain.title() + "; " + gain.basis() + ".")
                    .register(registry);
        }
    }
}
