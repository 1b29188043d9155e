package org.fulcrum.runtime.api;

/**
 * System calls that a process on another node sends to its home node. All values are means over about 3 s.
 *
 * @param callsPerSecond calls that were forwarded and answered, per second
 * @param bytesPerSecond bytes that these calls carried per second, both directions together
 * @param waitPerSecond extra time that the threads of the process wait per second because their calls go to another
 *     node, seconds. Time that a call would also have waited at home does not count.
 */
public record CallTraffic(double callsPerSecond, double bytesPerSecond, double waitPerSecond) {
    /** No calls: the value for a process at home, and for a process whose calls are not known. */
    public static final CallTraffic NONE = new CallTraffic(0, 0, 0);
}
