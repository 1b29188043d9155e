package org.fulcrum.runtime.core.residency;

/**
 * The state that one node has stored about one move of a job (decision 25). A node stores each state with fsync before
 * it acts on the state or reports it. Both nodes repeat their states to each other until each has a final one.
 */
public enum JobHandover {
    /** The node has no record of the move. */
    UNKNOWN,
    /** The old home has begun to freeze the job. */
    FROZEN,
    /** The commit: the old home no longer resumes the job, unless the new home has discarded its copy. */
    HANDED_OVER,
    /** Final: the old home drops its copy. */
    LEFT,
    /** Final: the old home resumes its copy. */
    KEPT,
    /** The new home builds its copy. */
    BUILDING,
    /** The copy at the new home is complete and frozen. */
    PREPARED,
    /** Final: the new home resumes its copy. */
    RUNNING,
    /** Final: the new home drops its copy, which has never run. */
    DISCARDED;

    /** Returns whether the node's copy may run. */
    public boolean runs() {
        return this == KEPT || this == RUNNING;
    }

    /** Returns whether this state never changes. */
    public boolean isFinal() {
        return runs() || this == LEFT || this == DISCARDED;
    }

    /** Returns whether this is a state of the old home. */
    public boolean isOfOldHome() {
        return this == FROZEN || this == HANDED_OVER || this == LEFT || this == KEPT;
    }

    /** Returns the state after the move's own thread has completed its part. At the old home, this is the commit. */
    public JobHandover afterSuccess() {
        return switch (this) {
            case FROZEN -> HANDED_OVER;
            case BUILDING -> PREPARED;
            default -> this;
        };
    }

    /** Returns the state after the move's own thread has given up. */
    public JobHandover afterFailure() {
        return switch (this) {
            case FROZEN -> KEPT;
            case BUILDING -> DISCARDED;
            default -> this;
        };
    }

    /**
     * Returns the state of a move that no thread performs, for example after a restart. An old home must ask the new
     * home first, because an administrator may have resumed the job there.
     *
     * @param hasCopy whether all frozen processes on this node still exist
     */
    public JobHandover unattended(boolean hasCopy) {
        return this == BUILDING || this == PREPARED && !hasCopy ? DISCARDED : this;
    }

    /** Returns the state after the other node has reported its state. The report may be old. */
    public JobHandover afterReport(JobHandover peer) {
        return switch (this) {
            case FROZEN ->
                switch (peer) {
                    case RUNNING -> LEFT;
                    case UNKNOWN, DISCARDED -> KEPT;
                    default -> this;
                };
            case HANDED_OVER ->
                switch (peer) {
                    case RUNNING -> LEFT;
                    case DISCARDED -> KEPT;
                    default -> this;
                };
            case PREPARED ->
                switch (peer) {
                    case HANDED_OVER, LEFT -> RUNNING;
                    case FROZEN, KEPT -> DISCARDED;
                    default -> this;
                };
            default -> this;
        };
    }

    /** Returns the state after an administrator has decided about this node's copy. */
    public JobHandover resolved(boolean resumes) {
        return switch (this) {
            case FROZEN, HANDED_OVER -> resumes ? KEPT : LEFT;
            case PREPARED -> resumes ? RUNNING : DISCARDED;
            default -> this;
        };
    }
}
