package org.fulcrum.runtime.job;

import java.util.Locale;
import org.fulcrum.runtime.api.Reason;

/** The kinds of blockers and warnings about the move of a job. docs/reference/reasons.md explains the codes. */
public enum Obstacle {
    BUSY,
    CHANGED_FILE,
    CONFINED,
    DESCRIPTOR,
    FAMILY,
    GROUPS,
    HOST_NAME,
    KEYS,
    LOCAL_FILE,
    LOCK,
    MAPPING,
    MEMORY,
    NETWORK,
    OUTSIDER,
    PID_FILE,
    PROCESS,
    REFUSED,
    RESET,
    RESTART,
    SCRATCH,
    SLURM,
    START_TIME,
    STORAGE,
    STREAM,
    TARGET,
    UNPROTECTED;

    /** Returns the code for scripts, such as {@code job-local-file}. */
    public String code() {
        return "job-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether a reason is of this kind. */
    public boolean causes(Reason reason) {
        return reason.code().equals(code());
    }

    /** Returns a reason that prevents the move. */
    public Reason blocker(String text) {
        return Reason.blocker(code(), text);
    }

    /** Returns a reason that allows the move. */
    public Reason warning(String text) {
        return Reason.warning(code(), text);
    }
}
