package org.fulcrum.runtime.lifecycle;

import java.time.Duration;

/** The result of one step of an operation. */
public sealed interface StepResult {
    /** The operation has ended, and its rule may start it again at any time. */
    StepResult DONE = new Done(Duration.ZERO);

    /** The operation has ended, and is not repeated in this epoch of the job. */
    StepResult FINAL = new Done(Duration.ofDays(100_000));

    /** The operation has ended. Its rule does not start it again during the pause. */
    record Done(Duration pause) implements StepResult {}

    /** The operation has failed. A temporary cause does not lengthen the pause before the next attempt. */
    record Failed(String cause, boolean isTemporary) implements StepResult {}

    /** The operation continues with another step after a delay. It needs no thread meanwhile. */
    record Again(Duration delay) implements StepResult {}
}
