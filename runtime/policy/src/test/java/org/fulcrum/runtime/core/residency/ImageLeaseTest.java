package org.fulcrum.runtime.core.residency;

import static org.fulcrum.runtime.core.residency.JobHandover.BUILDING;
import static org.fulcrum.runtime.core.residency.JobHandover.DISCARDED;
import static org.fulcrum.runtime.core.residency.JobHandover.FROZEN;
import static org.fulcrum.runtime.core.residency.JobHandover.KEPT;
import static org.fulcrum.runtime.core.residency.JobHandover.RUNNING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Visits all states of one hibernation and two resumes of its image. Runtimes and machines fail at any time, and a node
 * may act on what it has read from the lease long ago.
 */
class ImageLeaseTest {
    private static final List<String> MOVES = List.of("hibernation", "first", "second");

    /**
     * One node.
     *
     * @param isReady whether the move's own thread has got as far as it may before its commit
     * @param reports all meanings of the lease on which the node may still act
     */
    private record Node(
            JobHandover state, boolean attended, boolean isReady, boolean hasCopy, Set<JobHandover> reports) {
        Node enter(JobHandover next) {
            return new Node(next, attended, isReady, hasCopy, next.isFinal() ? Set.of() : reports);
        }

        Node ready() {
            return new Node(state, attended, true, hasCopy, reports);
        }

        Node withoutThread(boolean keepsCopy) {
            return new Node(state, false, false, hasCopy && keepsCopy, reports);
        }

        Node read(JobHandover report) {
            Set<JobHandover> all = EnumSet.of(report);
            all.addAll(reports);
            return new Node(state, attended, isReady, hasCopy, all);
        }

        Node receive(JobHandover report) {
            return enter(state.unattended(hasCopy).afterReport(report));
        }
    }

    private record World(List<Node> nodes, Optional<ImageLease> lease) {
        World with(int index, Node node, Optional<ImageLease> next) {
            List<Node> all = new ArrayList<>(nodes);
            all.set(index, node);
            return new World(all, next);
        }

        /**
         * Changes the lease as the node's record requires, and reads it. A hibernation without a commit needs neither.
         */
        World follow(int index) {
            Node node = nodes.get(index);
            String move = MOVES.get(index);
            Optional<ImageLease> next = lease.map(found -> found.after(node.state, move));
            return with(
                    index,
                    node.state.isFinal()
                            ? node
                            : node.read(node.state == FROZEN ? DISCARDED : ImageLease.report(next, node.state, move)),
                    next);
        }

        long count(Predicate<JobHandover> test) {
            return nodes.stream().map(Node::state).filter(test).count();
        }
    }

    private static List<World> steps(World world, int index) {
        Node node = world.nodes.get(index);
        List<Node> next = new ArrayList<>(List.of(node.withoutThread(true), node.withoutThread(false)));
        List<World> worlds = new ArrayList<>();
        if (node.attended) {
            next.add(node.withoutThread(true).enter(node.state.afterFailure()));
            if (node.isReady) {
                next.add(node.enter(node.state.afterSuccess()));
            } else {
                world.lease
                        .flatMap(lease -> lease.takenBy(MOVES.get(index), "n" + index))
                        .ifPresent(taken -> worlds.add(world.with(index, node.ready(), Optional.of(taken))));
            }
        } else {
            next.add(node.enter(node.state.unattended(node.hasCopy)));
            node.reports.forEach(report -> next.add(node.receive(report)));
            worlds.add(world.follow(index));
        }
        boolean isUsed = node.state == RUNNING && world.nodes.getFirst().state.isFinal();
        if (isUsed || node.state == KEPT) {
            worlds.add(new World(world.nodes, Optional.empty()));
        }
        next.forEach(changed -> worlds.add(world.with(index, changed, world.lease)));
        return worlds;
    }

    private static Set<World> allWorlds() {
        Node resume = new Node(BUILDING, true, false, true, Set.of());
        Set<World> seen = new HashSet<>();
        Deque<World> open = new ArrayDeque<>(List.of(new World(
                List.of(new Node(FROZEN, true, true, true, Set.of()), resume, resume), Optional.of(ImageLease.DRAFT))));
        while (!open.isEmpty()) {
            World world = open.pop();
            if (seen.add(world)) {
                IntStream.range(0, MOVES.size()).forEach(index -> open.addAll(steps(world, index)));
            }
        }
        return seen;
    }

    /** Lets each node end its move without further failures. */
    private static World settled(World start) {
        World world = start;
        for (int index = 0; index < MOVES.size(); index++) {
            Node node = world.nodes.get(index);
            world = world.with(
                            index,
                            new Node(node.state.unattended(node.hasCopy), false, false, node.hasCopy, Set.of()),
                            world.lease)
                    .follow(index);
            for (JobHandover report : world.nodes.get(index).reports) {
                world = world.with(index, world.nodes.get(index).receive(report), world.lease)
                        .follow(index);
            }
        }
        return world;
    }

    @Test
    void jobGetsAtMostOneHomeAndOtherwiseStaysStored() {
        Set<World> worlds = allWorlds();

        for (World world : worlds) {
            World end = settled(world);

            assertEquals(MOVES.size(), end.count(JobHandover::isFinal), world::toString);
            assertEquals(
                    end.lease.equals(Optional.of(ImageLease.STORED)) ? 0 : 1,
                    end.count(JobHandover::runs),
                    world::toString);
        }
        assertEquals(
                EnumSet.range(ImageLease.Stage.DRAFT, ImageLease.Stage.RESUMED),
                worlds.stream()
                        .flatMap(world -> world.lease.stream())
                        .map(ImageLease::stage)
                        .collect(Collectors.toSet()));
    }

    @Test
    void onlyTheNamesOfLeasesAreLeases() {
        ImageLease taken = ImageLease.STORED.takenBy("j-a-1f", "n2.example.org").orElseThrow();

        Stream.of(ImageLease.DRAFT, ImageLease.STORED, taken)
                .forEach(lease -> assertEquals(Optional.of(lease), ImageLease.parse(lease.fileName())));
        Stream.of("label", "lease.taken", "lease.stored.a.b", "lease.taken.a.\t")
                .forEach(name -> assertEquals(Optional.empty(), ImageLease.parse(name)));
    }
}
