package org.fulcrum.runtime.api.balancing;

/** Receives the gains and the decisions of one node. Implementations are thread-safe, and never block. */
public interface Ledger {
    /** Adds an amount that is not negative. */
    void add(Gain gain, double amount);

    /** Stores a decision, or replaces it by its version with the outcome. */
    void store(BalancingDecision decision);
}
