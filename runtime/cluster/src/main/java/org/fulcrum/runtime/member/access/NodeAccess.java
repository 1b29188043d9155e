package org.fulcrum.runtime.member.access;

import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.request.AccessControl;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.membership.ClusterState;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.RoleResolver;

/**
 * Checks and audits the requests of a node.
 *
 * @param people gives callers their roles
 * @param clusterState knows the owners of processes on other nodes
 */
public record NodeAccess(RoleResolver people, AuditLog log, ClusterState clusterState) implements AccessControl {
    /** Codes of the errors that mean a lack of permission. */
    private static final Set<String> DENIALS =
            Set.of("not-root", "not-yours", "privileged", "forbidden", "not-a-node", "other-site");

    @Override
    public Caller verify(Identity peer, Caller claimed) {
        return people.remoteCaller(peer, claimed);
    }

    @Override
    public void check(String node, Envelope request) throws OperatorException {
        Operation operation = Operation.of(node, request.question());
        request.caller().require(operation.action());
        Optional<Integer> owner = operation.process().flatMap(this::reportedOwner);
        if (owner.isPresent()) {
            request.caller().requireControlOf(operation.process().orElseThrow(), owner.get());
        }
    }

    @Override
    public void audit(Identity origin, String node, Envelope request, ControlMessage.Answer answer) {
        Operation operation = Operation.of(node, request.question());
        AuditLog.Outcome outcome = switch (answer) {
            case ControlMessage.ErrorAnswer error -> failure(error.code(), error.text());
            case ControlMessage.ResultAnswer(long _, MoveResult move) ->
                new AuditLog.Outcome(move.succeeded() ? "done" : "failed", "", move.describe());
            default -> AuditLog.Outcome.DONE;
        };
        if (operation.action().isOrder() || DENIALS.contains(outcome.code())) {
            log.add(request.caller(), origin, operation, ownerName(operation), outcome);
        }
    }

    /** Audits a local operation that was no {@link Envelope}. */
    public void auditSuccess(Caller caller, Operation operation) {
        log.add(caller, people.self(), operation, ownerName(operation), AuditLog.Outcome.DONE);
    }

    /** Audits a local operation that has failed before it became a {@link Envelope}. Returns the error. */
    public OperatorException auditFailure(Caller caller, Operation operation, OperatorException error) {
        log.add(
                caller,
                people.self(),
                operation,
                ownerName(operation),
                failure(error.code(), String.valueOf(error.getMessage())));
        return error;
    }

    /** Returns what a local user may see. */
    public Visibility viewOf(Caller caller) {
        return new Visibility(caller, people.isViewer(caller.uid()));
    }

    private static AuditLog.Outcome failure(String code, String text) {
        return new AuditLog.Outcome(DENIALS.contains(code) ? "denied" : "failed", code, text);
    }

    private Optional<Integer> reportedOwner(ProcessKey process) {
        return clusterState.homeReport(process.home(), process.pid()).map(HomeReport::uid);
    }

    /** A local process may be too new for a report, or not be managed. */
    private Optional<String> ownerName(Operation operation) {
        return operation
                .process()
                .flatMap(process -> clusterState
                        .homeReport(process.home(), process.pid())
                        .map(HomeReport::user)
                        .or(() -> process.home().equals(people.self().name())
                                ? ProcFs.realId(process.pid(), "Uid")
                                        .map(uid -> people.localUser(uid).name())
                                : Optional.empty()));
    }
}
