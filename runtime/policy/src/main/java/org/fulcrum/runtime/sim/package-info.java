/**
 * Simulates a whole cluster in virtual time, with the decision code of {@code core}. Operators use the simulation to
 * compare policies, and tests use it to check decisions.
 *
 * <p>A {@link org.fulcrum.runtime.sim.Scenario} describes the cluster and its jobs.
 * {@link org.fulcrum.runtime.sim.ScenarioFile} reads a scenario from a text.
 * {@link org.fulcrum.runtime.sim.JobGenerator} creates the jobs before the simulation starts, so that every
 * {@link org.fulcrum.runtime.sim.Policy} gets the same jobs. {@link org.fulcrum.runtime.sim.Simulation} runs the
 * scenario. It is event-driven and single-threaded, and the same seed always gives the same result.
 * {@link org.fulcrum.runtime.sim.GossipModel} simulates what nodes know about each other, and how old this knowledge
 * is.
 *
 * <p>{@link org.fulcrum.runtime.sim.Recorder} records what real nodes know and decide.
 * {@link org.fulcrum.runtime.sim.Recording} reads the recorded files, and {@link org.fulcrum.runtime.sim.Replay}
 * creates a scenario from them.
 *
 * <p>This package uses only {@code core}, and prints nothing.
 */
@NullMarked
package org.fulcrum.runtime.sim;

import org.jspecify.annotations.NullMarked;
