package org.fulcrum.runtime.archive;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.locks.ReentrantLock;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;

/** Answers questions from the files of this node. Splits long answers into pages. Thread-safe. */
final class ArchiveServer implements ArchiveRequests {

    /** Max length of a page, characters. A control message has at most 64 KiB. */
    static final int PAGE_CHARS = 60_000;

    private static final int MAX_TRANSFERS = 16;

    /** An answer of which the caller has not fetched all pages. */
    private record Transfer(Caller caller, String packed) {}

    private final NodeArchive archive;
    private final SequencedMap<Long, Transfer> transfers = new LinkedHashMap<>();

    /** Limits the memory that readers of files need together. */
    private final ReentrantLock reading = new ReentrantLock(true);

    private long lastTransfer = System.currentTimeMillis();

    ArchiveServer(NodeArchive archive) {
        this.archive = archive;
    }

    @Override
    public ControlMessage.ArchiveAnswer read(ControlMessage.ArchiveQuestion question, Caller caller)
            throws OperatorException {
        if (question.transfer() != 0) {
            return page(question.id(), resume(question, caller), question.offset());
        }
        // The member at which a user asks also hides the programs of others, if that user is no viewer there.
        Visibility view = new Visibility(caller, true);
        if (question.part() == Part.LOSSES) {
            return page(question.id(), new Transfer(caller, packed(question, view)), 0);
        }
        reading.lock();
        try {
            return page(question.id(), new Transfer(caller, packed(question, view)), 0);
        } finally {
            reading.unlock();
        }
    }

    private String packed(ControlMessage.ArchiveQuestion question, Visibility view) throws OperatorException {
        long now = System.currentTimeMillis();
        return switch (question.part()) {
            case LOSSES ->
                PackedJson.pack(archive.losses().shown().stream()
                        .map(loss -> loss.visibleTo(view))
                        .toList());
            case EVENTS ->
                PackedJson.pack(archive.events()
                        .read(Math.max(question.timeMillis(), now - Archive.EVENT_AGE.toMillis()), view));
            case NODE_SAMPLES -> PackedJson.pack(archive.samples().figuresOf(question.node(), now));
            case CLUSTER_SAMPLES -> PackedJson.pack(archive.samples().totals(now));
            case SNAPSHOT ->
                archive.snapshots()
                        .packedAt(question.timeMillis())
                        .flatMap(stored -> view.seesAll()
                                ? Optional.of(stored)
                                : PackedJson.unpack(stored, StoredSnapshot.class)
                                        .map(snapshot -> PackedJson.pack(snapshot.visibleTo(view))))
                        .orElseThrow(() -> new OperatorException(
                                SiteArchive.NO_HISTORY, "this node has no snapshot of that time"));
        };
    }

    private synchronized Transfer resume(ControlMessage.ArchiveQuestion question, Caller caller)
            throws OperatorException {
        Transfer transfer = transfers.get(question.transfer());
        if (transfer == null
                || !transfer.caller.equals(caller)
                || question.offset() < 0
                || question.offset() > transfer.packed.length()) {
            throw new OperatorException("busy", "the node no longer has the rest of this answer; try again");
        }
        transfers.remove(question.transfer());
        return transfer;
    }

    private synchronized ControlMessage.ArchiveAnswer page(long id, Transfer transfer, int offset) {
        if (transfer.packed.length() - offset <= PAGE_CHARS) {
            return new ControlMessage.ArchiveAnswer(id, 0, transfer.packed.substring(offset));
        }
        transfers.put(++lastTransfer, transfer);
        if (transfers.size() > MAX_TRANSFERS) {
            transfers.pollFirstEntry();
        }
        return new ControlMessage.ArchiveAnswer(
                id, lastTransfer, transfer.packed.substring(offset, offset + PAGE_CHARS));
    }

    @Override
    public BalancingHistory balancing(Caller caller) {
        return BalancingLog.visiblePart(
                archive.balancing().history(System.currentTimeMillis()), new Visibility(caller, true));
    }

    @Override
    public ControlMessage.ArchiveAnswer dismiss(long questionId, String node) throws OperatorException {
        Loss loss = archive.losses().shown().stream()
                .filter(shown -> shown.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "unknown-loss",
                        "no death of a node named " + node + " is known; somebody may have dismissed it already"));
        archive.publish(List.of(loss.asDismissed()));
        return new ControlMessage.ArchiveAnswer(questionId, 0, NodeArchive.pack(List.of(), List.of(loss)));
    }

    @Override
    public void requestEnded(Envelope request, ControlMessage.Answer answer) {
        archive.requestEnded(request, answer);
    }
}
