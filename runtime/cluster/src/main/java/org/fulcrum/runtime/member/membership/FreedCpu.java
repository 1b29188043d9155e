package org.fulcrum.runtime.member.membership;

import org.fulcrum.runtime.platform.NodeReading;

/** Recognizes the reports after which load balancing must not wait for the next heartbeat. */
final class FreedCpu {
    /** Min drop of a node's demand, in CPUs. Smaller drops are noise. */
    private static final double MIN_DROP = 0.5;

    private FreedCpu() {}

    /** Returns whether this node is overloaded, and another node has just lost work and has CPU time to spare. */
    static boolean couldHelp(NodeReading own, NodeReading before, NodeReading now) {
        return own.demand() > own.cpuCount()
                && now.demand() < now.cpuCount()
                && before.demand() - now.demand() >= MIN_DROP;
    }
}
