package org.fulcrum.runtime.core.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.core.gossip.MemberTable.Effect;
import org.fulcrum.runtime.core.gossip.MemberTable.Event;
import org.junit.jupiter.api.Test;

class MemberTableTest {
    private static final long FORGET_MILLIS = AgeLimits.MIN_FORGET_MILLIS;

    private final MemberTable<String> table = new MemberTable<>("me");

    private List<Effect> receive(GossipEntry<String> entry, long now) {
        return table.step(new Event.ReceivedEntry<>(entry), now);
    }

    private List<Effect> receive(long incarnation, long sequence, String news, long now) {
        return receive(GossipEntry.ofReport("n1", incarnation, sequence, 0, news), now);
    }

    private static GossipEntry<String> entryOfAge(String name, long sequence, long ageMillis) {
        return new GossipEntry<>(name, 1, sequence, 0, ageMillis, Optional.of("news"));
    }

    private List<String> windowNames(int maxEntries, long now) {
        return table.window(maxEntries, now).stream().map(GossipEntry::name).toList();
    }

    @Test
    void newsAgesUntilNewerNewsArrives() {
        assertEquals(List.of(new Effect.Appeared("n1")), receive(1, 1, "a", 100));
        assertEquals(250, table.rows(350).getFirst().ageMillis());
        assertEquals(List.of(), receive(1, 2, "b", 400));
        assertEquals(new MemberTable.Row<>("n1", "b", 0), table.rows(400).getFirst());
    }

    @Test
    void lookupByNameFindsOnlyVisibleMembers() {
        receive(1, 1, "a", 100);
        assertEquals(Optional.of(new MemberTable.Row<>("n1", "a", 250)), table.row("n1", 350));
        assertEquals(Optional.empty(), table.row("n2", 350));
        receive(GossipEntry.farewell("n1", 1), 400);
        assertEquals(Optional.empty(), table.row("n1", 400));
    }

    @Test
    void olderNewsIsIgnored() {
        receive(5, 9, "new", 0);
        assertEquals(List.of(new Effect.Ignored("n1")), receive(5, 8, "old", 10));
        assertEquals(List.of(new Effect.Ignored("n1")), receive(4, 99, "earlier incarnation", 10));
        assertEquals("new", table.rows(10).getFirst().report());
    }

    @Test
    void restartIsReportedAndItsNewsReplacesOldNews() {
        receive(5, 9, "before restart", 0);
        assertEquals(List.of(new Effect.Restarted("n1")), receive(6, 1, "after restart", 10));
        assertEquals("after restart", table.rows(10).getFirst().report());
    }

    @Test
    void silentMemberIsForgottenOnlyAfterTimeout() {
        receive(1, 1, "a", 0);
        assertEquals(List.of(), table.step(new Event.Tick<>(), FORGET_MILLIS));
        assertEquals(
                List.of(new Effect.Forgotten("n1", FORGET_MILLIS + 1)),
                table.step(new Event.Tick<>(), FORGET_MILLIS + 1));
        assertTrue(table.rows(70_000).isEmpty());
    }

    @Test
    void receivedAgeOfNewsKeepsIncreasing() {
        receive(entryOfAge("n1", 1, 4_000), 1_000);
        assertEquals(5_000, table.rows(2_000).getFirst().ageMillis());
        assertEquals(9_000, table.window(2, 6_000).getFirst().ageMillis());
    }

    @Test
    void greaterAgeCountsWhenSameNewsArrivesTwice() {
        receive(entryOfAge("n1", 1, 4_000), 1_000);
        receive(entryOfAge("n1", 1, 100), 2_000);
        assertEquals(5_000, table.rows(2_000).getFirst().ageMillis());
        receive(entryOfAge("n1", 1, 7_000), 2_000);
        assertEquals(7_000, table.rows(2_000).getFirst().ageMillis());
    }

    @Test
    void impossibleAgesAreClamped() {
        assertEquals(0, entryOfAge("n1", 1, -5).ageMillis());
        assertEquals(
                GossipEntry.MAX_AGE_MILLIS, entryOfAge("n1", 1, Long.MAX_VALUE).ageMillis());
    }

    @Test
    void oldNewsAboutUnknownMemberIsIgnored() {
        assertEquals(List.of(new Effect.Ignored("n1")), receive(entryOfAge("n1", 1, FORGET_MILLIS / 2 + 1), 0));
        assertEquals(List.of(new Effect.Appeared("n1")), receive(entryOfAge("n1", 1, FORGET_MILLIS / 2), 0));
    }

    @Test
    void oldNewsIsNotSent() {
        receive(1, 1, "a", 0);
        assertEquals(1, table.window(32, FORGET_MILLIS / 2).size());
        assertEquals(List.of(), table.window(32, FORGET_MILLIS / 2 + 1));
    }

    @Test
    void newsLivesLongerInLargeCluster() {
        assertEquals(60_000, AgeLimits.forgetMillis(96));
        assertEquals(80_000, AgeLimits.forgetMillis(97));
        assertEquals(6_260_000, AgeLimits.forgetMillis(10_000));
        assertEquals(3_130_000, AgeLimits.maxSharedAgeMillis(10_000));
    }

