package org.fulcrum.runtime.core.balance;

/** The reason for a move. */
public enum Cause {
    /** Processes with a higher priority need the node. */
    PRIORITY("makes room for processes with a higher priority"),
    /** The node is short of memory. */
    MEMORY("leaves a node that is short of memory"),
    /** The process has exceeded its allocated time, so it moves to a slower node. */
    OVERDUE("is overdue and makes room on a faster node"),
    /** The process waits so long for system calls on its home node that it runs faster there. */
    HOME("goes home, because its system calls are faster there"),
    /** The target is less crowded. */
    LOAD("leaves a crowded node"),
    /** The target has faster processors. */
    SPEED("goes to a faster node"),
    /** The node is being drained. */
    DRAIN("leaves a node that is drained");

    private final String phrase;

    Cause(String phrase) {
        this.phrase = phrase;
    }

    /** Returns the reason as the rest of a sentence that begins with the name of the process. */
    public String phrase() {
        return phrase;
    }
}
