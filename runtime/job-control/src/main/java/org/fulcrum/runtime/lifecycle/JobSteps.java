package org.fulcrum.runtime.lifecycle;

/** The steps of one operation. Each step may run on another thread, but no two run at once. */
public interface JobSteps {
    /** Carries out the next step. May block. */
    StepResult next();

    /** Returns whether the next step counts against the limit of its operation. Must not block. */
    default boolean isLimited() {
        return true;
    }

    /** Follows the removal of the operation from the job's status. */
    default void ended() {}

    /** Reports that no further step will start, because the daemon stops. A step may still be running. */
    default void abandoned() {}
}
