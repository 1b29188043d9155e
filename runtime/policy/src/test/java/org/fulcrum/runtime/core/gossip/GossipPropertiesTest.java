package org.fulcrum.runtime.core.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.fulcrum.runtime.core.gossip.MemberTable.Effect;
import org.fulcrum.runtime.core.gossip.MemberTable.Event;

/**
 * Tests properties of the member table that hold for any entries in any order. A failure prints the seed of its run.
 */
class GossipPropertiesTest {
    private static final int NAME_COUNT = 6;
    private static final int TRIES = 100;

    /**
     * Returns a random entry. Its report contains the incarnation and the sequence, so two entries with the same
     * numbers have the same report.
     */
    private static GossipEntry<String> randomEntry(Random random) {
        String name = "n" + random.nextInt(NAME_COUNT);
        long incarnation = random.nextLong(1, 4);
        long sequence = random.nextLong(1, 7);
        long age = random.nextInt(8) == 0 ? random.nextLong() : random.nextInt(20_000);
        return random.nextInt(8) == 0
                ? new GossipEntry<>(name, incarnation, 0, 0, age, Optional.empty())
                : new GossipEntry<>(
                        name, incarnation, sequence, sequence / 2, age, Optional.of(incarnation + "/" + sequence));
    }

    private static List<GossipEntry<String>> randomEntries(Random random, int maxEntries) {
        return IntStream.range(0, random.nextInt(maxEntries + 1))
                .mapToObj(i -> randomEntry(random))
                .toList();
    }

    private static void receive(MemberTable<String> table, List<GossipEntry<String>> entries, long now) {
        entries.forEach(entry -> table.step(new Event.ReceivedEntry<>(entry), now));
    }

    private static MemberTable<String> newTable() {
        MemberTable<String> table = new MemberTable<>("me");
        table.step(new Event.OwnReport<>(GossipEntry.ofReport("me", 1, 1, 0, "own")), 0);
        return table;
    }

    @Property(tries = TRIES)
    void ageOfNewsNeverDecreases(@ForAll long seed) {
        Random random = new Random(seed);
        MemberTable<String> table = newTable();
        Map<String, Long> ages = new HashMap<>();
        long now = 0;
        for (int i = 0; i < 200; i++) {
            now += random.nextInt(3_000);
            table.step(
                    random.nextInt(5) == 0 ? new Event.Tick<>() : new Event.ReceivedEntry<>(randomEntry(random)), now);
            Map<String, Long> before = Map.copyOf(ages);
            ages.clear();
            for (MemberTable.Row<String> row : table.rows(now)) {
                String news = row.name() + " " + row.report();
                assertTrue(row.ageMillis() >= before.getOrDefault(news, 0L), news);
                ages.put(news, row.ageMillis());
            }
        }
    }

    @Property(tries = TRIES)
    void receivingSameWindowTwiceChangesNothing(@ForAll long seed) {
        Random random = new Random(seed);
        MemberTable<String> table = newTable();
        receive(table, randomEntries(random, 30), 1_000);
        List<GossipEntry<String>> window = randomEntries(random, 32);
        receive(table, window, 2_000);
        List<MemberTable.Row<String>> afterFirst = table.rows(3_000);
        receive(table, window, 2_000);
        assertEquals(afterFirst, table.rows(3_000));
    }

    /** The entries are so young and so few that no limit of the table applies. Otherwise, the order would matter. */
    @Property(tries = TRIES)
    void tableDoesNotDependOnOrderOfEntries(@ForAll long seed) {
        Random random = new Random(seed);
        List<GossipEntry<String>> entries = randomEntries(random, 40).stream()
                .map(t -> new GossipEntry<>(
                        t.name(), t.incarnation(), t.sequence(), t.changes(), t.ageMillis() % 30_000, t.report()))
                .toList();
        MemberTable<String> inOrder = newTable();
        MemberTable<String> inReverse = newTable();
        receive(inOrder, entries, 1_000);
        receive(inReverse, entries.reversed(), 1_000);
        assertEquals(inOrder.rows(2_000), inReverse.rows(2_000));
    }

