package org.fulcrum.runtime.job.holding;

import java.util.Optional;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Obstacle;

/** Reports that a file cannot be made again at a new home. */
public final class Unmovable extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Reason blocker;
    private final String remedy;

    /** Creates the report. The text continues a sentence about the descriptor or the file. */
    public Unmovable(Obstacle kind, String text) {
        this(kind.blocker(text), "");
    }

    /** Creates the report for an obstacle that the survey groups with others of its kind. */
    public Unmovable(ObstacleKind kind, String text) {
        this(kind.blocker(text), "");
    }

    private Unmovable(Reason blocker, String remedy) {
        super(blocker.text(), null, false, false);
        this.blocker = blocker;
        this.remedy = remedy;
    }

    Unmovable withRemedy(String advice) {
        return new Unmovable(blocker, advice);
    }

    /** Returns the advice that replaces the usual one. */
    Optional<String> remedy() {
        return Optional.of(remedy).filter(text -> !text.isEmpty());
    }

    /** Returns the report for a file that also belongs to a process outside the job. */
    static Unmovable shared() {
        return new Unmovable(Obstacle.OUTSIDER, "is also used outside the job");
    }

    /** Returns the blocker, whose text lacks its subject. */
    public Reason blocker() {
        return blocker;
    }
}
