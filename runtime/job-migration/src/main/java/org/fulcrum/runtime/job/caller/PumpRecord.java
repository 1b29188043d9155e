package org.fulcrum.runtime.job.caller;

import org.fulcrum.runtime.linux.agent.ProcessId;

/**
 * A pump of this node. The run directory has one file with these fields per pump.
 *
 * @param moveId the move that has started the pump
 * @param node the node with the caller's end of the relay
 * @param streamKey names the pump's pipe or file on this node
 */
public record PumpRecord(
        String jobId,
        String moveId,
        String relayId,
        String node,
        boolean isInput,
        boolean isAtJob,
        String streamKey,
        ProcessId process) {}
