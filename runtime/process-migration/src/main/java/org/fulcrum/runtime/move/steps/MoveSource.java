package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;

/** The copy of a program that a {@link Move} leaves: the process at home, or a body on a host. */
public interface MoveSource extends AutoCloseable {
    /** Opens the connection for the pages. The program still runs, because a handshake is slow. */
    void connectPages(PagesAddress target) throws MoveFailed;

    /** Copies memory in rounds while the program runs, until the rest fits into the wanted pause. */
    default void copyWhileRunning(PagesAddress target) throws MoveFailed {}

    /** Begins the pause of the program. All threads are stopped at the latest when {@link #capture} returns. */
    void freeze() throws MoveFailed;

    /** Returns the state of the program and the list of the pages that must travel. */
    CapturedProcess capture(TargetFiles files) throws MoveFailed;

    /** Sends pages. A source on another node only starts to send, so that this node can receive meanwhile. */
    void sendPages(PageRuns pages) throws MoveFailed;

    /** Waits until the source has sent these pages. */
    void awaitPagesSent(PageRuns pages) throws MoveFailed;

    /** Resumes the program after a failure before the commit. Must work after any of the earlier steps. */
    void thaw();

    /** Gives up this copy of the program. Called only after the commit. */
    void release();

    /** Frees what only the move has needed. Called at the end of every move. */
    @Override
    void close();
}
