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
 * @param forecast null unless the leader has asked for it, and for a node of release 0.3
 * @param isOutsideSlurm false also for a node of release 0.3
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
        boolean isOutsideSlurm) {
    /** The texts of the requests that ask for a forecast, without and with {@code --hibernate}. */
    static final String FOR_MOVING = "move";

    static final String FOR_STORING = "hibernate";

    /**
     * The result of a {@link BlockerSearch}.
     *
     * @param isKnown false until the search has ended
     * @param storesJobs whether the present drain has {@code --hibernate}
     */
    record Forecast(boolean isKnown, List<NodeNeed> blockers, boolean storesJobs) {}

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

    boolean storesJobs() {
        return forecast != null && forecast.storesJobs;
    }

    /** The states of {@code reboot.check} in this runtime. */
    enum Check {
        NOT_RUN,
        RUNNING,
        PASSED,
        FAILED
    }
}
