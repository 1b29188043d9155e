package org.fulcrum.runtime.linux.net;

/**
 * Identity of the process at the other end of a Unix socket. The kernel recorded it at connect ({@code struct ucred},
 * unix(7)).
 *
 * @param pid process id in the runtime's PID namespace; 0 if the process is not visible there
 * @param uid effective user id
 * @param gid effective group id
 */
public record PeerCredentials(int pid, int uid, int gid) {
    /** Returns whether the process runs as root, with user id 0. */
    public boolean isRoot() {
        return uid == 0;
    }
}
