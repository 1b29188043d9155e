package org.fulcrum.runtime.lifecycle.ports;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.job.store.StoreEntry;

/** Reads the checkpoint directory. Thread-safe. */
public interface StoreListing {
    /** Returns the entries of one job, or all entries if the id is empty. */
    List<StoreEntry> list(String jobId) throws IOException;
}
