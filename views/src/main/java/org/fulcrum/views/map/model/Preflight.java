package org.fulcrum.views.map.model;

import org.fulcrum.runtime.api.Verdict;

/** State of a preflight check, which finds out whether a process can move to a node. */
public sealed interface Preflight {
    /** The process already runs on the node. */
    record SameNode() implements Preflight {}

    /**
     * A stored job may try to resume. Only the resume itself examines the node.
     *
     * @param isOfSlurm whether Slurm chooses the node instead of the user
     */
    record Resumable(boolean isOfSlurm) implements Preflight {}

    /** The check has been requested and not answered yet. */
    record Checking() implements Preflight {}

    /**
     * The check is complete.
     *
     * @param verdict result of the check
     */
    record Answered(Verdict verdict) implements Preflight {}

    /**
     * The check failed or timed out. The user can still order the move.
     *
     * @param why cause of the failure, as text for the user
     */
    record Unanswered(String why) implements Preflight {}

    /** Returns whether the check found that the move is impossible. */
    default boolean refuses() {
        return this instanceof Answered answered && !answered.verdict.possible();
    }

    /** Returns whether the check found that the move is possible. */
    default boolean allows() {
        return this instanceof Resumable || this instanceof Answered answered && answered.verdict.possible();
    }
}
