package org.fulcrum.runtime.api;

/**
 * The release that a node runs, and the versions of the protocol for moves that the node speaks. Two nodes exchange
 * programs only if they have a version in common. All four numbers are at most 255.
 *
 * @param major first part of the release number
 * @param minor second part of the release number
 * @param minProtocol lowest version of the protocol
 * @param maxProtocol highest version of the protocol
 */
public record NodeRelease(int major, int minor, int minProtocol, int maxProtocol) {
    /** The release of the running code. Its number must be the version in pom.xml. */
    public static final NodeRelease CURRENT = new NodeRelease(0, 5, 3, 3);

    /** The oldest release with which this release works in one cluster. */
    public static final NodeRelease V0_4 = new NodeRelease(0, 4, 3, 3);

    /** Returns the release number, such as {@code 0.2}. */
    public String number() {
        return major + "." + minor;
    }

    /** Returns whether a node of this release speaks a version of the protocol. */
    public boolean speaks(int protocol) {
        return minProtocol <= protocol && protocol <= maxProtocol;
    }

    /** Returns whether two releases have a version of the protocol in common. */
    public boolean sharesProtocolWith(NodeRelease other) {
        return Math.max(minProtocol, other.minProtocol) <= Math.min(maxProtocol, other.maxProtocol);
    }

    /** Returns whether the running code exchanges requests and whole jobs with a node of this release. */
    public boolean isSupported() {
        return !isBefore(V0_4);
    }

    /** Returns whether this release is older than another one. */
    public boolean isBefore(NodeRelease other) {
        return major != other.major ? major < other.major : minor < other.minor;
    }

    /** Returns the number and the protocol versions as text for people, such as {@code 0.2 (protocol 3)}. */
    public String describe() {
        return number()
                + (minProtocol == maxProtocol
                        ? " (protocol " + maxProtocol + ")"
                        : " (protocols " + minProtocol + " to " + maxProtocol + ")");
    }
}
