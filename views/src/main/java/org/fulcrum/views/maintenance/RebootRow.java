package org.fulcrum.views.maintenance;

import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.RebootTimeline;

/**
 * A node of a rolling reboot, or one of its jobs.
 *
 * @param key unique in the list
 * @param text the node's step, or the job's way
 */
record RebootRow(String key, boolean isNode, String name, String text, State state) {
    /** Decides the icon and the colour. */
    enum State {
        WAITING,
        ACTIVE,
        OBSTACLE,
        DONE,
        FAILED
    }

    static RebootRow of(RebootProgress.Node node, boolean listsJobs) {
        String step = RebootTimeline.step(node.stage());
        State state = switch (node.stage()) {
            case WAITING, SKIPPED -> State.WAITING;
            case BLOCKED -> State.OBSTACLE;
            case DONE -> State.DONE;
            case FAILED -> State.FAILED;
            case CLOSING, EMPTYING, REBOOTING, CHECKING, OPENING, REOPENING -> State.ACTIVE;
        };
        boolean hasDetail = !node.detail().isEmpty() && !(listsJobs && node.stage() == RebootStage.EMPTYING);
        return new RebootRow(
                node.name(), true, node.name(), step + (hasDetail ? "; " + NodeWords.of(node.detail()) : ""), state);
    }

    static RebootRow of(String node, NeedRow need, State usual) {
        return new RebootRow(
                node + " " + need.subject(),
                false,
                need.name(),
                need.text(),
                need.isObstacle() ? State.OBSTACLE : usual);
    }
}
