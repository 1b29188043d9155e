package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.net.FrameStream;

/** A body, as its connection to the home node sees it. Implementations are thread-safe. */
public interface LinkedBody {
    /** Returns the process to which the body belongs. */
    ProcessKey key();

    /** Returns whether the body is complete on this node. */
    boolean isComplete();

    /**
     * Handles the frame that a stream has just received.
     *
     * @param connectionNumber number of the connection
     */
    void handleFrame(FrameStream stream, long connectionNumber) throws IOException;

    /** Returns the vdso that the program expects. */
    byte[] vdso();

    /** Makes the frozen body that of another deputy. Must not wait for the body's threads. */
    void changeHome(NextHome.Claim deputy);

    /** Repeats all information that the home node may have missed before it reconnected. */
    void resendAfterReconnect();

    /**
     * Ends the body if its home node has not reconnected within the timeout.
     *
     * @param connectionNumber number of the connection that was lost
     */
    void reconnectTimedOut(long connectionNumber);

    /** Ends the body. */
    void close();

    /** Called when the connection to the home node has ended. A move of the body cannot continue. */
    void lineBroke();
}
