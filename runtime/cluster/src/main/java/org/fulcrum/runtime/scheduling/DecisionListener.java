package org.fulcrum.runtime.scheduling;

import java.util.List;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.Situation;

/** Receives each decision round of a node, even if no move was decided. */
@FunctionalInterface
public interface DecisionListener {
    /**
     * Called after each decision round.
     *
     * @param situation the data on which the decisions are based
     * @param decisions the decided moves
     */
    void roundEnded(Situation situation, List<Decision> decisions);
}
