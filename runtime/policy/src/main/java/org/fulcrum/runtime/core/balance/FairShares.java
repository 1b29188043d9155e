package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Divides the processors of a node fairly among its users. If a user needs less than an equal share, the rest is
 * divided among the other users.
 */
public final class FairShares {
    private FairShares() {}

    /** Returns the fair share of each user, in cores. */
    public static Map<String, Double> shares(double cores, Collection<ProcessView> processes) {
        List<Map.Entry<String, Double>> demands =
                new ArrayList<>(demand(processes).entrySet());
        demands.sort(Comparator.comparingDouble(Map.Entry::getValue));
        Map<String, Double> shares = new TreeMap<>();
        double left = cores;
        for (int i = 0; i < demands.size(); i++) {
            double share = Math.min(demands.get(i).getValue(), left / (demands.size() - i));
            shares.put(demands.get(i).getKey(), share);
            left -= share;
        }
        return shares;
    }

    /**
     * Returns by how much each user's demand exceeds the user's fair share, in cores. The value is 0 if the demand does
     * not exceed it.
     */
    public static Map<String, Double> excess(double cores, Collection<ProcessView> processes) {
        Map<String, Double> excess = demand(processes);
        shares(cores, processes).forEach((user, share) -> excess.merge(user, -share, Double::sum));
        excess.replaceAll((user, more) -> more < 1e-9 ? 0.0 : more);
        return excess;
    }

    private static Map<String, Double> demand(Collection<ProcessView> processes) {
        Map<String, Double> demand = new TreeMap<>();
        processes.forEach(p -> demand.merge(p.user(), p.cpuDemand(), Double::sum));
        return demand;
    }
}
