package org.fulcrum.runtime.api;

import java.util.List;

/**
 * Features of a node's processors, compared with those of the other nodes.
 *
 * @param level highest level of the x86-64 psABI that the processors support completely, for example {@code x86-64-v3}
 * @param features features that programs can choose to use, with their names in /proc/cpuinfo, sorted
 * @param missingFeatures features that this node lacks but at least one other node has, sorted
 */
public record CpuSnapshot(String level, List<String> features, List<String> missingFeatures) {
    /** No features: the value for a member that runs no processes. */
    public static final CpuSnapshot NONE = new CpuSnapshot("", List.of(), List.of());

    /** Copies the lists. */
    public CpuSnapshot {
        features = List.copyOf(features);
        missingFeatures = List.copyOf(missingFeatures);
    }
}
