package org.fulcrum.runtime.job.service;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.move.rules.Finding;

/** Refuses the move of a job to or from release 0.2. Both nodes of a move check this. */
final class JobReleases {
    private JobReleases() {}

    /** Returns why this node exchanges no jobs with a peer. */
    static Optional<Reason> blocker(String self, String peer, NodeRelease ofPeer) {
        NodeRelease own = NodeRelease.CURRENT;
        return own.exchangesJobsWith(ofPeer)
                ? Optional.empty()
                : Optional.of(Reason.blocker(
                        Finding.OTHER_RELEASE.code(),
                        self + " runs release " + own.describe() + " and " + peer + " runs release " + ofPeer.describe()
                                + ", but whole jobs need release 0.3 or later on both; upgrade "
                                + peer));
    }
}
