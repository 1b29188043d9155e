package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.util.List;

/** Named records that outlive the daemon. */
public interface RecordStore<T> {
    /** Returns all records. */
    List<T> readAll() throws IOException;

    /** Returns when the record is on the disk. Only one thread at a time may store a record of one name. */
    void store(String name, T record) throws IOException;

    /** Removes a record if it exists. */
    void delete(String name) throws IOException;
}
