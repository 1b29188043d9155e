package org.fulcrum.chaos;

import static org.fulcrum.runtime.job.JobFaultPoint.JOB_FILES_CREATED;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_FROZEN;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_HANDED_OVER;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_LEFT;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_PREPARED;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_RESUMED;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_RUNNING;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_SENT;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_STORED;
import static org.fulcrum.runtime.job.JobFaultPoint.JOB_TAKEN;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.JobFaultPoint;

/** A machine that loses its power at a point of a job's move. */
record PowerCut(Way way, JobFaultPoint point, boolean hitsNewHome) {
    /** The points that the new home reaches. The old home reaches the others. */
    static final Set<JobFaultPoint> AT_NEW_HOME =
            Set.of(JOB_TAKEN, JOB_FILES_CREATED, JOB_PREPARED, JOB_RESUMED, JOB_RUNNING);

    /** The kinds of moves. */
    enum Way {
        MOVE,
        HIBERNATION,
        RESUME
    }

    /** Returns a cut for each machine at each point. */
    static List<PowerCut> all() {
        return Stream.of(
                        EnumSet.range(JOB_FROZEN, JOB_LEFT).stream()
                                .flatMap(point -> Stream.of(
                                        new PowerCut(Way.MOVE, point, false), new PowerCut(Way.MOVE, point, true))),
                        Stream.of(JOB_FROZEN, JOB_SENT, JOB_HANDED_OVER, JOB_STORED, JOB_LEFT)
                                .map(point -> new PowerCut(Way.HIBERNATION, point, false)),
                        AT_NEW_HOME.stream().sorted().map(point -> new PowerCut(Way.RESUME, point, true)))
                .flatMap(cuts -> cuts)
                .toList();
    }

    /** Returns whether the new home reaches the point, and not the old one. */
    boolean isAtNewHome() {
        return AT_NEW_HOME.contains(point);
    }

    /** Returns whether the job belongs to the destination afterwards. */
    boolean completesMove() {
        return hitsNewHome ? point == JOB_RUNNING || point == JOB_LEFT : point.compareTo(JOB_HANDED_OVER) >= 0;
    }

    /** Returns whether the job is in the checkpoint directory afterwards. */
    boolean leavesJobStored() {
        return way == (completesMove() ? Way.HIBERNATION : Way.RESUME);
    }
}
