package org.fulcrum.runtime.api.request;

import java.util.List;
import org.fulcrum.runtime.api.reboot.RebootOrder;

/**
 * A part of a rolling reboot.
 *
 * @param <R> the type of the result
 */
public sealed interface RebootRequest<R> extends JobRequest<R>, SlowRequest {
    /**
     * A request about the plan, which the nodes share. The other requests are about the asked node itself.
     *
     * @param <R> the type of the result
     */
    sealed interface OfPlan<R> extends RebootRequest<R> {}

    /** A request whose result is that of {@code fulcrum reboot --status --json}. */
    sealed interface WithStatus extends OfPlan<JsonText> {}

    /** Lets the node lead a rolling reboot. */
    record StartReboot(RebootOrder order) implements WithStatus {}

    /** Returns the latest rolling reboot. Without {@code asksLeader}, the node answers from its own copy. */
    record ShowReboot(boolean asksLeader) implements WithStatus {}

    /** Stops the rolling reboot after the present nodes. With {@code asksLeader}, the node passes the order on. */
    record CancelReboot(boolean asksLeader) implements WithStatus {}

    /** Returns why the nodes of an order cannot be rebooted. */
    record PreviewReboot(RebootOrder order) implements OfPlan<List<String>> {}

    /** Gives the node a copy of the leader's plan. Returns why the reboot must stop, or an empty text. */
    record CopyPlan(String packedPlan) implements OfPlan<String> {}

    /** Returns the state of the node. */
    record ProbeNode(Question question) implements RebootRequest<JsonText> {}

    /** The questions of the leader besides the state. */
    enum Question {
        NONE,
        BLOCKERS_OF_MOVING,
        BLOCKERS_OF_STORING,
        STORED_JOBS
    }

    /** Runs the node's {@code reboot.command}, unless the machine has left this boot. */
    record RestartNode(String boot) implements RebootRequest<String> {}

    /** Starts the node's {@code reboot.check}. */
    record CheckNode() implements RebootRequest<String> {}

    /** Reserves the node in Slurm, from the end of the jobs that cannot leave. */
    record ReserveNode() implements RebootRequest<String> {}

    /** Lets the stored jobs start elsewhere that keep a node which is out of service. */
    record ReleaseRooms(String node) implements RebootRequest<String> {}
}
