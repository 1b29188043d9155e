package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.Ledger;

/** A ledger for tests. */
public final class RecordedLedger implements Ledger {
    final Map<Gain, Double> totals = new EnumMap<>(Gain.class);
    final List<BalancingDecision> decisions = new ArrayList<>();

    @Override
    public void add(Gain gain, double amount) {
        totals.merge(gain, amount, Double::sum);
    }

    @Override
    public void store(BalancingDecision decision) {
        decisions.add(decision);
    }
}
