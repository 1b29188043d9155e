package org.fulcrum.runtime.scheduling;

import java.time.Instant;
import java.util.Optional;

/**
 * The options of a drain that gives all jobs new homes.
 *
 * @param nohup frees the jobs from their terminals and pipes on this node
 * @param deadline time at which the machine will be switched off
 * @param hibernates stores the jobs for which no node has room
 */
public record JobDrainOrder(boolean nohup, Optional<Instant> deadline, boolean hibernates) {}