    @Test
    void farewellFromBeforeRestartDoesNotRemoveMember() {
        receive(6, 1, "after restart", 0);
        assertEquals(List.of(new Effect.Ignored("n1")), receive(GossipEntry.farewell("n1", 5), 1));
        assertEquals(List.of(new Effect.Departed("n1")), receive(GossipEntry.farewell("n1", 6), 2));
        assertTrue(table.rows(2).isEmpty());
    }

    @Test
    void memberThatLeftReappearsOnlyAfterRestart() {
        receive(6, 1, "a", 0);
        receive(GossipEntry.farewell("n1", 6), 1);
        assertEquals(List.of(new Effect.Ignored("n1")), receive(6, 2, "sent before the farewell", 2));
        assertEquals(List.of(new Effect.Appeared("n1")), receive(7, 1, "after restart", 3));
    }

    @Test
    void farewellOfUnknownMemberIsPassedOn() {
        assertEquals(List.of(), receive(GossipEntry.farewell("n1", 6), 0));
        assertEquals(List.of("n1"), windowNames(32, 10));
        assertEquals(List.of(new Effect.Ignored("n1")), receive(6, 2, "old", 20));
    }

    @Test
    void windowAlwaysStartsWithOwnEntry() {
        table.step(new Event.OwnReport<>(GossipEntry.ofReport("me", 1, 1, 0, "own")), 0);
        IntStream.range(0, 50).forEach(i -> receive(GossipEntry.ofReport("a" + i, 1, 1, 0, "news"), 100));
        assertEquals("me", windowNames(1, FORGET_MILLIS).getFirst());
        assertEquals(32, windowNames(32, 100).size());
    }

    @Test
    void newestEntriesAreSentFirst() {
        receive(entryOfAge("old", 1, 5_000), 0);
        receive(entryOfAge("young", 1, 1_000), 0);
        receive(entryOfAge("middle", 1, 3_000), 0);
        assertEquals(List.of("young", "middle"), windowNames(2, 0));
    }

    @Test
    void urgentEntryIsSentFirstLimitedNumberOfTimes() {
        receive(new GossipEntry<>("n1", 1, 1, 0, 9_000, Optional.of("calm")), 0);
        receive(new GossipEntry<>("n1", 1, 2, 1, 8_000, Optional.of("drain")), 0);
        receive(entryOfAge("young", 1, 0), 0);
        int times = AgeLimits.urgentSends(2);
        for (int i = 0; i < times; i++) {
            assertEquals(List.of("n1"), windowNames(1, 0), "time " + i);
        }
        assertEquals(List.of("young"), windowNames(1, 0));
    }

    @Test
    void missingMemberStaysVisibleButIsNotSent() {
        receive(1, 1, "a", 0);
        table.step(new Event.MissingMembers<>(Set.of("n1", "stranger")), 10);
        assertEquals(1, table.rows(20).size());
        assertEquals(List.of(), windowNames(32, 20));
        receive(1, 2, "still running", 30);
        assertEquals(List.of("n1"), windowNames(32, 40));
    }

    @Test
    void largeClusterForgetsMissingMemberEarlyAndIgnoresOldNews() {
        IntStream.range(0, 1_000).forEach(i -> receive(GossipEntry.ofReport("a" + i, 1, 1, 0, "news"), FORGET_MILLIS));
        receive(1, 1, "a", 0);
        table.step(new Event.MissingMembers<>(Set.of("n1")), 10);
        List<Effect> effects = table.step(new Event.Tick<>(), FORGET_MILLIS + 1);
        assertEquals(List.of(new Effect.Forgotten("n1", FORGET_MILLIS + 1)), effects);
        assertEquals(
                List.of(new Effect.Ignored("n1")),
                receive(entryOfAge("n1", 2, FORGET_MILLIS / 2 + 1), FORGET_MILLIS + 2));
        assertEquals(List.of(new Effect.Appeared("n1")), receive(entryOfAge("n1", 2, 0), FORGET_MILLIS + 3));
    }

    @Test
    void newerNewsAboutOwnNodeRequiresHigherIncarnation() {
        table.step(new Event.OwnReport<>(GossipEntry.ofReport("me", 100, 7, 0, "own")), 0);
        assertEquals(List.of(), receive(GossipEntry.ofReport("me", 100, 7, 0, "echo"), 1));
        assertEquals(
                List.of(new Effect.HigherIncarnationNeeded(900)),
                receive(GossipEntry.ofReport("me", 900, 1, 0, "clock was ahead"), 1));
        assertEquals(List.of(new Effect.HigherIncarnationNeeded(100)), receive(GossipEntry.farewell("me", 100), 1));
        assertEquals("own", table.rows(1).getFirst().report());
    }

    @Test
    void invalidIncarnationIsIgnored() {
        assertEquals(List.of(new Effect.Ignored("n1")), receive(GossipEntry.MAX_INCARNATION + 1, 1, "invalid", 0));
        assertEquals(List.of(new Effect.Ignored("n1")), receive(-1, 1, "invalid", 0));
    }

    @Test
    void newMembersAreIgnoredWhenTableIsFull() {
        for (int i = 0; i < MemberTable.MAX_MEMBERS + 10; i++) {
            receive(GossipEntry.ofReport("x" + i, 1, 1, 0, "news"), 0);
        }
        assertEquals(MemberTable.MAX_MEMBERS, table.rows(0).size());
    }
}
