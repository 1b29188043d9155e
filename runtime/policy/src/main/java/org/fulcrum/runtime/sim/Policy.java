package org.fulcrum.runtime.sim;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Decides where processes start and when they move. Each run has its own instance, which may store data between calls.
 */
interface Policy {
    /** Returns the number of the node on which a job starts. */
    int place(Simulation cluster, JobGenerator.Job job);

    /**
     * Returns true if the policy needs heartbeats and gossip between the nodes. Otherwise, the simulation omits both.
     */
    default boolean needsGossip() {
        return false;
    }

    /**
     * Lets a node decide about moves. Called at each heartbeat of the node, and whenever a move from the node has
     * ended.
     */
    default void decideMoves(Simulation cluster, SimNode node) {}

    /** Creates the policy with the given name. */
    static Policy create(String name, SplittableRandom random, int nodes) {
        return switch (name) {
            case "ours" -> new OpportunityCost(random, nodes);
            case "none" -> new BaselinePolicies.Home();
            case "round-robin" -> new BaselinePolicies.RoundRobin();
            case "least-loaded" -> new BaselinePolicies.LeastLoaded();
            case "power-of-two" -> new BaselinePolicies.PowerOfTwo(random);
            default ->
                throw new IllegalArgumentException(
                        "no policy is named '" + name + "'; there are " + String.join(", ", NAMES));
        };
    }

    /** Names of all policies. */
    List<String> NAMES = List.of("ours", "none", "round-robin", "least-loaded", "power-of-two");
}
