package org.fulcrum.runtime.cluster.message;

import java.util.List;
import org.fulcrum.runtime.platform.LocalUser;

/**
 * The report of a node for {@code fulcrum doctor} on another machine.
 *
 * @param startMillis clock of the node when the question arrived, in milliseconds since 1970
 * @param fingerprint fingerprint of the node's keys
 * @param clusterPort the node's {@code cluster.port}
 * @param askerAddress IP address from which the question came
 * @param closedPorts the asker's ports that the node could not reach
 * @param users the node's local users
 * @param endMillis clock of the node when the answer was ready
 */
public record Checkup(
        long startMillis,
        String fingerprint,
        int clusterPort,
        String askerAddress,
        List<Integer> closedPorts,
        List<LocalUser> users,
        long endMillis) {
    /**
     * Returns how far the node's clock is at least ahead, in milliseconds; negative if the clock is behind. Delays on
     * the way never count as a difference. The arguments are the asker's clock before the question and after the
     * answer.
     */
    public long clockLeadMillis(long askedMillis, long answeredMillis) {
        return Math.max(0, endMillis - answeredMillis) + Math.min(0, startMillis - askedMillis);
    }
}
