package org.fulcrum.runtime.api;

/** The steps of a move, in the order in which they happen. */
public enum MovePhase {
    /** Preflight checks the move, and the target reserves a place. */
    PREFLIGHT,
    /** The target builds an empty body for the process. */
    BUILD,
    /** The program is frozen and its state is read. */
    FREEZE,
    /** The memory of the program is transferred. */
    STREAM,
    /**
     * The home node gives the order to run the program at the target. Once the program runs there, the move is final.
     */
    COMMIT,
    /** The program runs at the target, and the home node completes the move. */
    RESUME,
    /** The move has ended, successfully or not. */
    DONE
}
