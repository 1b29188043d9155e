package org.fulcrum.runtime.reboot;

import java.util.List;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * A rolling reboot and its progress. Each node stores the latest one that it knows. The names of the components are
 * keys of {@code fulcrum reboot --json}. Times are in milliseconds since 1970, by the leader's clock.
 *
 * @param leader the node that has taken the order
 * @param by the name of the administrator
 * @param version counts the changes
 * @param stop why no further node is rebooted; empty while the reboot continues
 * @param warnings what jobs may miss at their new homes, and the processes that have ended with their node
 */
public record RebootPlan(
        String leader,
        String by,
        long startedMillis,
        long version,
        int atOnce,
        boolean hibernates,
        String reason,
        String stop,
        List<Node> nodes,
        List<String> warnings) {

    /**
     * One node.
     *
     * @param sinceMillis the start of the stage; while jobs are leaving, the last sign of progress
     * @param seenMillis the node's last answer
     * @param boot identifies the boot before the reboot; empty while the reboot has not closed the node
     * @param before the node's availability before the reboot, which it gets again
     * @param detail what the node waits for, or why it has failed
     */
    public record Node(
            String name,
            RebootStage stage,
            long sinceMillis,
            long seenMillis,
            String boot,
            NodeAvailability.State before,
            String reasonBefore,
            String detail) {
        Node in(RebootStage next, long nowMillis, String text) {
            return new Node(name, next, nowMillis, seenMillis, boot, before, reasonBefore, text);
        }

        Node with(String text) {
            return in(stage, sinceMillis, text);
        }

        /** Returns this node as one that is blocked, but stays in service. */
        Node postponed(long nowMillis, String text) {
            return new Node(name, RebootStage.BLOCKED, nowMillis, nowMillis, "", NodeAvailability.State.OPEN, "", text);
        }

        boolean isPostponed() {
            return stage == RebootStage.BLOCKED && boot.isEmpty();
        }

        Node seen(long nowMillis) {
            return new Node(name, stage, sinceMillis, nowMillis, boot, before, reasonBefore, detail);
        }
    }

    static RebootPlan of(RebootOrder order, String leader, String by, long nowMillis) {
        List<Node> nodes = order.nodes().stream()
                .map(name -> new Node(name, RebootStage.WAITING, 0, 0, "", NodeAvailability.State.OPEN, "", ""))
                .toList();
        return new RebootPlan(
                leader,
                by,
                nowMillis,
                0,
                order.atOnce(),
                order.hibernates(),
                ReasonMarks.ofReboot(order.reason()),
                "",
                nodes,
                List.of());
    }

    /** Returns whether all nodes are in a final stage. */
    public boolean hasEnded() {
        return nodes.stream().allMatch(node -> node.stage.isFinal());
    }

    /** Returns the number of nodes in a stage. */
    public long count(RebootStage stage) {
        return nodes.stream().filter(node -> node.stage == stage).count();
    }

    boolean isSameAs(RebootPlan other) {
        return leader.equals(other.leader) && startedMillis == other.startedMillis;
    }

    RebootPlan with(List<Node> next, List<String> nextWarnings) {
        return new RebootPlan(
                leader, by, startedMillis, version + 1, atOnce, hibernates, reason, stop, next, nextWarnings);
    }

    /** The first cause counts. */
    RebootPlan stopped(String cause) {
        return stop.isEmpty()
                ? new RebootPlan(leader, by, startedMillis, version, atOnce, hibernates, reason, cause, nodes, warnings)
                : this;
    }

    /** Returns the part of the plan that other nodes need: the stages, and the causes of failures. */
    RebootPlan summary() {
        return reduced(node -> new Node(
                node.name,
                node.stage,
                0,
                0,
                "",
                NodeAvailability.State.OPEN,
                "",
                node.stage == RebootStage.FAILED ? node.detail : ""));
    }

    /** Returns the plan without the texts that may name the files of users. */
    RebootPlan withoutDetails() {
        return reduced(node -> node.with(""));
    }

    private RebootPlan reduced(UnaryOperator<Node> reduce) {
        return new RebootPlan(
                leader,
                by,
                startedMillis,
                version,
                atOnce,
                hibernates,
                reason,
                stop,
                nodes.stream().map(reduce).toList(),
                List.of());
    }
}
