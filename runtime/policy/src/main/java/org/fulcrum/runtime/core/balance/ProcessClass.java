package org.fulcrum.runtime.core.balance;

import java.util.Locale;

/** Importance of a process. The constants are ordered by priority, the highest first. */
public enum ProcessClass {
    /**
     * A process of this class gets a better node before all other processes. It never has to leave a node for a process
     * of another class from the same site.
     */
    URGENT,
    /** Default class of a process. */
    NORMAL,
    /** The process has exceeded its allocated time. It moves to slower nodes instead of being killed (paper §3.3). */
    OVERDUE;

    /** Returns the name of this class in commands, in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
