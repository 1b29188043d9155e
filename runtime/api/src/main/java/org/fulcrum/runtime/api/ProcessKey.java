package org.fulcrum.runtime.api;

import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a process for its whole life, also while the process runs on another node.
 *
 * @param home name of the home node, where the process was started
 * @param pid process id in the PID namespace of the home node, positive
 */
public record ProcessKey(String home, int pid) implements Comparable<ProcessKey> {
    /** Checks that the name is not empty and the pid is positive. */
    public ProcessKey {
        Objects.requireNonNull(home, "home");
        if (home.isEmpty() || pid <= 0) {
            throw new IllegalArgumentException("not a process: home '" + home + "', pid " + pid);
        }
    }

    /**
     * Parses {@code NODE:PID}, or {@code PID} for a process whose home node is {@code defaultHome}.
     *
     * @return the key; empty when the text has neither form
     */
    public static Optional<ProcessKey> parse(String text, String defaultHome) {
        int colon = text.lastIndexOf(':');
        String home = colon < 0 ? defaultHome : text.substring(0, colon);
        String digits = text.substring(colon + 1);
        if (home.isEmpty() || !digits.matches("[1-9][0-9]{0,9}")) {
            return Optional.empty();
        }
        long pid = Long.parseLong(digits);
        return pid > Integer.MAX_VALUE ? Optional.empty() : Optional.of(new ProcessKey(home, (int) pid));
    }

    /** Sorts by home node, then by pid. */
    @Override
    public int compareTo(ProcessKey other) {
        int byHome = home.compareTo(other.home);
        return byHome != 0 ? byHome : Integer.compare(pid, other.pid);
    }

    @Override
    public String toString() {
        return home + ":" + pid;
    }
}
