package org.fulcrum.runtime.node.requests;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.remotestart.CallerRights;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.scheduling.JobHosts;
import org.fulcrum.runtime.security.Caller;

/** The home node for a program that a launcher registers. */
sealed interface HomeChoice {
    /** Max number of nodes that are asked. Each may take 5 s, and the launcher waits 20 s. */
    int MAX_TRIES = 3;

    /**
     * The program starts on this node.
     *
     * @param isBest whether this node was chosen as the best node, so that the program needs no further placement
     * @param obstacle why the program cannot start on a better node
     */
    record ThisNode(boolean isBest, Optional<String> obstacle) implements HomeChoice {}

    /** The launcher must start the program on another node. */
    record OtherNode(String node, JobTicket ticket) implements HomeChoice {}

    /** Chooses the home node for a request {@code register}. */
    static HomeChoice of(ClusterOperator.MemberParts member, RequestFields fields, PeerCredentials caller, Caller user)
            throws OperatorException {
        Optional<ClusterOperator.NodeParts> node = member.nodeParts();
        if (node.isEmpty()) {
            if (fields.optionalText("nodes").isPresent()) {
                throw new OperatorException("observer", member.self() + " runs no programs");
            }
            return new ThisNode(false, Optional.empty());
        }
        if (fields.optionalText("nodes").isPresent()) {
            return PartChoice.of(node.get(), NodeVerbs.index(member), fields, caller);
        }
        if (node.get().jobs().starts().isInNetwork(caller.pid())) {
            return new ThisNode(
                    fields.optionalText("home").equals(Optional.of("chosen")),
                    fields.optionalText("home")
                            .filter("best"::equals)
                            .map(_ -> "it belongs to a job with a job network"));
        }
        boolean bestByDefault = node.get().jobRules().get().bestHomeByDefault() && !hasOwnPlacement(fields, caller);
        return switch (fields.optionalText("home").orElse(bestByDefault ? "best" : "here")) {
            case "here" -> new ThisNode(false, Optional.empty());
            case "chosen" -> new ThisNode(true, Optional.empty());
            case "best" ->
                node.get().slurm().isBound(caller.pid())
                        ? new ThisNode(false, fields.optionalText("home").map(_ -> "it belongs to a Slurm job"))
                        : best(member, node.get().jobHosts(), caller, user);
            default -> throw new OperatorException("bad-request", "\"home\" must be best, here or chosen");
        };
    }

    /** Returns true for {@code --best}, {@code --no-auto}, and for an MPI rank, which needs the daemon of its node. */
    private static boolean hasOwnPlacement(RequestFields fields, PeerCredentials caller) {
        return fields.optionalText("best").isPresent()
                || fields.optionalText("auto").isPresent()
                || ProcFs.environment(caller.pid()).containsKey("PMIX_RANK");
    }

    private static HomeChoice best(
            ClusterOperator.MemberParts member, JobHosts hosts, PeerCredentials caller, Caller user) {
        Map<String, String> refusals = new LinkedHashMap<>();
        try {
            JobOwner owner = CallerRights.of(caller);
            while (refusals.size() < MAX_TRIES) {
                String node = hosts.selectHome(refusals.keySet());
                if (node.equals(member.self())) {
                    break;
                }
                try {
                    return new OtherNode(
                            node, LocalReplies.await(member.requests().requestJob(node, owner, user)));
                } catch (OperatorException refused) {
                    refusals.put(node, String.valueOf(refused.getMessage()));
                }
            }
        } catch (OperatorException impossible) {
            refusals.put(member.self(), String.valueOf(impossible.getMessage()));
        }
        return new ThisNode(refusals.isEmpty(), refusals.values().stream().findFirst());
    }
}
