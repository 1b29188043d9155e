package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.access.Operation;
import org.fulcrum.runtime.member.socket.VerbHandler.Progress;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;

/**
 * Handles requests of a managed process about its own location (paper §2.2). {@code move} moves the process to a node.
 * {@code join} moves the process to the node of another process. {@code invite} moves another process to the node of
 * the requesting process. {@code where} returns the current node.
 *
 * <p>The requesting process ("asker") is the caller or the caller's parent. The kernel reports the pid of the caller.
 * The home of the asker is always this node, because a process on another node connects through its deputy. The answers
 * are short and have no nested objects, because a small C library reads them.
 */
final class SelfService {
    /**
     * Interval between two progress lines, milliseconds. The C library reports a dead node after 20 s without a line.
     * Few lines are sent, because a frozen caller cannot read them.
     */
    private static final long PROGRESS_MILLIS = 5_000;

    /**
     * Interval between two checks whether a move has ended, milliseconds. {@link #PROGRESS_MILLIS} must be a multiple
     * of this value.
     */
    private static final long POLL_MILLIS = 5;

    private static final Set<Residency> MOVING = Set.of(Residency.DEPARTING, Residency.RETURNING);

    /**
     * Max length of the text in an answer, characters. With JSON escapes, the answer then fits into the 4096 bytes that
     * the C library reads.
     */
    private static final int MAX_TEXT_CHARS = 500;

    /** Codes of refusals that count as success: the process is already on the wanted node or on the best node. */
    private static final List<String> ALREADY_THERE_CODES = List.of("there-already", "no-better-node");

    private final ClusterOperator.MemberParts member;
    private final NodeAccess access;

    SelfService(ClusterOperator.MemberParts member, NodeAccess access) {
        this.access = access;
        this.member = member;
    }

    JsonObject answer(
            String verb, RequestFields fields, PeerCredentials caller, ClusterOperator operator, Progress progress)
            throws OperatorException, IOException {
        ProcessStatus asker = awaitArrival(asker(fields, caller, operator.caller()), progress);
        return switch (verb) {
            case "move" -> move(operator, asker.key(), Destination.parse(fields.text("to")), progress);
            case "join" -> {
                Destination target =
                        new Destination.Node(locate(process(fields)).node());
                yield move(operator, asker.key(), target, progress);
            }
            case "invite" -> invite(operator, asker, process(fields), progress);
            case "where" -> where(asker);
            default -> throw new OperatorException("unknown-verb", "no such verb: " + verb);
        };
    }

    /**
     * Returns the process that sent the request. A new child of a managed process may not be a managed process yet. In
     * this case, the request makes the child a managed process.
     */
    private ProcessStatus asker(RequestFields fields, PeerCredentials caller, Caller user) throws OperatorException {
        int pid = switch (fields.optionalText("asker").orElse("self")) {
            case "self" -> caller.pid();
            case "parent" -> ProcFs.parent(caller.pid()).orElseThrow(() -> parentUnknown(caller.pid()));
            default -> throw new OperatorException("bad-request", "\"asker\" must be self or parent");
        };
        ClusterOperator.NodeParts local = member.nodeParts().orElseThrow(() -> notManaged(pid));
        boolean managed = local.homeRequests().findProcess(pid).isPresent();
        if (!managed
                && ProcFs.parent(pid).flatMap(local.homeRequests()::findProcess).isEmpty()) {
            throw notManaged(pid);
        }
        try {
            if (!managed) {
                local.engine().register(pid, caller.uid(), ProcessTerms.Change.NONE);
            }
            return local.homeRequests().requireOwnedProcess(pid, user);
        } catch (OperatorException refused) {
            throw access.auditFailure(user, Operation.on(Action.MIGRATE, member.self(), pid, "self-service"), refused);
        }
    }

    /**
     * Waits until the asker is not moving, and returns its new state. When a system call brings a program home, the
     * program already runs while this node still completes the move. During this short time, the node would report the
     * old location and refuse another move.
     */
    private ProcessStatus awaitArrival(ProcessStatus asker, Progress progress) throws IOException {
        ProcessStatus now = asker;
        for (long waited = POLL_MILLIS; MOVING.contains(now.residency()); waited += POLL_MILLIS) {
            LockSupport.parkNanos(POLL_MILLIS * 1_000_000);
            if (waited % PROGRESS_MILLIS == 0) {
                progress.send(progressLine(now.key()));
            }
            int pid = now.key().pid();
            Optional<ProcessStatus> next =
                    member.nodeParts().flatMap(local -> local.homeRequests().findProcess(pid));
            if (next.isEmpty()) {
                return now; // the process has ended
            }
            now = next.get();
        }
        return now;
    }

    /**
     * Returns the error for a caller whose parent is not known on this node. This can happen when a shell replaces
     * itself with the last command of its script. The parent of this command is then the parent of the shell.
     */
    private OperatorException parentUnknown(int pid) {
        return new OperatorException(
                "not-in-care",
                "node " + member.self() + " does not know the parent of process " + pid
                        + "; the parent may have ended");
    }

    private OperatorException notManaged(int pid) {
        return new OperatorException(
                "not-in-care",
                "process " + pid + " of " + member.self() + " is not managed; start it with `fulcrum run`, or run"
                        + " `fulcrum adopt " + pid + "`");
    }

