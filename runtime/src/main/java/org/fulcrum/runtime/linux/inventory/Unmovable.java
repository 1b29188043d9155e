package org.fulcrum.runtime.linux.inventory;

import org.fulcrum.runtime.platform.job.Obstacle;

/** Reports that an open file cannot be made again at a new home. */
final class Unmovable extends Exception {
    private static final long serialVersionUID = 1L;

    private final Obstacle kind;

    /** Creates the report. The text continues a sentence about the descriptor. */
    Unmovable(Obstacle kind, String text) {
        super(text, null, false, false);
        this.kind = kind;
    }

    /** Returns the report for a file that also belongs to a process outside the job. */
    static Unmovable shared() {
        return new Unmovable(Obstacle.OUTSIDER, "is also used outside the job");
    }

    Obstacle kind() {
        return kind;
    }
}
