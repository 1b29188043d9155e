package org.fulcrum.runtime.reboot;

import java.util.List;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node, as the leader of a reboot needs it.
 *
 * @param boot changes with each boot of the machine
 * @param until when the jobs that cannot leave end at the latest; empty if that is unknown
 * @param failure why {@code reboot.command} has not rebooted the machine
 * @param notReady what the node waits for before its check; empty if it is ready
 * @param checkOutput the end of what a check that has failed has printed
 * @param forecast null unless the leader has asked for it
 * @param partners the other nodes of the node's multi-node jobs
 * @param storedJobs null unless the leader has asked for them
 * @param entry the node's own entry in the plan, for a new leader; null if it has none, or runs release 0.4
 */
record Probe(
        String boot,
        boolean hasCommand,
        boolean canStore,
        NodeAvailability.State availability,
        String reason,
        Emptying emptying,
        String until,
        boolean isRestarting,
        String failure,
        String notReady,
        Check check,
        String checkOutput,
        @Nullable Forecast forecast,
        boolean isOutsideSlurm,
        List<String> partners,
        @Nullable StoredJobs storedJobs,
        RebootPlan.@Nullable Node entry) {

    /**
     * The needs that a drain would not end.
     *
     * @param isKnown false until the search has ended
     * @param endSeconds when the blockers reach their time limits, since 1970; 0 if that is unknown
     * @param isReserved whether Slurm starts no job on the node that would end after the blockers
     * @param holdsJobs whether the present drain only closes the node
     */
    record Forecast(boolean isKnown, List<NodeNeed> blockers, long endSeconds, boolean isReserved, boolean holdsJobs) {}

    /**
     * The jobs that the drain has stored, and that do not run again yet.
     *
     * @param canReturn false if the node stays out of service
     */
    record StoredJobs(boolean isKnown, List<NodeNeed> jobs, boolean canReturn) {}

    List<NodeNeed> blockers() {
        return forecast == null ? List.of() : forecast.blockers;
    }

    /** Returns whether the search has ended without a blocker. */
    boolean canBeEmptied() {
        return forecast != null && forecast.isKnown && forecast.blockers.isEmpty();
    }

    boolean isSearching() {
        return forecast != null && !forecast.isKnown;
    }

    boolean knowsEndOfBlockers() {
        return forecast != null && forecast.endSeconds != 0;
    }

    boolean isReserved() {
        return forecast != null && forecast.isReserved;
    }

    boolean holdsJobs() {
        return forecast != null && forecast.holdsJobs;
    }

    boolean staysOutOfService() {
        return storedJobs != null && !storedJobs.canReturn;
    }

    /** The states of {@code reboot.check} in this runtime. */
    enum Check {
        NOT_RUN,
        RUNNING,
        PASSED,
        FAILED
    }
}
