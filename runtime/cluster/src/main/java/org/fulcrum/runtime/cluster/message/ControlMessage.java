package org.fulcrum.runtime.cluster.message;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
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
     * A question to one node. It travels in a {@link Request}, never through the group. The asking member gives each of
     * its questions a unique number.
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

    /** The sender leaves the cluster in an orderly way. */
    record Farewell(String name, long incarnation) implements StatusMessage {}

    /**
     * Asks for the preflight of a process. The receiver is the home node of the process.
     *
     * @param pid the process
     * @param destination word of {@link org.fulcrum.runtime.api.Destination}; empty to run only the checks that need no
     *     target
     */
    record ExplainQuestion(long id, int pid, Optional<String> destination) implements Question {}

    /**
     * Orders the move of a process. The receiver is the home node of the process.
     *
     * @param order conditions of the move, for example whether the target's processor may lack features
     */
    record MoveQuestion(long id, int pid, String destination, MoveOrder order) implements Question {}

    /**
     * Asks whether the receiver would accept a process. If the request has a move number, the receiver also reserves
     * the place.
     *
     * @param offer versions and flags of the sender
     */
    record ReserveQuestion(long id, Reservation.Request request, ProtocolOffer offer) implements NodeQuestion {}

    /**
     * Cancels the move of a process, or of the job that begins with it. The receiver is the home node of the process.
     */
    record CancelQuestion(long id, int pid) implements Question {}

    /** Answer to {@link CancelQuestion}: the target of the cancelled move. */
    record CancelAnswer(long id, String target) implements Answer {}

    /** Asks which name and role the node gives the caller. */
    record AccessQuestion(long id) implements Question {}

    /** The answer to an {@link AccessQuestion}. */
    record AccessAnswer(long id, Access access) implements Answer {}

    /**
     * Asks whose guests a node accepts. With {@code ofOtherSites}, the node asks the known nodes of other sites
     * instead.
     */
    record PartnersQuestion(long id, boolean ofOtherSites) implements Question {}

    /** The answer to a {@link PartnersQuestion}. */
    record PartnersAnswer(long id, List<NodePartners> nodes) implements Answer {}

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

    /** Orders the receiver to change its own availability: cordon, drain or open. */
    record AvailabilityQuestion(long id, NodeAvailability.Order order, String reason) implements Question {}

    /** Asks which processes would leave the receiver if the receiver was drained. */
    record PlanQuestion(long id) implements Question {}

    /**
     * Orders a change of a process's terms, for example whether nodes may move the process automatically. The receiver
     * is the home node of the process.
     */
    record TermsQuestion(long id, int pid, ProcessTerms.Change change) implements Question {}

    /** Orders a change of the policy. Any node of the site can be the receiver. */
    record PolicyQuestion(long id, Map<String, String> changes) implements Question {}

    /** Orders the receiver's site to detach or attach another site. */
    record SiteQuestion(long id, String site, SiteOrder order) implements Question {}

    /** Orders the receiver's site to refuse the certificates of a node or person, or to accept them again. */
    record ForbidQuestion(long id, String name, boolean forbidden) implements Question {}

    /** Asks which programs the receiver has ended when a node was forbidden, or would end if it was forbidden now. */
    record ForbidPlanQuestion(long id, String name) implements Question {}

    /** Answer to {@link ForbidPlanQuestion}. */
    record ForbidPlanAnswer(long id, List<ProcessKey> programs) implements Answer {}

    /** Asks for the receiver's report with all its processes. The group carries only reports of at most 64 KiB. */
    record ListsQuestion(long id) implements Question {}

    /** Answer to {@link ListsQuestion}. The commands lack their arguments. */
    record ListsAnswer(long id, NodeReport report) implements Answer {}

    /** Asks a node about its jobs, or gives an order for them. A slow request first gets {@link MoveAccepted}. */
    record JobControlQuestion(long id, JobRequest request) implements Question {}

    /** Answer to a {@link JobControlQuestion} that orders neither a move nor a drain. */
    record JobControlAnswer(long id, String json) implements Answer {}

    /** Answer to the three orders that change the policy: the policy after the change. */
    record PolicyAnswer(long id, VersionedPolicy policy) implements Answer {}

    /** Asks which keys the receiver has loaded. */
    record KeysQuestion(long id) implements Question {}

    /** Asks a node for a {@link Checkup}, and to connect back to two ports of the asker. The port 0 is not tried. */
    record CheckupQuestion(long id, int clusterPort, int streamPort) implements NodeQuestion {}

    /** Answer to {@link CheckupQuestion}. */
    record CheckupAnswer(long id, Checkup checkup) implements Answer {}

    /** Answer to {@link KeysQuestion}. */
    record KeysAnswer(long id, String fingerprint) implements Answer {}

    /** Asks for the command lines of the receiver's processes. Reports carry only the names of programs. */
    record CommandsQuestion(long id) implements Question {}

    /** Answer to {@link CommandsQuestion}. A line lacks its arguments if the caller may not see them. */
    record CommandsAnswer(long id, List<ProcessCommand> commands) implements Answer {}

    /** Answer to {@link TermsQuestion}: the terms after the change. */
    record TermsAnswer(long id, ProcessTerms terms) implements Answer {}

    /** Answer to {@link AvailabilityQuestion}: the availability after the order. */
    record AvailabilityAnswer(long id, NodeAvailability availability) implements Answer {}

    /** Answer to {@link PlanQuestion}. */
    record PlanAnswer(long id, DrainPlan plan) implements Answer {}

    /** Answer to {@link ExplainQuestion}. */
    record ExplainAnswer(long id, Verdict verdict) implements Answer {}

    /** First answer to {@link MoveQuestion}: the move has been accepted and is in progress. */
    record MoveAccepted(long id) implements Answer {}

    /** Last answer to {@link MoveQuestion}: the result of the move. */
    record MoveEnded(long id, MoveResult result) implements Answer {}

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

    /** Orders the removal of a node's death from all snapshots. Any node of the site can be the receiver. */
    record DismissQuestion(long id, String node) implements Question {}

    /**
     * Answer to {@link ArchiveQuestion} and {@link DismissQuestion}: one page of packed JSON.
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
