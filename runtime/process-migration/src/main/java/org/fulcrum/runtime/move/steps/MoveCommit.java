package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * The steps with which the target of a {@link Move} becomes the live copy. They differ between the kinds of move. A new
 * body runs before the commit, because it has no effect until its home node executes its calls. A process at home has
 * effects at once, so it runs only after the commit.
 */
public interface MoveCommit {
    /** Returns the kind of the move. */
    MoveKind kind();

    /** Examines the program directly after its capture. Fails if this kind of move has become impossible. */
    default void examine(ProcessImage image) throws MoveFailed {}

    /** Starts the program in a target that has no effect before the commit. */
    default void start(ProcessImage image) throws MoveFailed {}

    /** Creates the resources that the steps after the commit need. */
    default void reserve() throws MoveFailed {}

    /** Writes the new place of the program to the journal. This is the commit. */
    void record(ProcessImage image) throws MoveFailed;

    /** Turns the source into the deputy, if the source is the process at home. */
    default void park(ProcessImage image) {}

    /** Makes the home node treat the target as the live copy, and execute its calls if it is a body. */
    void switchOver(ProcessImage image);

    /** Closes what {@link #park} has opened, after a later step has failed. */
    default void abandon() {}
}
