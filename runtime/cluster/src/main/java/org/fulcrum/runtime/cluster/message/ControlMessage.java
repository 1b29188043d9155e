package org.fulcrum.runtime.cluster.message;

import java.util.List;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/**
 * A control message between two members of the cluster. {@code WireTable} assigns each type of message its number on
 * the wire.
 */
public sealed interface ControlMessage {
    /** A message in which a member reports about itself. */
    sealed interface StatusMessage extends ControlMessage permits NodeReport, Farewell {}

    /** Asks the receiver for its current {@link NodeReport}. Gossip does not carry the lists in this report. */
    record ReportRequest() implements ControlMessage {}

    /**
     * The policy of the cluster as the sender knows it.
     *
     * @param version number of the policy; rises with each change
     * @param node member at which the change was made; if two policies have the same version, the one with the
     *     alphabetically later node applies
     * @param by user and node that made the change
     * @param sinceMillis time of the change, in milliseconds since 1970 by the clock of {@code node}
     * @param text the settings, one line {@code NAME VALUE} per setting
     */
    record VersionedPolicy(long version, String node, String by, long sinceMillis, String text)
            implements ControlMessage {}

    /**
     * A question to one node. It travels in a {@link Envelope}, never through the group. The asking member gives each
     * of its questions a unique number.
     */
    sealed interface Question extends ControlMessage {
        /** Returns the number of this question. The answer carries the same number. */
        long id();
    }

    /** A question that only nodes may ask. */
    sealed interface NodeQuestion extends Question {}

    /** An answer to a {@link Question}. */
    sealed interface Answer extends ControlMessage {
        /** Returns the number of the question. */
        long id();
    }

    /**
     * Carries a request.
     *
     * @param isOfRelease04 whether the request and its result travel in the layouts of release 0.4
     */
    record RequestQuestion(long id, NodeRequest<?> request, boolean isOfRelease04) implements Question {}

    /** Stands for a request that this release cannot read. Its caller gets an error, and the connection stays open. */
    record UnreadableQuestion(long id, String cause) implements Question {}

    /** Answer to a {@link RequestQuestion}: a value of the request's result type. */
    record ResultAnswer(long id, Object value) implements Answer {}

    /** A {@link ResultAnswer} on the wire. Only the member that has asked knows the type of the value. */
    record JsonAnswer(long id, String json) implements Answer {}

    /** The sender leaves the cluster in an orderly way. */
    record Farewell(String name, long incarnation) implements StatusMessage {}

    /**
     * Asks whether the receiver would accept a process. If the request has a move number, the receiver also reserves
     * the place.
     *
     * @param offer versions and flags of the sender
     */
    record ReserveQuestion(long id, Reservation.Request request, ProtocolOffer offer) implements NodeQuestion {}

    /** Asks the receiver to become the home node of a new job. */
    record JobQuestion(long id, JobOwner owner) implements NodeQuestion {}

    /** Answer to {@link JobQuestion}. */
    record JobAnswer(long id, JobTicket ticket) implements Answer {}

    /** Asks whether the receiver has these files. */
    record FilesQuestion(long id, SiteUser user, List<FileIdentity> files) implements NodeQuestion {}

    /** Answer to {@link FilesQuestion}: one result per file, in the same order. */
    record FilesAnswer(long id, List<FileIdentity.Match> matches) implements Answer {}

    /** Asks the receiver where a mailbox is. */
    record MailQuestion(long id, MailboxQuery query) implements NodeQuestion {}

    /** Asks for the receiver's report with all its processes. The group carries only reports of at most 64 KiB. */
    record ListsQuestion(long id) implements Question {}

    /** Answer to {@link ListsQuestion}. The commands lack their arguments. */
    record ListsAnswer(long id, NodeReport report) implements Answer {}

    /** Answer to a {@code PolicyRequest}: the policy after the change. */
    record PolicyAnswer(long id, VersionedPolicy policy) implements Answer {}

    /** Asks a node for a {@link Checkup}, and to connect back to two ports of the asker. The port 0 is not tried. */
    record CheckupQuestion(long id, int clusterPort, int streamPort) implements NodeQuestion {}

    /** Answer to {@link CheckupQuestion}. */
    record CheckupAnswer(long id, Checkup checkup) implements Answer {}

    /** Asks for the command lines of the receiver's processes. Reports carry only the names of programs. */
    record CommandsQuestion(long id) implements Question {}

    /** Answer to {@link CommandsQuestion}. A line lacks its arguments if the caller may not see them. */
    record CommandsAnswer(long id, List<ProcessCommand> commands) implements Answer {}

    /** First answer to a migration or another slow request: the work has begun. */
    record MoveAccepted(long id) implements Answer {}

    /**
     * Answer to {@link ReserveQuestion}.
     *
     * @param offer versions and flags of the sender
     */
    record ReserveAnswer(long id, Reservation.Reply reply, ProtocolOffer offer) implements Answer {}

    /** Answer to {@link MailQuestion}: where the mailbox is. */
    record MailAnswer(long id, MailboxLocation location) implements Answer {}

    /** The level of automation that a node applies. Follows each report. */
    record AutomationNews(String name, long incarnation, String level) implements ControlMessage {}

    /** Events and losses that one node sends to another node of its site, as packed JSON. */
    record ArchiveNews(String packed) implements ControlMessage {}

    /**
     * Asks a node for a part of its archive.
     *
     * @param timeMillis start of the events, or time of the snapshot, in milliseconds since 1970
     * @param node the node whose samples are wanted; else empty
     * @param transfer 0 for the first page; for further pages, the number from the first answer
     * @param offset number of characters that have already arrived
     */
    record ArchiveQuestion(long id, ArchiveRequests.Part part, long timeMillis, String node, long transfer, int offset)
            implements Question {}

    /**
     * Answer to {@link ArchiveQuestion} and {@code DismissLoss}: one page of packed JSON.
     *
     * @param transfer number with which the next page is requested; 0 on the last page
     */
    record ArchiveAnswer(long id, long transfer, String page) implements Answer {}

    /** Answer to a question that failed or was not allowed: code and text of an OperatorException. */
    record ErrorAnswer(long id, String code, String text) implements Answer {
        public static ErrorAnswer of(long id, OperatorException refused) {
            return new ErrorAnswer(id, refused.code(), String.valueOf(refused.getMessage()));
        }
    }
}
