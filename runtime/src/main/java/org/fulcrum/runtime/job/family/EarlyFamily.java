package org.fulcrum.runtime.job.family;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The processes of a job that the new home creates while the job still runs: those whose memory is copied in rounds,
 * and all that are needed to create them. A process cannot get another parent later.
 *
 * @param births the creations, in their order
 */
public record EarlyFamily(List<FamilyPlan.Birth> births) {
    /** Selects the births that some processes need. */
    public static EarlyFamily of(List<FamilyPlan.Birth> all, Set<Integer> pids) {
        Set<Integer> needed = new HashSet<>(pids);
        for (FamilyPlan.Birth birth : all.reversed()) {
            if (needed.contains(birth.process().pid())) {
                needed.add(birth.creator());
            }
        }
        return new EarlyFamily(all.stream()
                .filter(birth -> needed.contains(birth.process().pid()))
                .toList());
    }

    /** Returns the pids of the processes. */
    public Set<Integer> pids() {
        return births.stream().map(birth -> birth.process().pid()).collect(Collectors.toSet());
    }

    /**
     * Returns whether the frozen job can be built on these processes. Each must have kept its place, or have
     * disappeared. Process groups can still change.
     */
    public boolean fits(List<FamilyPlan.Birth> frozen) {
        Map<Integer, FamilyPlan.Birth> byPid = byPid(frozen);
        return births.stream().allMatch(early -> {
            FamilyPlan.Birth now = byPid.get(early.process().pid());
            return now == null
                    || now.creator() == early.creator()
                            && now.process().parent() == early.process().parent()
                            && now.process().session() == early.process().session()
                            && now.process().terminal() == early.process().terminal()
                            && now.process().exitSignal() == early.process().exitSignal();
        });
    }

    /** Returns the processes that the frozen job no longer has, children first. */
    public List<Kinship> endedIn(List<FamilyPlan.Birth> frozen) {
        Map<Integer, FamilyPlan.Birth> byPid = byPid(frozen);
        return births.reversed().stream()
                .map(FamilyPlan.Birth::process)
                .filter(process -> !byPid.containsKey(process.pid()))
                .toList();
    }

    private static Map<Integer, FamilyPlan.Birth> byPid(List<FamilyPlan.Birth> births) {
        return births.stream().collect(Collectors.toMap(birth -> birth.process().pid(), birth -> birth));
    }
}
