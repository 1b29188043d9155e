package org.fulcrum.runtime.wire;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.security.Identity;

/**
 * The tickets that a node has issued. Other nodes receive the token of a ticket: {@code NUMBER@ISSUER}. The number has
 * 128 random bits. The issuer is the identity that the client must find at the stream port. Thread-safe.
 */
final class Tickets {
    private static final int NUMBER_BYTES = 16;

    /**
     * Permission to open a connection.
     *
     * @param holder the only peer that may use the ticket; empty if the acceptor itself authenticates the peer
     */
    record Ticket(int purpose, Optional<Identity> holder, long expiresNanos, boolean reusable, Acceptor acceptor) {
        static Ticket once(int purpose, Optional<Identity> holder, long lifeMillis, Acceptor acceptor) {
            return new Ticket(purpose, holder, System.nanoTime() + lifeMillis * 1_000_000, false, acceptor);
        }

        boolean expired() {
            return !reusable && expiresNanos - System.nanoTime() < 0;
        }
    }

    private final Map<String, Ticket> byNumber = new HashMap<>();
    private final SecureRandom random = new SecureRandom();
    private final boolean checksHolders;

    /** Creates an empty table. With {@code security=off} peers have no identity, and holders cannot be checked. */
    Tickets(boolean checksHolders) {
        this.checksHolders = checksHolders;
    }

    static String token(String number, Identity issuer) {
        return number + "@" + issuer;
    }

    static String numberOf(String token) {
        return token.split("@", 2)[0];
    }

    /** Stores a ticket, and returns its number. */
    synchronized String add(Ticket ticket) {
        byte[] bytes = new byte[NUMBER_BYTES];
        random.nextBytes(bytes);
        String number = HexFormat.of().formatHex(bytes);
        byNumber.values().removeIf(Ticket::expired);
        byNumber.put(number, ticket);
        return number;
    }

    synchronized void remove(String number) {
        byNumber.remove(number);
    }

    /** Uses a ticket. After an attempt of another peer, the ticket remains valid for its holder. */
    synchronized Acceptor redeem(String number, int purpose, Optional<Identity> peer) throws StreamRefused {
        Ticket ticket = byNumber.get(number);
        if (ticket != null && checksHolders && !ticket.holder().equals(peer)) {
            throw new StreamRefused("the ticket was not issued to "
                    + peer.map(Identity::toString).orElse("a peer without a certificate"));
        }
        if (ticket != null && !ticket.reusable()) {
            remove(number);
        }
        if (ticket == null || ticket.purpose() != purpose || ticket.expired()) {
            throw new StreamRefused("the ticket is unknown, used or expired");
        }
        return ticket.acceptor();
    }
}
