package org.fulcrum.runtime.linux.sys;

import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.KernelFeature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which features this machine's kernel has. Before {@code KernelProbe} has run, every feature counts as present.
 * Thread-safe.
 */
public final class KernelFeatures {
    private static final Logger LOG = LoggerFactory.getLogger(KernelFeatures.class);

    private static volatile Set<KernelFeature> lacking = Set.of();

    private KernelFeatures() {}

    /** Returns whether the kernel has a feature and the configuration does not hide it. */
    public static boolean has(KernelFeature feature) {
        return !lacking.contains(feature);
    }

    /** Returns the missing and hidden features, in the order of the enumeration. */
    public static List<KernelFeature> lacking() {
        return lacking.stream().sorted().toList();
    }

    /** Logs the result of the probe. */
    public static void logLacking(Set<KernelFeature> hidden) {
        lacking()
                .forEach(f -> LOG.warn(
                        LogEvent.NODE_LIMITED,
                        "kernel feature {}: {}",
                        hidden.contains(f) ? "hidden by kernel.hide" : "missing",
                        f.describe()));
    }

    /** Stores the features that are missing or hidden. */
    public static void setLacking(Set<KernelFeature> features) {
        lacking = Set.copyOf(features);
    }
}
