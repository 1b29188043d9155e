package org.fulcrum.runtime.job.store;

import java.io.IOException;

/** Follows the writing or the reading of an image. */
public interface BlockObserver {
    /** Receives the size of the blocks so far. Throws to cancel the work. */
    void reached(long bytes) throws IOException;
}
