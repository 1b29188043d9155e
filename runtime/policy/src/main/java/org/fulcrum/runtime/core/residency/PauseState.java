package org.fulcrum.runtime.core.residency;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The promises of a copy to the other parts of its job. The copy does not run until their locks are back.
 *
 * @param isHibernation whether the copy is on its way into the checkpoint directory
 * @param releases the moves of other parts for which the copy waits
 */
public record PauseState(Stage stage, boolean isHibernation, List<LockRelease> releases) {
    /** The state of a copy that has not been frozen. */
    public static final PauseState RUNNING = new PauseState(Stage.RUNNING, false, List.of());

    /** The stages of a copy, in the order of a move. */
    public enum Stage {
        RUNNING,
        FROZEN,
        /** The copy has locks, and asks the other parts to pause. */
        ASKING,
        COMMITTING
    }

    /** Returns the state of a copy that waits for a move, or for its own resume. */
    public PauseState frozen(boolean hibernates) {
        return new PauseState(Stage.FROZEN, hibernates, releases);
    }

    /**
     * Returns the state with a further promise; empty if the part at {@code position} cannot make it now.
     *
     * <p>Only a part that hibernates too waits for a hibernation. Of two parts that ask each other, the part with the
     * lower position migrates first.
     */
    public Optional<PauseState> promising(LockRelease release, int position) {
        boolean agrees = switch (stage) {
            case RUNNING -> false;
            case FROZEN -> isHibernation || !release.isHibernation();
            case ASKING -> release.isHibernation() ? isHibernation : release.position() < position;
            case COMMITTING -> isHibernation && release.isHibernation();
        };
        return agrees ? Optional.of(with(release)) : Optional.empty();
    }

    /** Returns the state of a copy that also waits for a release. */
    public PauseState with(LockRelease release) {
        return new PauseState(
                stage,
                isHibernation,
                Stream.concat(releases.stream(), Stream.of(release)).distinct().toList());
    }

    /** Returns the state after the end of a release. */
    public PauseState without(LockRelease ended) {
        return new PauseState(
                stage,
                isHibernation,
                releases.stream().filter(release -> !release.equals(ended)).toList());
    }

    /**
     * Returns the state in a later stage; empty while the copy must wait. The next copy of the part does not know the
     * promises, so a move waits for the migrations of other parts. A resume finds their hibernations by their labels.
     */
    public Optional<PauseState> entering(Stage next) {
        boolean isFree =
                next == Stage.RUNNING ? releases.isEmpty() : releases.stream().allMatch(LockRelease::isHibernation);
        return isFree ? Optional.of(new PauseState(next, isHibernation, releases)) : Optional.empty();
    }
}
