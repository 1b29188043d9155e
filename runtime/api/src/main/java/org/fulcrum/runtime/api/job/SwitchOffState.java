package org.fulcrum.runtime.api.job;

import java.util.List;

/**
 * The progress of a drain that gives all jobs of a node new homes.
 *
 * @param ordered false if no such drain is ordered
 * @param needs everything that would notice a switch-off now
 * @param warnings what the jobs that have left may miss, and processes that Fulcrum does not manage; one line each
 */
public record SwitchOffState(boolean ordered, List<NodeNeed> needs, List<String> warnings) {}
