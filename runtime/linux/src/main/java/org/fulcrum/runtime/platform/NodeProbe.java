package org.fulcrum.runtime.platform;

/** Measures this node. One thread calls it once per second. */
public interface NodeProbe {
    /** Returns the current values. A value that cannot be read is 0, or negative for the pressures. */
    NodeReading read();
}
