package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.wire.Frames;

/**
 * Finds one mailbox and connects to its node. Starts at the node where the mailbox was last, or else at the home node
 * of its owner. Follows the answers from node to node. Not thread-safe.
 */
final class MailboxSearch {
    /** Max number of nodes that one search asks. If the mailbox keeps moving, the caller starts a new search later. */
    private static final int MAX_HOPS = 4;

    private final PostOffice office;
    private final MailboxQuery query;
    private Optional<String> lastNode = Optional.empty();

    MailboxSearch(PostOffice office, MailboxQuery query) {
        this.office = office;
        this.query = query;
    }

    /** Result of a search: a stream to the mailbox's node, or the reason why there is no stream. */
    record SearchResult(Optional<SocketBytes> stream, MailboxLocation.Code code) {}

    /** Searches for the mailbox and connects to its node. */
    SearchResult find() {
        String node = lastNode.orElse(query.receiver().home());
        lastNode = Optional.empty();
        for (int hop = 0; hop < MAX_HOPS; hop++) {
            MailboxLocation location;
            try {
                location = office.ask(node, query);
            } catch (OperatorException unreachable) {
                break;
            }
            switch (location.code()) {
                case HERE -> {
                    return connect(node, location);
                }
                case ELSEWHERE -> node = location.node();
                case UNKNOWN -> {
                    if (node.equals(query.receiver().home())) {
                        return notFound(MailboxLocation.Code.UNKNOWN);
                    }
                    node = query.receiver().home();
                }
                case ENDED -> {
                    return notFound(MailboxLocation.Code.ENDED);
                }
            }
        }
        return notFound(MailboxLocation.Code.UNKNOWN);
    }

    private SearchResult connect(String node, MailboxLocation location) {
        try {
            SocketBytes stream = new SocketBytes(office.server()
                    .client()
                    .open(location.host(), location.port(), location.token(), Frames.PURPOSE_MAIL));
            lastNode = Optional.of(node);
            return new SearchResult(Optional.of(stream), MailboxLocation.Code.HERE);
        } catch (IOException unreachable) {
            return notFound(MailboxLocation.Code.UNKNOWN);
        }
    }

    private static SearchResult notFound(MailboxLocation.Code code) {
        return new SearchResult(Optional.empty(), code);
    }
}
