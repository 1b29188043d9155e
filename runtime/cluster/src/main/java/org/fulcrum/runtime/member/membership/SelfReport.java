package org.fulcrum.runtime.member.membership;

import org.fulcrum.runtime.cluster.message.NodeReport;

/** Builds the reports that this member sends about itself. Called by one thread at a time. */
public interface SelfReport {
    /** Takes new measurements. */
    void measure();

    /** Returns a report of the current state, with the latest measurements. */
    NodeReport report(long sequence);
}
