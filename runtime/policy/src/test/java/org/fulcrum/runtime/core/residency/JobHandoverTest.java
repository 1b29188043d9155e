package org.fulcrum.runtime.core.residency;

import static org.fulcrum.runtime.core.residency.JobHandover.BUILDING;
import static org.fulcrum.runtime.core.residency.JobHandover.DISCARDED;
import static org.fulcrum.runtime.core.residency.JobHandover.FROZEN;
import static org.fulcrum.runtime.core.residency.JobHandover.KEPT;
import static org.fulcrum.runtime.core.residency.JobHandover.LEFT;
import static org.fulcrum.runtime.core.residency.JobHandover.PREPARED;
import static org.fulcrum.runtime.core.residency.JobHandover.RUNNING;
import static org.fulcrum.runtime.core.residency.JobHandover.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Visits all states of two nodes that move a job. Runtimes and machines fail at any time. Each report may be lost,
 * repeated or delayed without a limit.
 */
class JobHandoverTest {
    /**
     * One node.
     *
     * @param attended whether the move's own thread still works
     * @param reported all states that the other node may still receive
     */
    private record Node(
            JobHandover state, boolean attended, boolean hasCopy, boolean hasRun, Set<JobHandover> reported) {
        Node enter(JobHandover next) {
            Set<JobHandover> all = EnumSet.of(next);
            all.addAll(reported);
            return new Node(next, attended, hasCopy, hasRun || next.runs() && hasCopy, all);
        }

        Node withoutThread(boolean keepsCopy) {
            return new Node(state, false, hasCopy && keepsCopy, hasRun, reported);
        }

        Node receive(JobHandover report) {
            return enter(state.unattended(hasCopy).afterReport(report));
        }
    }

    private record World(Node oldHome, Node newHome) {}

    private static List<Node> steps(Node node, Node peer, boolean withAdministrator) {
        List<Node> next = new ArrayList<>(List.of(node.withoutThread(true), node.withoutThread(false)));
        if (node.attended()) {
            next.add(node.withoutThread(true).enter(node.state().afterFailure()));
            if (!node.state().isOfOldHome() || peer.reported().contains(PREPARED)) {
                next.add(node.enter(node.state().afterSuccess()));
            }
            return next;
        }
        peer.reported().forEach(report -> next.add(node.receive(report)));
        if (withAdministrator && node.hasCopy()) {
            next.add(node.enter(node.state().resolved(false)));
            if (!peer.hasCopy() && !peer.hasRun()) {
                next.add(node.enter(node.state().resolved(true)));
            }
        }
        return next;
    }

    private static Set<World> allWorlds(boolean withAdministrator) {
        World start = new World(
                new Node(FROZEN, true, true, false, Set.of(FROZEN)),
                new Node(BUILDING, true, true, false, Set.of(UNKNOWN, BUILDING)));
        Set<World> seen = new HashSet<>();
        Deque<World> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            World world = open.pop();
            if (seen.add(world)) {
                steps(world.oldHome(), world.newHome(), withAdministrator)
                        .forEach(node -> open.add(new World(node, world.newHome())));
                steps(world.newHome(), world.oldHome(), withAdministrator)
                        .forEach(node -> open.add(new World(world.oldHome(), node)));
            }
        }
        return seen;
    }

    /** Lets both nodes exchange their present states without further failures. */
    private static World settled(World world) {
        Node oldHome = world.oldHome().withoutThread(true);
        Node newHome = world.newHome().withoutThread(true).receive(oldHome.state());
        return new World(oldHome.receive(newHome.state()), newHome);
    }

    @Test
    void twoCopiesNeverRun() {
        Set<World> worlds = allWorlds(true);
        assertEquals(
                List.of(),
                worlds.stream()
                        .filter(w -> w.oldHome().hasRun() && w.newHome().hasRun())
                        .toList());
        assertEquals(
                EnumSet.complementOf(EnumSet.of(UNKNOWN)),
                worlds.stream()
                        .flatMap(w -> Stream.of(w.oldHome().state(), w.newHome().state()))
                        .collect(Collectors.toSet()));
    }

    @Test
    void oneExchangeEndsEachMoveWithExactlyOneHome() {
        for (World world : allWorlds(false)) {
            World end = settled(world);
            assertTrue(
                    Set.of(List.of(KEPT, DISCARDED), List.of(LEFT, RUNNING))
                            .contains(
                                    List.of(end.oldHome().state(), end.newHome().state())),
                    world::toString);
        }
    }

    @Test
    void jobIsLostOnlyWithItsOldMachineOrAfterItHasRun() {
        for (World world : allWorlds(false)) {
            World end = settled(world);
            assertTrue(
                    end.oldHome().hasRun()
                            || end.newHome().hasRun()
                            || !world.oldHome().hasCopy(),
                    world::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"FROZEN, PREPARED", "HANDED_OVER, PREPARED", "PREPARED, FROZEN", "PREPARED, HANDED_OVER"})
    void returningRuntimeDropsItsCopyIfTheOtherWasResumed(JobHandover returning, JobHandover resolved) {
        assertEquals(returning, returning.unattended(true));
        JobHandover end = returning.afterReport(resolved.resolved(true));
        assertTrue(end.isFinal() && !end.runs());
    }
}
