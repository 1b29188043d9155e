package org.fulcrum.runtime.platform;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Measures processes of this node. One thread calls it once per second. */
public interface ProcessProbe {
    /** Returns the current values of the given processes that exist. Stored data about other processes is deleted. */
    Map<Integer, ProcessReading> read(Set<Integer> pids);

    /**
     * Returns the command, threads and resident memory of a process that is too new for a reading; empty if it has
     * ended. All times and rates are 0, and later readings are not affected.
     */
    Optional<ProcessReading> readNew(int pid);
}
