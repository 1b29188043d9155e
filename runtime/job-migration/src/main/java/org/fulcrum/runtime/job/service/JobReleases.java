package org.fulcrum.runtime.job.service;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.move.rules.Finding;

/** Refuses the move of a job to or from a release that is too old. Both nodes of a move check this. */
final class JobReleases {
    private JobReleases() {}

    /** Returns why this node exchanges no jobs with a peer. */
    static Optional<Reason> blocker(String self, String peer, NodeRelease ofPeer) {
        NodeRelease own = NodeRelease.CURRENT;
        return ofPeer.isSupported()
                ? Optional.empty()
                : Optional.of(Reason.blocker(
                        Finding.OTHER_RELEASE.code(),
                        self + " runs release " + own.describe() + " and " + peer + " runs release " + ofPeer.describe()
                                + ", but whole jobs need release " + NodeRelease.V0_4.number()
                                + " or later on both; upgrade "
                                + peer));
    }
}
