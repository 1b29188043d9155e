package org.fulcrum.runtime.wire;

import java.io.IOException;
import org.fulcrum.runtime.linux.net.FrameStream;

/** Takes over an accepted connection. Runs on the thread of this connection. */
public interface Acceptor {
    /** Called with an open stream. From now on, only the acceptor may receive from the stream. */
    void opened(FrameStream stream) throws IOException;
}
