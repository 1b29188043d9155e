package org.fulcrum.runtime.job.holding;

import org.fulcrum.runtime.job.Obstacle;

/** Reports that a file cannot be made again at a new home. */
public final class Unmovable extends Exception {
    private static final long serialVersionUID = 1L;

    private final Obstacle kind;

    /** Creates the report. The text continues a sentence about the descriptor or the file. */
    public Unmovable(Obstacle kind, String text) {
        super(text, null, false, false);
        this.kind = kind;
    }

    /** Returns the report for a file that also belongs to a process outside the job. */
    static Unmovable shared() {
        return new Unmovable(Obstacle.OUTSIDER, "is also used outside the job");
    }

    public Obstacle kind() {
        return kind;
    }
}
