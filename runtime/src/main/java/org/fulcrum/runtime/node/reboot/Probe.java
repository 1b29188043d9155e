package org.fulcrum.runtime.node.reboot;

import org.fulcrum.runtime.api.NodeAvailability;

/**
 * The state of a node, as the leader of a reboot needs it.
 *
 * @param boot changes with each boot of the machine
 * @param until when the jobs that cannot leave end at the latest; empty if that is unknown
 * @param failure why {@code reboot.command} has not rebooted the machine
 * @param notReady what the node waits for before its check; empty if it is ready
 * @param checkOutput the end of what a check that has failed has printed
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
        String checkOutput) {
    /** The states of {@code reboot.check} in this runtime. */
    enum Check {
        NOT_RUN,
        RUNNING,
        PASSED,
        FAILED
    }
}