    @Property(tries = TRIES)
    void windowIsLimitedWithoutDuplicatesAndStartsWithOwnEntry(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 40) int maxEntries) {
        Random random = new Random(seed);
        MemberTable<String> table = newTable();
        IntStream.range(0, random.nextInt(100))
                .forEach(i ->
                        receive(table, List.of(GossipEntry.ofReport("x" + random.nextInt(60), 1, i, i, "news")), 10));
        receive(table, randomEntries(random, 30), 1_000);
        List<GossipEntry<String>> window = table.window(maxEntries, 1_000);
        assertTrue(window.size() <= maxEntries);
        assertEquals("me", window.getFirst().name());
        Set<String> names = new HashSet<>();
        window.forEach(entry -> assertTrue(names.add(entry.name()), entry.name()));
    }

    @Property(tries = TRIES)
    void urgentNewsIsInTheNextWindow(@ForAll long seed) {
        Random random = new Random(seed);
        MemberTable<String> table = newTable();
        IntStream.range(0, 200)
                .forEach(i -> receive(table, List.of(GossipEntry.ofReport("x" + i, 1, 1, 0, "news")), 5_000));
        int chosen = random.nextInt(200);
        long age = random.nextInt(5_000);
        GossipEntry<String> urgent = new GossipEntry<>("x" + chosen, 1, 2, 1, age, Optional.of("drain"));
        receive(table, List.of(urgent), 10_000);
        assertTrue(table.window(2, 10_000).contains(urgent));
    }

    @Property(tries = TRIES)
    void effectsReportExactlyTheChangesOfVisibleMembers(@ForAll long seed) {
        Random random = new Random(seed);
        MemberTable<String> table = newTable();
        Set<String> visible = new HashSet<>(Set.of("me"));
        long now = 0;
        for (int i = 0; i < 200; i++) {
            now += random.nextInt(10_000);
            Event<String> event = switch (random.nextInt(4)) {
                case 0 -> new Event.Tick<>();
                case 1 -> new Event.MissingMembers<>(Set.of("n" + random.nextInt(NAME_COUNT)));
                default -> new Event.ReceivedEntry<>(randomEntry(random));
            };
            for (Effect effect : table.step(event, now)) {
                switch (effect) {
                    case Effect.Appeared e -> assertTrue(visible.add(e.name()));
                    case Effect.Departed e -> assertTrue(visible.remove(e.name()));
                    case Effect.Forgotten e -> assertTrue(visible.remove(e.name()));
                    case Effect.Restarted e -> assertTrue(visible.contains(e.name()));
                    case Effect.Ignored e -> {}
                    case Effect.HigherIncarnationNeeded e -> {}
                }
            }
            assertEquals(
                    visible,
                    new HashSet<>(
                            table.rows(now).stream().map(MemberTable.Row::name).toList()));
        }
    }

    /**
     * The clocks of the tables differ by hours. The tables send each other windows, and one of four windows is lost at
     * random. One member leaves.
     */
    @Property(tries = 15)
    void memberThatLeftNeverReappears(@ForAll long seed) {
        Random random = new Random(seed);
        int nodes = 3 + random.nextInt(40);
        List<MemberTable<String>> tables = new ArrayList<>();
        long[] clocks = new long[nodes];
        for (int i = 0; i < nodes; i++) {
            tables.add(new MemberTable<>("n" + i));
            clocks[i] = random.nextInt(36_000_000);
        }
        Set<Integer> informed = new HashSet<>();
        for (int second = 0; second < 200; second++) {
            boolean hasLeft = second >= 30;
            if (second == 30) {
                tables.get(1)
                        .step(new Event.ReceivedEntry<>(GossipEntry.farewell("n0", 1)), clocks[1] + second * 1_000L);
                informed.add(1);
            }
            for (int i = hasLeft ? 1 : 0; i < nodes; i++) {
                long now = clocks[i] + second * 1_000L;
                tables.get(i).step(new Event.OwnReport<>(GossipEntry.ofReport("n" + i, 1, second + 1, 0, "news")), now);
                tables.get(i).step(new Event.Tick<>(), now);
                List<GossipEntry<String>> window = tables.get(i).window(8, now);
                int to = random.nextInt(nodes);
                if (to == i || (hasLeft && to == 0) || random.nextInt(4) == 0) {
                    continue;
                }
                receive(tables.get(to), window, clocks[to] + second * 1_000L);
                if (window.stream().anyMatch(entry -> entry.name().equals("n0") && entry.isFarewell())) {
                    informed.add(to);
                }
            }
            for (int node : informed) {
                assertFalse(
                        showsLeftMember(tables.get(node), clocks[node] + second * 1_000L),
                        "n" + node + " shows n0 after " + second + " s");
            }
        }
        for (int i = 1; i < nodes; i++) {
            assertFalse(showsLeftMember(tables.get(i), clocks[i] + 200_000L), "n" + i + " shows n0 at the end");
        }
    }

    private static boolean showsLeftMember(MemberTable<String> table, long now) {
        return table.rows(now).stream().anyMatch(row -> row.name().equals("n0"));
    }
}
