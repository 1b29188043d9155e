package org.fulcrum.runtime.archive;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.Visibility;

/** Reads the archives of the nodes for one user, and merges their answers. Thread-safe. */
public final class SiteArchive {

    /** Code of the error for a time of which no node has a snapshot. */
    static final String NO_HISTORY = "no-history";

    /** Max length of an answer with all its pages, characters. */
    private static final int MAX_CHARS = 16 * 1024 * 1024;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss xxx", Locale.ROOT);

    private record Query(ArchiveRequests.Part part, long timeMillis, String node) {}

    private interface Reading<T> {
        T read(SiteView site) throws OperatorException;
    }

    private final Membership membership;
    private final Visibility view;

    /** Creates the archive as a reader may see it. */
    public SiteArchive(Membership membership, Visibility view) {
        this.membership = membership;
        this.view = view;
    }

    /** Answers {@link Archive#events}. */
    public CompletableFuture<EventList> events(Instant since) {
        return async(site -> {
            boolean small = site.nodes().count() <= SiteView.SMALL_SITE;
            List<String> asked = small ? site.presentNodeNames() : recentArchivists(site);
            Map<String, StoredEvent[]> answers =
                    askAll(asked, new Query(ArchiveRequests.Part.EVENTS, millis(since), ""), StoredEvent[].class);
            Set<String> covered = Set.copyOf(small ? answers.keySet() : site.presentNodeNames());
            return EventLog.merge(
                    answers.values().stream()
                            .flatMap(Arrays::stream)
                            .flatMap(event -> event.visibleTo(view).stream())
                            .toList(),
                    site.nodes()
                            .map(MemberTable.Row::name)
                            .filter(node -> !covered.contains(node))
                            .toList(),
                    answers.values().stream().anyMatch(events -> events.length > EventLog.MAX_EVENTS));
        });
    }

    /** Answers {@link Archive#nodeSamples}. */
    public CompletableFuture<List<NodeSample>> nodeSamples(String node) {
        return samples(new Query(ArchiveRequests.Part.NODE_SAMPLES, 0, node), SampleLog::nodeSample);
    }

    /** Answers {@link Archive#clusterSamples}. */
    public CompletableFuture<List<ClusterSample>> clusterSamples() {
        return samples(new Query(ArchiveRequests.Part.CLUSTER_SAMPLES, 0, ""), SampleLog::clusterSample);
    }

    private <T> CompletableFuture<List<T>> samples(Query query, Function<String, Optional<T>> parser) {
        return async(site ->
                SampleLog.merge(askAll(recentArchivists(site), query, String[].class).values().stream()
                                .map(List::of)
                                .toList())
                        .stream()
                        .flatMap(cell -> parser.apply(cell).stream())
                        .toList());
    }

    /** Answers {@link Archive#balancing}. */
    public CompletableFuture<BalancingHistory> balancing() {
        return async(site -> visiblePart(answersOf(
                        recentArchivists(site),
                        node -> membership
                                .controlPlane()
                                .requests()
                                .send(node, new NodeRequest.ReadBalancing(), view.reader()))
                .values()
                .stream()
                .reduce(BalancingHistory.NONE, BalancingHistory::join)));
    }

    /** Returns the part of a history that the reader may see. */
    public BalancingHistory visiblePart(BalancingHistory history) {
        return BalancingLog.visiblePart(history, view);
    }

    /** Answers {@link Archive#pastAt}. */
    public CompletableFuture<PastCluster> pastAt(Instant time) {
        return storedAt(time).thenApply(stored -> {
            ClusterSnapshot snapshot = toSnapshot(stored);
            return new PastCluster(
                    snapshot,
                    stored.rosters().stream()
                            .flatMap(roster -> roster.visibleTo(view).jobsIn(snapshot))
                            .toList());
        });
    }

    private ClusterSnapshot toSnapshot(StoredSnapshot stored) {
        return stored.toSnapshot(membership.name(), membership.partnerSites().site(), view);
    }

