package org.fulcrum.runtime.core.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.gossip.MemberTable.Event;
import org.fulcrum.testing.RepositoryFiles;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/**
 * Compares gossip in virtual time with theory (paper, reference [4]: Amar, Barak, Drezner, Okun, 2009). If each message
 * contains the whole member table, n·e^T/(n−1+e^T) nodes have an entry that is younger than T periods. The average age
 * is then ln n periods.
 *
 * <p>The test also checks the table in testing/bench/results/gossip.md, which comes from this simulation. If the table
 * is outdated, the failure shows the correct one.
 */
class GossipTheoryTest {
    private static final Path DOCUMENT = RepositoryFiles.get("testing/bench/results/gossip.md");
    private static final List<Integer> SIZES =
            TestRun.quickOrFull(List.of(64, 256, 1024), List.of(64, 256, 1024, 4096, 10_000));
    private static final int[] MAX_AGES = {1, 2, 4, 6, 8, 10, 12};
    private static final long TICKS_PER_PERIOD = 1_000_000;
    private static final long SEED = 20_260_101;
    private static final int WATCHED_NODES = 64;
    private static final int MOMENTS = 40;
    private static final int SETTLING_PERIODS = 40;

    private static int settlingPeriods(int nodes, boolean full) {
        return full ? SETTLING_PERIODS : Math.min(1_500, SETTLING_PERIODS + 12 * nodes / MemberTable.WINDOW_ENTRIES);
    }

    private static AgeCensus measureAges(int nodes, boolean full) {
        Sendings sendings = new Sendings(nodes, TICKS_PER_PERIOD, SEED);
        GossipArrays cluster = new GossipArrays(nodes, full ? nodes : MemberTable.WINDOW_ENTRIES, WATCHED_NODES);
        IntStream.range(0, settlingPeriods(nodes, full)).forEach(i -> sendings.runPeriod(cluster::send));
        AgeCensus census = new AgeCensus(MAX_AGES);
        for (int i = 0; i < MOMENTS; i++) {
            sendings.runPeriod(cluster::send);
            census.addAges(cluster, sendings.nowTicks(), TICKS_PER_PERIOD);
        }
        return census;
    }

    @Test
    void simulationMatchesTheoryAndDocumentation() throws IOException {
        List<String> table = new ArrayList<>();
        for (int nodes : SIZES) {
            AgeCensus full = measureAges(nodes, true);
            AgeCensus window = measureAges(nodes, false);
            table.add(row(nodes, "theory, full", Math.log(nodes), "", theoreticalCounts(nodes)));
            table.add(row(nodes, "full", full.averageAge(), number(full.greatestAge()), counts(full)));
            table.add(row(nodes, "window", window.averageAge(), number(window.greatestAge()), counts(window)));
            checkFull(nodes, full);
            checkWindow(nodes, window);
        }
        String text = String.join("\n", table);
        assertTrue(
                Files.readString(DOCUMENT).contains(text),
                () -> "testing/bench/results/gossip.md must contain this table:\n" + text);
    }

    private static void checkFull(int nodes, AgeCensus census) {
        assertEquals(0, census.unknownShare(), "part of unknown entries, n = " + nodes);
        assertEquals(Math.log(nodes), census.averageAge(), 0.1 * Math.log(nodes), "average age, n = " + nodes);
        double greatestAge = Math.log(nodes) + Math.log((double) nodes * WATCHED_NODES * MOMENTS);
        assertTrue(census.greatestAge() < greatestAge + 4, () -> "greatest age " + census.greatestAge());
        for (int i = 0; i < MAX_AGES.length; i++) {
            double theory = AgeCensus.theoreticalNodesYounger(nodes, MAX_AGES[i]);
            assertEquals(
                    theory, census.nodesYounger(i), 0.15 * theory, "younger than " + MAX_AGES[i] + ", n = " + nodes);
        }
    }

    /**
     * Checks gossip with windows of w entries. Nearly all of these entries are newer than those of the receiver, and
     * they are ln w periods old when they arrive. So the average age is n/w + ln w.
     */
    private static void checkWindow(int nodes, AgeCensus census) {
        double w = MemberTable.WINDOW_ENTRIES;
        double expected = nodes / w + Math.log(w);
        assertEquals(expected, census.averageAge(), 0.2 * expected, "average age, n = " + nodes);
        assertTrue(census.unknownShare() < 0.02, () -> "unknown " + census.unknownShare());
        for (int i = 0; i < 2; i++) {
            double theory = AgeCensus.theoreticalNodesYounger(nodes, MAX_AGES[i]);
            assertEquals(
                    theory, census.nodesYounger(i), 0.15 * theory, "younger than " + MAX_AGES[i] + ", n = " + nodes);
        }
    }

    private static String row(int nodes, String kind, double average, String greatestAge, String counts) {
        return "| %s | %s | %s | %s | %s |"
                .formatted(grouped(nodes), kind, number(average), greatestAge.isEmpty() ? "–" : greatestAge, counts);
    }

    private static String theoreticalCounts(int nodes) {
        return String.join(
                " | ",
                IntStream.of(MAX_AGES)
                        .mapToObj(t -> count(AgeCensus.theoreticalNodesYounger(nodes, t)))
                        .toList());
    }

    private static String counts(AgeCensus census) {
        return String.join(
                " | ",
                IntStream.range(0, MAX_AGES.length)
                        .mapToObj(i -> count(census.nodesYounger(i)))
                        .toList());
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private static String count(double value) {
        return value < 100 ? number(value) : grouped(Math.round(value));
    }

    private static String grouped(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /**
     * Sends the same messages through {@link GossipArrays} and {@link MemberTable}, and compares what the nodes know.
     */
    @Test
    void gossipArraysSelectSameEntriesAsMemberTable() {
        int nodes = 64;
        for (int window : new int[] {4, 8, nodes}) {
            Sendings sendings = new Sendings(nodes, MemberTable.PERIOD_MILLIS, SEED);
            GossipArrays arrays = new GossipArrays(nodes, window, nodes);
            List<MemberTable<Long>> tables = IntStream.range(0, nodes)
                    .mapToObj(i -> new MemberTable<Long>(name(i)))
                    .toList();
            for (int period = 0; period < 25; period++) {
                sendings.runPeriod((from, to, at) -> {
                    arrays.send(from, to, at);
                    tables.get(from).step(new Event.OwnReport<>(entryAbout(from, at)), at);
                    tables.get(from)
                            .window(window, at)
                            .forEach(entry -> tables.get(to).step(new Event.ReceivedEntry<>(entry), at));
                });
                assertSameKnowledge(arrays, tables, sendings.nowTicks());
            }
        }
    }

    private static GossipEntry<Long> entryAbout(int node, long at) {
        return new GossipEntry<>(name(node), 1, at + 1, 0, 0, Optional.of(at));
    }

    private static void assertSameKnowledge(GossipArrays arrays, List<MemberTable<Long>> tables, long now) {
        for (int node = 0; node < tables.size(); node++) {
            long[] expected = new long[tables.size()];
            Arrays.fill(expected, GossipArrays.NEVER);
            for (MemberTable.Row<Long> row : tables.get(node).rows(now)) {
                expected[Integer.parseInt(row.name().substring(1))] = now - row.ageMillis();
            }
            for (int subject = 0; subject < tables.size(); subject++) {
                assertEquals(
                        expected[subject],
                        arrays.reportedAt(node, subject),
                        "node " + node + " about node " + subject + " at " + now);
            }
        }
    }

    private static String name(int node) {
        return "n%05d".formatted(node);
    }
}
