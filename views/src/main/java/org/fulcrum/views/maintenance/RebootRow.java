package org.fulcrum.views.maintenance;

import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.views.kit.data.NodeWords;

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
        String step = switch (node.stage()) {
            case WAITING -> "waits for its turn";
            case CLOSING -> "1 of 4: closes";
            case EMPTYING -> "1 of 4: its jobs leave";
            case BLOCKED -> "1 of 4: a job cannot leave";
            case REBOOTING -> "2 of 4: reboots";
            case CHECKING -> "3 of 4: checks its health";
            case OPENING -> "4 of 4: opens";
            case DONE -> "done";
            case REOPENING -> "opens without a reboot";
            case SKIPPED -> "not rebooted";
            case FAILED -> "failed";
        };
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
