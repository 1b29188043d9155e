package org.fulcrum.runtime.cluster.request;

import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;

/**
 * Decides which questions the holder of a certificate may send, whatever role its caller has.
 *
 * @param credentials the credentials of this node
 */
record PeerRights(Credentials credentials, MemberDirectory directory, PeerRequestHandler handler) {
    /** Refuses a question with the code {@code forbidden}, {@code not-a-node} or {@code other-site}. */
    void check(Identity peer, ControlMessage.Question question) throws OperatorException {
        if (credentials.isForbidden(peer)) {
            throw new OperatorException(
                    "forbidden", peer + " is forbidden; see `fulcrum key status` and people.viewer");
        }
        if (!peer.isNode() && question instanceof ControlMessage.NodeQuestion) {
            throw new OperatorException("not-a-node", "only nodes may send this request, but " + peer + " is a person");
        }
        if (question instanceof ControlMessage.ReserveQuestion q
                && !peer.equals(
                        Identity.node(q.request().site(), q.request().process().home()))) {
            throw new OperatorException("forbidden", peer + " may reserve places only for its own processes");
        }
        if (!peer.site().equals(credentials.self().site()) && !(ownsItsName(peer) && isOpenTo(peer.site(), question))) {
            throw new OperatorException(
                    "other-site",
                    "site " + peer.site()
                            + " may ask this node only about processes that run at that site or belong to it");
        }
    }

    /** The CA of another site can issue a certificate with the name of any node. */
    private boolean ownsItsName(Identity peer) {
        return !directory.isNameOfLocalNode(peer.name())
                && siteOf(peer.name()).map(peer.site()::equals).orElse(true);
    }

    private boolean isOpenTo(String site, ControlMessage.Question question) {
        return switch (question) {
            case ControlMessage.ReserveQuestion q -> true; // the admission of guests decides
            case ControlMessage.RequestQuestion q -> isOpenTo(site, q.request());
            case ControlMessage.FilesQuestion q -> q.user().site().equals(site) && handler.acceptsGuestsOf(site);
            case ControlMessage.ListsQuestion q -> handler.isAttached(site);
            case ControlMessage.MailQuestion q -> handler.mayAskForMailbox(site, q.query());
            default -> false;
        };
    }

    private boolean isOpenTo(String site, NodeRequest<?> request) {
        return switch (request) {
            case ProcessRequest.ExplainProcess r -> mayMove(site, r.pid(), r.to());
            case ProcessRequest.MigrateProcess r ->
                !r.order().allowsCpuMismatch() && mayMove(site, r.pid(), Optional.of(r.to()));
            case NodeRequest.ListPartners r -> !r.ofOtherSites() && handler.isAttached(site);
            default -> false;
        };
    }

    /**
     * A site may move its guests between its nodes, and send them back. A third site needs the owner's consent. An
     * unknown node may be at a third site. The choice of {@code best} respects the owner's terms.
     */
    private boolean mayMove(String site, int pid, Optional<Destination> destination) {
        boolean toThirdSite = destination.orElse(null) instanceof Destination.Node(String to)
                && siteOf(to)
                        .map(its -> !its.equals(site)
                                && !its.equals(credentials.self().site()))
                        .orElse(true);
        return handler.findProcess(pid)
                .filter(process -> !toThirdSite || process.terms().otherSites())
                .flatMap(process -> siteOf(process.node()))
                .equals(Optional.of(site));
    }

    private Optional<String> siteOf(String node) {
        Identity self = credentials.self();
        return node.equals(self.name())
                ? Optional.of(self.site())
                : directory.identity(node).map(Identity::site);
    }
}
