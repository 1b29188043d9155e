package org.fulcrum.runtime.reboot;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.reboot.RebootStage;

/**
 * Decides who continues a rolling reboot if its leader falls silent. Does no I/O. Two leaders can act for a short time.
 * That harms no job, because each node itself checks that it is empty before it reboots. The new leader learns the
 * progress of the former one from the nodes, each of which gets the plan before an order.
 */
final class Succession {
    /** The first standby takes over after this silence, in milliseconds. */
    static final long SILENCE_MILLIS = 30_000;

    /** The second standby waits this much longer, in milliseconds. */
    private static final long STAGGER_MILLIS = 20_000;

    private static final int STANDBYS = 2;

    /** The stages from the reboot command on, in their order. */
    private static final List<RebootStage> FROM_REBOOT = List.of(
            RebootStage.REBOOTING, RebootStage.CHECKING, RebootStage.OPENING, RebootStage.DONE, RebootStage.FAILED);

    private Succession() {}

    /** Returns the plan with the standbys that will stay up for the longest time. */
    static RebootPlan withStandbys(RebootPlan plan, Set<String> candidates) {
        Map<String, Integer> ranks = new HashMap<>();
        for (RebootPlan.Node node : plan.nodes()) {
            int later = plan.nodes().size() - ranks.size();
            ranks.put(
                    node.name(),
                    node.stage().isFinal() || node.stage() == RebootStage.OPENING
                            ? 0
                            : node.stage() == RebootStage.WAITING || node.isPostponed() ? later : Integer.MAX_VALUE);
        }
        List<String> standbys = candidates.stream()
                .filter(name -> !name.equals(plan.leader()))
                .sorted(Comparator.comparing((String name) -> ranks.getOrDefault(name, 0))
                        .thenComparing(name -> !plan.standbys().contains(name))
                        .thenComparing(name -> name))
                .limit(STANDBYS)
                .toList();
        return Set.copyOf(standbys).equals(Set.copyOf(plan.standbys()))
                ? plan
                : plan.ledBy(plan.leader(), plan.term(), standbys);
    }

    /** Returns whether a standby must take over. A standby that misses most nodes may itself be cut off. */
    static boolean isDue(RebootPlan plan, String self, long silentMillis, Set<String> present) {
        int position = plan.standbys().indexOf(self);
        return position >= 0
                && !plan.hasEnded()
                && silentMillis > SILENCE_MILLIS + position * STAGGER_MILLIS
                && hasQuorum(plan, present);
    }

    /** Returns whether at least half of the nodes are present, of those that must be. */
    static boolean hasQuorum(RebootPlan plan, Set<String> present) {
        List<String> expected = Stream.concat(
                        Stream.concat(Stream.of(plan.leader()), plan.standbys().stream()),
                        plan.nodes().stream()
                                .filter(node ->
                                        node.stage() != RebootStage.REBOOTING && node.stage() != RebootStage.FAILED)
                                .map(RebootPlan.Node::name))
                .distinct()
                .toList();
        return 2 * expected.stream().filter(present::contains).count() >= expected.size();
    }

    /** Returns the plan of a new leader. All timeouts begin again, because a copy has no times. */
    static RebootPlan takeOver(RebootPlan plan, String self, long nowMillis) {
        return plan.with(
                        plan.nodes().stream()
                                .map(node -> node.stage() == RebootStage.WAITING
                                        ? node
                                        : node.in(stageOf(node), nowMillis, node.detail())
                                                .seen(nowMillis))
                                .toList(),
                        plan.warnings())
                .ledBy(self, plan.term() + 1, List.of());
    }

    /**
     * Returns the entry of a node in the plan of a new leader, after the node has reported what the former leader did.
     * A node that has rebooted continues from there. A node that only one of the leaders has closed opens again, and
     * waits for its turn.
     */
    static RebootPlan.Node reconciled(RebootPlan.Node planned, RebootPlan.Node reported, long nowMillis) {
        int plannedStep = FROM_REBOOT.indexOf(planned.stage());
        if (reported.isDead() || planned.stage() == RebootStage.DONE) {
            return planned;
        }
        if (FROM_REBOOT.indexOf(reported.stage()) > plannedStep) {
            return reported.in(reported.stage(), nowMillis, reported.detail());
        }
        boolean hasReopened = reported.stage() == RebootStage.REOPENING || reported.isPostponed();
        boolean differ = planned.isTouched() ? hasReopened : reported.isTouched();
        return plannedStep < 0 && differ
                ? (planned.isTouched() ? planned : reported).in(RebootStage.REOPENING, nowMillis, "")
                : planned;
    }

    /** The copies of release 0.3 lack the boots. Without its boot, a node that has not rebooted would count as back. */
    private static RebootStage stageOf(RebootPlan.Node node) {
        return node.stage() == RebootStage.EMPTYING && !node.isTouched() ? RebootStage.REOPENING : node.stage();
    }
}
