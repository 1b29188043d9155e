package org.fulcrum.runtime.job;

import java.util.List;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The wish of a user that a job survives the crash of its node.
 *
 * @param intervalMillis the time from the end of one checkpoint to the start of the next one
 * @param exceptions absolute paths that a rollback leaves alone, with all files below them; one character per byte
 */
public record Protection(
        @Numbered(1) long intervalMillis, @Numbered(2) List<String> exceptions) {
    /** Returns whether a rollback leaves a file alone. */
    public boolean exempts(String path) {
        return exceptions.stream().anyMatch(exception -> FileCalls.isIn(path, exception));
    }
}
