package org.fulcrum.runtime.platform.job;

import java.util.Locale;
import org.fulcrum.runtime.api.Reason;

/** The kinds of causes that keep a job from getting a new home. docs/job-moves.md explains the codes. */
public enum Obstacle {
    BUSY,
    CONFINED,
    DESCRIPTOR,
    FAMILY,
    LOCAL_FILE,
    MAPPING,
    OUTSIDER,
    PROCESS,
    REFUSED,
    SCRATCH,
    SLURM,
    STREAM,
    TARGET;

    /** Returns the code for scripts, such as {@code job-local-file}. */
    public String code() {
        return "job-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a reason that prevents the move. */
    public Reason blocker(String text) {
        return Reason.blocker(code(), text);
    }
}
