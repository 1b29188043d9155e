package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;

/** The process in which a {@link Move} rebuilds a program: a new body on a host, or the deputy. */
public interface MoveTarget extends AutoCloseable {
    /**
     * The facts about the target that the source needs.
     *
     * @param pages address to which the pages must be sent
     * @param files mapped files that the target has
     */
    record Preparation(PagesAddress pages, TargetFiles files) {}

    /** Connects to the node of the target. The program still runs. */
    void connect() throws MoveFailed;

    /** Does all work that is possible without the image. The program still runs. */
    Preparation prepare() throws MoveFailed;

    /** Builds what the program will probably need, so that the pause has less work. Follows {@link #prepare}. */
    default void anticipate() throws MoveFailed {}

    /** Returns the files of the target without those that have changed at home since they were compared. */
    default TargetFiles unchanged(TargetFiles files) throws MoveFailed {
        return files;
    }

    /** Passes the image to the target. Afterwards the source may send pages. */
    void receiveImage(CapturedProcess captured) throws MoveFailed;

    /** Receives the pages. A target on another node does this without an order, and the method returns at once. */
    void receivePages(CapturedProcess captured) throws MoveFailed;

    /** Returns when the target has the whole program. The program does not run there yet. */
    void complete(CapturedProcess captured) throws MoveFailed;

    /**
     * Undoes the changes that keep the source from resuming, after a failure before the commit.
     *
     * @return false if this is impossible, so that only {@link Recovery#repair} can resume the program
     */
    boolean undo();

    /**
     * Gives up the target after a failure. This is the last call, after {@link #close}.
     *
     * @param committed whether the target has the only live copy, which {@link Recovery#repair} needs
     */
    void abandon(boolean committed);

    /** Frees what only the move has needed. Called at the end of every move. */
    @Override
    void close();
}
