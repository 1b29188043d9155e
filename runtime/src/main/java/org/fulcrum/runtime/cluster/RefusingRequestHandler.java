package org.fulcrum.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.job.JobOwner;
import org.fulcrum.runtime.job.JobTicket;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;

/**
 * Refuses all requests with the same error.
 *
 * @param code code of the error
 * @param text text of the error
 */
record RefusingRequestHandler(String code, String text) implements PeerRequestHandler {
    @Override
    public Verdict explain(int pid, Optional<Destination> to, int uid) throws OperatorException {
        throw refusal();
    }

    @Override
    public CompletableFuture<MoveResult> move(int pid, Destination to, MoveOrder order, int uid)
            throws OperatorException {
        throw refusal();
    }

    @Override
    public ProcessTerms changeTerms(int pid, ProcessTerms.Change change, int uid) throws OperatorException {
        throw refusal();
    }

    @Override
    public NodeAvailability changeAvailability(NodeAvailability.Order order, String reason, String by, int uid)
            throws OperatorException {
        throw refusal();
    }

    @Override
    public DrainPlan planDrain(int uid) throws OperatorException {
        throw refusal();
    }

    @Override
    public Reservation.Reply reserve(Reservation.Request request) throws OperatorException {
        throw refusal();
    }

    @Override
    public List<FileIdentity.Match> compareFiles(SiteUser user, List<FileIdentity> files) throws OperatorException {
        throw refusal();
    }

    @Override
    public JobTicket admitJob(JobOwner owner) throws OperatorException {
        throw refusal();
    }

    @Override
    public boolean acceptsGuestsOf(String site) {
        return false;
    }

    @Override
    public MailboxLocation findMailbox(MailboxQuery query) throws OperatorException {
        throw refusal();
    }

    @Override
    public boolean mayAskForMailbox(String site, MailboxQuery query) {
        return false;
    }

    @Override
    public Optional<String> hostOf(int pid) {
        return Optional.empty();
    }

    private OperatorException refusal() {
        return new OperatorException(code, text);
    }
}
