package org.fulcrum.runtime.job;

import java.io.IOException;
import org.fulcrum.runtime.platform.CapturedProcess;

/**
 * A manager besides Fulcrum, such as a batch system, in the phases of one move on one node. The defaults describe a job
 * without such a manager.
 */
public interface JobParticipant {
    /** Takes no part. */
    JobParticipant NONE = new JobParticipant() {};

    /** Returns whether the participant reports the job's end to its caller, so that the job needs no stub. */
    default boolean standsInForJob() {
        return false;
    }

    /** Returns whether the job gets the limits of its control groups again at its new home. */
    default boolean keepsLimits() {
        return false;
    }

    /** Returns the memory that the job may have at its new home; 0 for no limit. */
    default long memoryLimitBytes() {
        return 0;
    }

    /** Prepares the process from which the keeper and all processes of the new copy descend. */
    default void beforeBuild(int ancestorPid) throws IOException {}

    /** Returns a captured process as it must be on this node. */
    default CapturedProcess adapt(CapturedProcess sent) {
        return sent;
    }

    /** Follows the last process of the new copy, which is still frozen. */
    default void afterBuild(int keeperPid) throws IOException {}
}
