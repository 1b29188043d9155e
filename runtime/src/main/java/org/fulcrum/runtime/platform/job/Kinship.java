package org.fulcrum.runtime.platform.job;

/**
 * The place of a process among the others. All numbers are those that the job sees; 0 means outside its namespace.
 *
 * @param exitSignal signal that the parent gets when the process ends
 * @param zombieStatus status of wait(2) if the process is a zombie, else {@link #ALIVE}
 */
public record Kinship(int pid, int parent, int group, int session, int exitSignal, int zombieStatus) {
    public static final int ALIVE = -1;

    public boolean isAlive() {
        return zombieStatus == ALIVE;
    }
}
