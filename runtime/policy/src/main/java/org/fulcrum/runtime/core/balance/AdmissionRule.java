package org.fulcrum.runtime.core.balance;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.unit.ByteSize;

/**
 * Decides on the target node whether it accepts a process. Only the target knows its current load, with all processes
 * that other nodes have sent to it recently. This check therefore prevents many nodes from sending processes to the
 * same idle node at once. This class has no side effects.
 */
public final class AdmissionRule {
    /** Min ratio of the possible pace to the promised pace at which a process is still accepted. */
    private static final double MIN_PACE_RATIO = 0.8;

    private AdmissionRule() {}

    /**
     * Returns why this node refuses a process; empty if the node accepts it.
     *
     * @param self current measurements of this node, with processes that are on their way to it
     * @param processes the processes on this node
     * @param process the process that would arrive
     * @param promisedPace the pace that the sending node expects; 0 if the process does not move to become faster
     * @param rules which sites accept guests from each other
     * @param parameters the settings of the balance
     */
    public static Optional<String> refusal(
            NodeView self,
            List<ProcessView> processes,
            ProcessView process,
            double promisedPace,
            SiteRules rules,
            Parameters parameters) {
        if (self.availability() != Availability.OPEN || !self.canRunProcesses()) {
            return Optional.of(self.name() + " accepts no processes: it is "
                    + (self.canRunProcesses() ? self.availability().name().toLowerCase(Locale.ROOT) : "without CPUs"));
        }
        if (!rules.mayRun(process, self.site())) {
            return Optional.of("site " + self.site() + " accepts no guests of site " + process.homeSite() + ", such as "
                    + process.id());
        }
        if (!Candidates.fits(self, process, parameters.room())) {
            return Optional.of(String.format(
                    Locale.ROOT,
                    "%s has %.0f %% of its memory in use; %s more would leave too little free memory",
                    self.name(),
                    100 * self.memoryUse(),
                    ByteSize.of(process.bytes())));
        }
        int rank = rules.rank(self.site(), process.homeSite());
        boolean outranked = processes.stream().anyMatch(p -> rules.rank(self.site(), p.homeSite()) < rank);
        if (outranked && self.plus(process).loadPerCore() > 1 + parameters.margin()) {
            return Optional.of(self.name() + " is full, and processes on it have a higher priority than those of site "
                    + process.homeSite());
        }
        double pace = Pace.afterMove(self, process, 0);
        if (pace < MIN_PACE_RATIO * promisedPace) {
            return Optional.of(String.format(
                    Locale.ROOT,
                    "%s can run the process only at a pace of %.3g now, not %.3g: demand %.2f on %.4g cores",
                    self.name(),
                    pace,
                    promisedPace,
                    self.load(),
                    self.cores()));
        }
        return unfairness(self, processes, process);
    }

    /**
     * Returns why the process would be unfair to other users; empty if it is fair. On a full node, a user who already
     * has more than a fair share cannot send more processes.
     */
    private static Optional<String> unfairness(NodeView self, List<ProcessView> processes, ProcessView process) {
        if (self.loadPerCore() <= 1 || process.home().equals(self.name())) {
            return Optional.empty();
        }
        Map<String, Double> excess = FairShares.excess(self.cores(), processes);
        double more = excess.getOrDefault(process.user(), 0.0);
        boolean others = excess.size() > 1;
        return more > 0 && others
                ? Optional.of(String.format(
                        Locale.ROOT,
                        "%s is full, and user %s has %.2f cores more than a fair share there",
                        self.name(),
                        process.user(),
                        more))
                : Optional.empty();
    }
}
