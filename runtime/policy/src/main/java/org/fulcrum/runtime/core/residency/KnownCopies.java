package org.fulcrum.runtime.core.residency;

import java.util.Set;

/**
 * The copies of another part that one part of a job has stored (decision 30). A part exchanges packets only with the
 * copy whose route it has stored last.
 *
 * <p>After a peer has talked to a new copy, the old copy would corrupt their connections. So an administrator can
 * resume the old copy only after all peers have agreed to skip the new one.
 *
 * @param epoch that of the stored route; 0 without a route
 * @param moveId the move that has created the copy with this route
 * @param skipped the moves whose copies get no route
 */
public record KnownCopies(long epoch, String moveId, Set<String> skipped) {
    /** The answers to a copy that announces its route. */
    public enum Answer {
        /** The route is stored. */
        ACCEPTED,
        /** A later copy has been announced. */
        OUTDATED,
        /** The copy must ask its old home how its move has ended. */
        SKIPPED
    }

    /** Returns the answer to a copy. With {@code isSettled}, the old home has given up its own copy for good. */
    public Answer answerTo(long otherEpoch, String otherMove, boolean isSettled) {
        if (skipped.contains(otherMove) && !isSettled) {
            return Answer.SKIPPED;
        }
        return otherEpoch > epoch || otherEpoch == epoch && otherMove.equals(moveId)
                ? Answer.ACCEPTED
                : Answer.OUTDATED;
    }

    /** Returns whether this part has never talked to a copy of an epoch, or to a later one. */
    public boolean maySkip(long otherEpoch) {
        return otherEpoch > epoch;
    }
}
