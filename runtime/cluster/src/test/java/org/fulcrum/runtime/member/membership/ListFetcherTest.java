package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Policies;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.junit.jupiter.api.Test;

/** Which members are asked for their lists, how many at the same time, and which members are skipped. */
class ListFetcherTest {
    private static final int NODES = 100;

    private final ClusterState clusterState =
            new ClusterState("n0", "a", Policies::defaultPolicy, member -> Optional.empty(), removed -> {});
    private final List<Collection<String>> requests = new ArrayList<>();

    ListFetcherTest() {
        IntStream.rangeClosed(1, NODES).forEach(i -> receiveGossip("n" + i, 0));
        receiveGossip("console", 0);
    }

    private static NodeReport report(String name, long sequence, long changes) {
        boolean observer = name.equals("console");
        return Reports.node(name)
                .sequence(sequence)
                .observer(observer)
                .changes(changes)
                .build();
    }

    private void receiveGossip(String name, long changes) {
        clusterState.receiveGossip(
                List.of(GossipEntry.ofReport(name, 1, 1 + changes, changes, report(name, 1 + changes, changes))));
    }

    private void answerRequest(Collection<String> names) {
        requests.add(names);
        names.forEach(name -> clusterState.receiveNews(report(name, 10, 0)));
    }

    @Test
    void requestOldListsAsksEachMemberOnceInLimitedBatches() {
        ListFetcher fetcher = new ListFetcher(clusterState, this::answerRequest);
        fetcher.requestOldLists();
        fetcher.requestOldLists();
        fetcher.requestOldLists();
        assertEquals(
                List.of(ListFetcher.MAX_PENDING, NODES - ListFetcher.MAX_PENDING),
                requests.stream().map(Collection::size).toList());
        HashSet<String> asked = new HashSet<>();
        requests.forEach(asked::addAll);
        assertEquals(NODES, asked.size());
    }

    @Test
    void requestAndAwaitGetsAllListsInLimitedBatches() {
        new ListFetcher(clusterState, this::answerRequest).requestAndAwait();
        assertEquals(List.of(), clusterState.membersWithListsOlderThan(ListFetcher.STALE_MILLIS));
        assertTrue(requests.stream().allMatch(names -> names.size() <= ListFetcher.MAX_PENDING));
    }

    @Test
    void changedListsAreRequestedAgainAtOnce() {
        ListFetcher fetcher = new ListFetcher(clusterState, this::answerRequest);
        answerRequest(clusterState.membersWithListsOlderThan(ListFetcher.STALE_MILLIS));
        requests.clear();
        clusterState.receiveGossip(List.of(GossipEntry.ofReport("n7", 1, 11, 1, report("n7", 11, 1))));
        fetcher.requestOldLists();
        assertEquals(List.of(List.of("n7")), requests);
    }

    @Test
    void membersThatDoNotAnswerAreSkippedNextTime() {
        ListFetcher fetcher = new ListFetcher(clusterState, requests::add);
        fetcher.requestAndAwait();
        int asked = requests.stream().mapToInt(Collection::size).sum();
        assertEquals(ListFetcher.MAX_PENDING, asked, "more members are asked only after others have answered");
        requests.clear();
        fetcher.requestAndAwait();
        assertEquals(NODES - ListFetcher.MAX_PENDING, requests.getFirst().size());
    }

    @Test
    void consoleAsksAThousandNodesInEightBatchesEvenIfNoneAnswers() {
        IntStream.rangeClosed(NODES + 1, 1000).forEach(i -> receiveGossip("n" + i, 0));
        ListFetcher fetcher = new ListFetcher(clusterState, requests::add);
        IntStream.range(0, 8).forEach(i -> fetcher.requestOldLists());
        assertEquals(
                1000, requests.stream().flatMap(Collection::stream).distinct().count());
    }
}
