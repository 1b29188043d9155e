package org.fulcrum.runtime.job.family;

import org.fulcrum.runtime.platform.Numbered;

/**
 * The place of a process among the others. All numbers are those that the job sees; 0 means outside its namespace.
 *
 * @param exitSignal signal that the parent gets when the process ends
 * @param zombieStatus status of wait(2) if the process is a zombie, else {@link #ALIVE}
 * @param terminal device number of the controlling terminal at the old home, if the job has its master; else 0
 * @param isInForeground whether the group is the foreground group of that terminal
 */
public record Kinship(
        @Numbered(1) int pid,
        @Numbered(2) int parent,
        @Numbered(3) int group,
        @Numbered(4) int session,
        @Numbered(5) int exitSignal,
        @Numbered(6) int zombieStatus,
        @Numbered(7) int terminal,
        @Numbered(8) boolean isInForeground) {
    public static final int ALIVE = -1;

    /** Creates the place of a process without a terminal. */
    public Kinship(int pid, int parent, int group, int session, int exitSignal, int zombieStatus) {
        this(pid, parent, group, session, exitSignal, zombieStatus, 0, false);
    }

    public boolean isAlive() {
        return zombieStatus == ALIVE;
    }

    /** Returns this place with a controlling terminal. */
    public Kinship withTerminal(int device, boolean isForeground) {
        return new Kinship(pid, parent, group, session, exitSignal, zombieStatus, device, isForeground);
    }
}
