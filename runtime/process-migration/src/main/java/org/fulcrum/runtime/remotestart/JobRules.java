package org.fulcrum.runtime.remotestart;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.input.network.PeerList;

/**
 * The settings of a node for remote starts.
 *
 * @param bestHomeByDefault {@code run.home}: whether {@code fulcrum run} without {@code --home} chooses the best home
 * @param acceptance {@code run.accept}: whose jobs other nodes may start on this node
 * @param scratchDirectories {@code run.scratch}: the local directories whose files move with a job
 * @param resetPeers {@code network.reset}: the servers whose clients reconnect
 */
public record JobRules(
        boolean bestHomeByDefault, Acceptance acceptance, List<String> scratchDirectories, PeerList resetPeers) {
    /** Jobs start where they are called. Other nodes may start jobs here, but not as root. */
    public static final JobRules DEFAULT =
            new JobRules(false, Acceptance.USERS, List.of("/tmp", "/var/tmp", "/dev/shm"), PeerList.NONE);

    /** The owners whose jobs a node accepts. */
    public enum Acceptance {
        /** Nobody. */
        NONE,
        /** All users except root. */
        USERS,
        /** All users. */
        ALL
    }

    /** Returns why the node refuses the jobs of a user; empty if it accepts them. */
    public Optional<String> refusal(int uid) {
        return switch (acceptance) {
            case NONE -> Optional.of("has run.accept=none");
            case USERS -> uid == 0 ? Optional.of("starts jobs of root only with run.accept=all") : Optional.empty();
            case ALL -> Optional.empty();
        };
    }
}