    private ProcessKey process(RequestFields fields) throws OperatorException {
        return fields.process("process", member.self());
    }

    /**
     * The node and the owner of a process.
     *
     * @param node node where the process runs
     * @param uid user id of the owner
     */
    private record NodeAndOwner(String node, int uid) {}

    /**
     * Returns the node and the owner of a process. The answer is current if the home of the process is this node.
     * Otherwise, the answer comes from the latest report of the home node.
     */
    private NodeAndOwner locate(ProcessKey key) throws OperatorException {
        Optional<NodeAndOwner> location = key.home().equals(member.self())
                ? member.nodeParts()
                        .flatMap(local -> local.homeRequests().findProcess(key.pid()))
                        .filter(home -> home.residency() != Residency.LOST)
                        .map(home -> new NodeAndOwner(home.node(), home.uid()))
                : report(key).or(() -> {
                    member.membership().refresh(); // the home node may not have sent its list of processes yet
                    return report(key);
                });
        return location.orElseThrow(() -> new OperatorException(
                "unknown-process",
                "there is no managed process " + key + "; `fulcrum ps --all` lists managed processes, `fulcrum adopt`"
                        + " on its node makes a running process managed"));
    }

    private Optional<NodeAndOwner> report(ProcessKey key) {
        return member.clusterState()
                .homeReport(key.home(), key.pid())
                .filter(home -> home.residency() != Residency.LOST)
                .map(SelfService::toNodeAndOwner);
    }

    private static NodeAndOwner toNodeAndOwner(HomeReport home) {
        return new NodeAndOwner(home.node(), home.uid());
    }

    /**
     * Moves another process to the node of the asker. Both processes must have the same owner, even if the asker
     * belongs to root.
     */
    private JsonObject invite(ClusterOperator operator, ProcessStatus asker, ProcessKey guest, Progress progress)
            throws OperatorException, IOException {
        int uid = locate(guest).uid();
        if (uid != asker.uid()) {
            throw access.auditFailure(
                    operator.caller(),
                    Operation.on(Action.MIGRATE, guest.home(), guest.pid(), "to " + asker.node()),
                    new OperatorException(
                            "not-yours",
                            "process " + guest + " belongs to user " + uid + ", and " + asker.key() + " to user "
                                    + asker.uid() + "; a process can invite only processes of its own user"));
        }
        return move(operator, guest, new Destination.Node(asker.node()), progress);
    }

    private JsonObject where(ProcessStatus asker) {
        JsonObject answer = report(asker.key(), "is", asker.node(), asker.key() + " is on " + asker.node());
        answer.addProperty("home", asker.key().home());
        answer.addProperty("residency", asker.residency().name());
        return answer;
    }

    private JsonObject move(ClusterOperator operator, ProcessKey process, Destination to, Progress progress)
            throws OperatorException, IOException {
        CompletableFuture<MoveResult> pendingResult = operator.move(process, to, MoveOrder.PLAIN);
        Optional<MoveResult> result = LocalReplies.awaitAtMost(pendingResult, PROGRESS_MILLIS);
        while (result.isEmpty()) {
            progress.send(progressLine(process));
            result = LocalReplies.awaitAtMost(pendingResult, PROGRESS_MILLIS);
        }
        return moveAnswer(process, to, result.get());
    }

    private static JsonObject progressLine(ProcessKey process) {
        JsonObject line = new JsonObject();
        line.addProperty("progress", process.toString());
        return line;
    }

    private JsonObject moveAnswer(ProcessKey process, Destination to, MoveResult result) throws OperatorException {
        String text = process + " " + result.describe();
        return switch (result) {
            case MoveResult.Moved moved -> report(process, "moved", moved.cost().to(), text);
            case MoveResult.Refused refused -> refusedAnswer(process, to, refused);
            case MoveResult.RolledBack back -> throw error("rolled-back", text);
            case MoveResult.Lost lost -> throw error("lost", text);
            case MoveResult.Ended ended -> throw error("ended", text);
        };
    }

    /**
     * Returns a successful answer if the process is already on the wanted node or on the best node. Otherwise, throws
     * the reason for the refusal.
     */
    private JsonObject refusedAnswer(ProcessKey process, Destination to, MoveResult.Refused refused)
            throws OperatorException {
        for (Reason reason : refused.reasons()) {
            if (ALREADY_THERE_CODES.contains(reason.code())) {
                String node = to instanceof Destination.Node target
                        ? target.name()
                        : locate(process).node();
                return report(process, "stays", node, process + " stays on " + node + ": " + reason.text());
            }
        }
        String code = refused.reasons().stream().map(Reason::code).findFirst().orElse("refused");
        throw error(code, process + " " + refused.describe());
    }

    private static JsonObject report(ProcessKey process, String outcome, String node, String text) {
        JsonObject json = new JsonObject();
        json.addProperty("ok", true);
        json.addProperty("outcome", outcome);
        json.addProperty("process", process.toString());
        json.addProperty("node", node);
        json.addProperty("text", shortened(PlainText.of(text)));
        return json;
    }

    private static OperatorException error(String code, String text) {
        return new OperatorException(code, shortened(text));
    }

    private static String shortened(String text) {
        return PlainText.shortened(text, MAX_TEXT_CHARS);
    }
}
