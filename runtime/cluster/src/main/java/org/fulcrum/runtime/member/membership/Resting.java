package org.fulcrum.runtime.member.membership;

import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.ProcessView;

/** Lets a node without programs and load skip every second measurement. Used by one thread. */
final class Resting {
    private boolean isIdle;
    private boolean isResting;

    /** Takes note of the latest report of the node. */
    void note(NodeReport report) {
        isIdle = report.isEmpty()
                && report.availability().isOpen()
                && report.reading().demand() < ProcessView.MIN_DEMAND;
    }

    /**
     * Returns whether the node skips the measurement that is due now.
     *
     * @param isAwaited true if a listener or a request waits for news
     */
    boolean skipsMeasurement(boolean isAwaited) {
        isResting = isIdle && !isResting && !isAwaited;
        return isResting;
    }
}
