package org.fulcrum.runtime.reboot;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * A rolling reboot and its progress. Each node stores the latest one that it knows. The names of the components are
 * keys of {@code fulcrum reboot --json}. Times are in milliseconds since 1970, by the leader's clock.
 *
 * @param leader the node that has taken the order, or its successor
 * @param by the name of the administrator
 * @param version rises with each change
 * @param stop why no further node is rebooted; empty while the reboot continues
 * @param warnings what jobs may miss at their new homes, and the processes that have ended with their node
 * @param term counts the changes of the leader
 * @param standbys the nodes that take over if the leader falls silent, in this order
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
        List<String> warnings,
        int term,
        List<String> standbys) {
    /** The boots of more closed nodes would not fit into one copy of the plan. */
    private static final int MAX_AT_ONCE = 1_000;

    /** A leader of release 0.3 has no standbys. */
    public RebootPlan {
        standbys = Objects.requireNonNullElse(standbys, List.of());
    }

    /**
     * One node.
     *
     * @param sinceMillis the start of the stage; while jobs are leaving, the last sign of progress
     * @param seenMillis the node's last answer
     * @param boot identifies the boot before the reboot; empty while the reboot has not closed the node
     * @param before the node's availability before the reboot, which it gets again
     * @param detail what the node waits for, or why it has failed
     * @param isReopened whether the node has its former availability again
     * @param isDead whether the node has failed by its silence, and not by its reboot
     */
    public record Node(
            String name,
            RebootStage stage,
            long sinceMillis,
            long seenMillis,
            String boot,
            NodeAvailability.State before,
            String reasonBefore,
            String detail,
            boolean isReopened,
            boolean isDead) {
        static Node untouched(String name, RebootStage stage, long nowMillis, String text) {
            return new Node(name, stage, nowMillis, nowMillis, "", NodeAvailability.State.OPEN, "", text, false, false);
        }

        Node in(RebootStage next, long nowMillis, String text) {
            return new Node(name, next, nowMillis, seenMillis, boot, before, reasonBefore, text, isReopened, isDead);
        }

        Node with(String text) {
            return in(stage, sinceMillis, text);
        }

        /** Returns this node as one that stays in service, while other nodes go first. */
        Node postponed(long nowMillis, String text) {
            return untouched(name, RebootStage.BLOCKED, nowMillis, text).seen(seenMillis);
        }

        boolean isPostponed() {
            return stage == RebootStage.BLOCKED && !isTouched();
        }

        /** Returns whether the reboot may have closed the node. */
        boolean isTouched() {
            return !boot.isEmpty();
        }

        /** Returns this node with the state that it has before the reboot closes it. */
        Node touched(Probe probe) {
            return isTouched()
                    ? this
                    : new Node(
                            name,
                            stage,
                            sinceMillis,
                            seenMillis,
                            probe.boot(),
                            probe.availability(),
                            probe.reason(),
                            "",
                            false,
                            false);
        }

        Node reopened(long nowMillis) {
            return new Node(name, stage, nowMillis, seenMillis, boot, before, reasonBefore, "", true, false);
        }

        Node dead(long nowMillis, String text) {
            return new Node(
                    name,
                    RebootStage.FAILED,
                    nowMillis,
                    seenMillis,
                    boot,
                    before,
                    reasonBefore,
                    text,
                    isReopened,
                    true);
        }

        Node seen(long nowMillis) {
            return new Node(
                    name, stage, sinceMillis, nowMillis, boot, before, reasonBefore, detail, isReopened, isDead);
        }

        private Node summary() {
            return stage.isFinal() && stage != RebootStage.FAILED
                    ? untouched(name, stage, 0, "")
                    : in(stage, 0, stage == RebootStage.FAILED ? detail : "").seen(0);
        }
    }

    static RebootPlan of(RebootOrder order, String leader, String by, long nowMillis) {
        List<Node> nodes = order.nodes().stream()
                .map(name -> Node.untouched(name, RebootStage.WAITING, 0, ""))
                .toList();
        return new RebootPlan(
                leader,
                by,
                nowMillis,
                0,
                Math.min(order.atOnce(), MAX_AT_ONCE),
                order.hibernates(),
                ReasonMarks.ofReboot(order.reason()),
                "",
                nodes,
                List.of(),
                0,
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

    /** Returns whether both are states of one order. */
    boolean isSameAs(RebootPlan other) {
        return startedMillis == other.startedMillis && by.equals(other.by);
    }

    /** Returns whether the leader of another state of this order has replaced this leader. */
    boolean isSupersededBy(RebootPlan other) {
        return other.term != term ? other.term > term : other.leader.compareTo(leader) < 0;
    }

    Optional<Node> node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst();
    }

    RebootPlan with(List<Node> next, List<String> nextWarnings) {
        return new RebootPlan(
                leader,
                by,
                startedMillis,
                version + 1,
                atOnce,
                hibernates,
                reason,
                stop,
                next,
                nextWarnings,
                term,
                standbys);
    }

    /**
     * Raises the version to the age of the plan in milliseconds. A leader does not store each change. After its
     * restart, a mere count would therefore be lower than that of the copies, and other nodes would ignore its
     * progress.
     */
    RebootPlan withVersionAt(long nowMillis) {
        return new RebootPlan(
                leader,
                by,
                startedMillis,
                Math.max(version, nowMillis - startedMillis),
                atOnce,
                hibernates,
                reason,
                stop,
                nodes,
                warnings,
                term,
                standbys);
    }

    RebootPlan with(Node changed) {
        return with(
                nodes.stream()
                        .map(node -> node.name.equals(changed.name) ? changed : node)
                        .toList(),
                warnings);
    }

    RebootPlan ledBy(String nextLeader, int nextTerm, List<String> nextStandbys) {
        return new RebootPlan(
                nextLeader,
                by,
                startedMillis,
                version,
                atOnce,
                hibernates,
                reason,
                stop,
                nodes,
                warnings,
                nextTerm,
                nextStandbys);
    }

    /** The first cause counts. */
    RebootPlan stopped(String cause) {
        return stop.isEmpty()
                ? new RebootPlan(
                        leader,
                        by,
                        startedMillis,
                        version,
                        atOnce,
                        hibernates,
                        reason,
                        cause,
                        nodes,
                        warnings,
                        term,
                        standbys)
                : this;
    }

    /** Returns the part of the plan that a successor needs. It has no times, and only the details of failures. */
    RebootPlan summary() {
        return reduced(Node::summary, List.of());
    }

    /** Returns the plan without the texts that may name the files of users. */
    RebootPlan withoutDetails() {
        return reduced(node -> node.with(""), List.of());
    }

    /** Returns this plan with the warnings that a summary has left out. */
    RebootPlan withWarningsOf(RebootPlan earlier) {
        return warnings.isEmpty() ? reduced(node -> node, earlier.warnings) : this;
    }

    /** Returns what a successor or a new daemon must know. */
    List<?> essence() {
        return List.of(
                startedMillis,
                leader,
                standbys,
                stop,
                nodes.stream()
                        .map(node -> node.stage + node.boot + node.isReopened)
                        .toList());
    }

    private RebootPlan reduced(UnaryOperator<Node> reduce, List<String> nextWarnings) {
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
                nextWarnings,
                term,
                standbys);
    }
}
