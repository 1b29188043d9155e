package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.FragHeader;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.relay.RelayHeader;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.MaxOneThreadPerSender;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Compares the sender of each message with the certificate of its connection, before any protocol of JGroups sees the
 * message. A mismatch closes the connection. Nodes of the local site may forward the messages of others. A person may
 * send only as a console, and the gateway of another site only for that site.
 */
final class SenderCheck extends MaxOneThreadPerSender {
    private final GroupTls tls;

    SenderCheck(GroupTls tls) {
        this.tls = tls;
    }

    @Override
    public boolean process(Message message, boolean outOfBand) {
        return accepts(message.getSrc(), List.of(message)) && super.process(message, outOfBand);
    }

    @Override
    public boolean process(MessageBatch batch, boolean outOfBand) {
        return accepts(batch.sender(), batch) && super.process(batch, outOfBand);
    }

    private boolean accepts(@Nullable Address sender, Iterable<Message> messages) {
        GroupSocket socket = GroupSocket.ofCurrentThread().orElseThrow();
        try {
            Identity peer = socket.peer();
            if (!peer.isNode() || !peer.site().equals(tls.credentials().self().site())) {
                for (Message message : messages) {
                    if (!Objects.equals(sender, message.getSrc()) || !maySend(peer, message)) {
                        throw new SSLPeerUnverifiedException(peer
                                + (peer.isNode()
                                        ? " may send only the news of its own site"
                                        : " is a person and can join only as a console, not as a node"));
                    }
                }
            }
            tls.reconnectAfterRenewal();
            return true;
        } catch (IOException refused) {
            socket.fail(refused);
            return false;
        }
    }

    /** Returns whether a person, or the gateway of another site, may send a message. */
    static boolean maySend(Identity peer, Message message) {
        return belongsTo(peer, message.getSrc())
                && (peer.isNode() || ConsoleAddress.matches(message.getSrc()))
                && message.getHeaders().values().stream().allMatch(header -> switch (header) {
                    case RelayHeader relay -> peer.isNode() && mayRelay(peer, relay);
                    case FragHeader fragment -> false; // fragments can contain a message with another sender
                    default -> true;
                });
    }

    /** News needs no headers of other protocols. Such headers would reach into the group of the local site. */
    private static boolean mayRelay(Identity gateway, RelayHeader relay) {
        boolean hasSender = relay.getType() == RelayHeader.DATA || relay.getOriginalSender() != null;
        return (!hasSender || belongsTo(gateway, relay.getOriginalSender()))
                && Stream.ofNullable(relay.originalHeaders())
                        .flatMap(Stream::of)
                        .filter(Objects::nonNull)
                        .allMatch(header -> header instanceof TpHeader
                                || header instanceof RelayHeader inner && mayRelay(gateway, inner));
    }

    private static boolean belongsTo(Identity peer, @Nullable Address address) {
        return address instanceof SiteUUID member && peer.site().equals(member.getSite());
    }
}
