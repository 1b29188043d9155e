package org.fulcrum.runtime.node.operator;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.remotestart.JobTickets;
import org.fulcrum.runtime.security.Identity;

/**
 * Decides whether a caller on another node may start a job on this node. Thread-safe.
 *
 * @param self name of this node
 * @param rules settings of this node
 * @param tickets opens the stream port for one job of an owner, whose caller is on the given node
 */
public record JobAdmission(String self, Supplier<JobRules> rules, JobTickets tickets) {
    /** Returns a ticket, or throws the error {@code job-refused} with the reason. */
    JobTicket admit(JobOwner owner, Identity callerNode, NodeAvailability availability) throws OperatorException {
        Optional<String> refusal =
                availability.isOpen() ? rules.get().refusal(owner.uid()) : Optional.of("is cordoned or drained");
        if (refusal.isPresent()) {
            throw new OperatorException("job-refused", self + " " + refusal.get());
        }
        return tickets.expect(owner, callerNode, OptionalInt.empty());
    }
}