    private CompletableFuture<StoredSnapshot> storedAt(Instant time) {
        return async(site -> {
            Instant wanted = Instant.ofEpochMilli(millis(time));
            String cause = "nodes store the last " + Archive.SNAPSHOT_AGE.toHours() + " h, but only while they run";
            for (String node : recentArchivists(site)) {
                try {
                    return ask(
                            node,
                            new Query(ArchiveRequests.Part.SNAPSHOT, wanted.toEpochMilli(), ""),
                            StoredSnapshot.class);
                } catch (OperatorException failed) {
                    cause = failed.code().equals(NO_HISTORY) ? cause : String.valueOf(failed.getMessage());
                }
            }
            throw new OperatorException(
                    NO_HISTORY,
                    "nothing is stored about " + TIME.format(wanted.atZone(ZoneId.systemDefault())) + ": " + cause);
        });
    }

    /** Dismisses the death of a node for all members. {@code known} are the losses of this member. */
    public CompletableFuture<NodeLoss> dismiss(NodeRequest.DismissLoss request, LossSource known) {
        return async(site -> {
            String asked = site.nearestArchive().orElseThrow(SiteArchive::noNode);
            String packed =
                    Answers.await(membership.controlPlane().requests().dismissLoss(asked, request, view.reader()));
            Loss loss = unpack(asked, packed, NodeArchive.News.class).losses().getFirst();
            known.dismissed(loss);
            membership.clusterState().markChanged();
            return loss.toNodeLoss();
        });
    }

    CompletableFuture<List<Loss>> losses() {
        return async(site -> List.of(ask(
                site.nearestArchive().orElseThrow(SiteArchive::noNode),
                new Query(ArchiveRequests.Part.LOSSES, 0, ""),
                Loss[].class)));
    }

    /** Returns the archivists, and the nodes that have replaced them or that they have replaced. */
    private static List<String> recentArchivists(SiteView site) {
        return site.presentNodeNames().stream().limit(2L * SiteView.ARCHIVISTS).toList();
    }

    private static long millis(Instant time) {
        Instant now = Instant.now();
        return time.isBefore(Instant.EPOCH) ? 0 : (time.isAfter(now) ? now : time).toEpochMilli();
    }

    private <T> Map<String, T> askAll(List<String> nodes, Query query, Class<T> type) throws OperatorException {
        return answersOf(nodes, node -> Answers.onNewThread(() -> ask(node, query, type)));
    }

    /** Returns the answers by node, in the order of the nodes. Fails only if no node answers. */
    private static <T> Map<String, T> answersOf(List<String> nodes, Function<String, CompletableFuture<T>> question)
            throws OperatorException {
        Map<String, CompletableFuture<T>> pending = new LinkedHashMap<>();
        nodes.forEach(node -> pending.put(node, question.apply(node)));
        Map<String, T> answers = new LinkedHashMap<>();
        OperatorException failure = noNode();
        for (Map.Entry<String, CompletableFuture<T>> entry : pending.entrySet()) {
            try {
                answers.put(entry.getKey(), Answers.await(entry.getValue()));
            } catch (OperatorException silent) {
                failure = silent;
            }
        }
        if (answers.isEmpty()) {
            throw failure;
        }
        return answers;
    }

    private <T> T ask(String node, Query query, Class<T> type) throws OperatorException {
        StringBuilder packed = new StringBuilder();
        long next = 0;
        do {
            long transfer = next;
            ControlMessage.ArchiveAnswer answer = await(
                    node,
                    id -> new ControlMessage.ArchiveQuestion(
                            id, query.part, query.timeMillis, query.node, transfer, packed.length()));
            packed.append(answer.page());
            next = answer.page().isEmpty() ? 0 : answer.transfer();
        } while (next != 0 && packed.length() < MAX_CHARS);
        return unpack(node, packed.toString(), type);
    }

    private static <T> T unpack(String node, String packed, Class<T> type) throws OperatorException {
        return PackedJson.unpack(packed, type)
                .orElseThrow(() -> new OperatorException("wrong-answer", "cannot read the answer of node " + node));
    }

    private ControlMessage.ArchiveAnswer await(String node, LongFunction<ControlMessage.Question> question)
            throws OperatorException {
        return Answers.await(membership.controlPlane().requests().askArchive(node, question, view.reader()));
    }

    private static OperatorException noNode() {
        return new OperatorException("no-node", "no node with an archive can be reached");
    }

    private <T> CompletableFuture<T> async(Reading<T> reading) {
        return Answers.onNewThread(() -> reading.read(SiteView.of(membership)));
    }
}
