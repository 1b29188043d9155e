package org.fulcrum.runtime.mailbox;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * Direct connections that the runtime has made for processes of this node. Each connection is stored until its process
 * takes it (postal/README.md, "The express lane").
 *
 * <p>A mailbox has one incoming slot per sender and one outgoing slot per receiver. A connection has a name: the name
 * of the process's mailbox, a dot, {@code i} or {@code o}, and the number of the incoming or outgoing slot.
 * Thread-safe.
 */
public final class Connections {
    /** Part of a connection's name between the mailbox's name and the number of an incoming slot. */
    static final String INCOMING = ".i";

    /** Part of a connection's name between the mailbox's name and the number of an outgoing slot. */
    static final String OUTGOING = ".o";

    /**
     * Max number of incoming and of outgoing slots that can have direct connections. The runtimes carry the messages of
     * all further slots.
     */
    static final int MAX_SLOTS = 384;

    /** A connection that waits for its process. */
    interface Offer {
        /**
         * Gives the connection to its process.
         *
         * @param sendDescriptor sends a copy of the given descriptor to the process, and returns true on success
         * @return true if the process now has the connection
         */
        boolean give(IntPredicate sendDescriptor);
    }

    private final Map<String, Offer> offers = new ConcurrentHashMap<>();

    /** Stores a connection under a name. An earlier connection of this name is replaced. */
    void offer(String name, Offer offer) {
        offers.put(name, offer);
    }

    /** Removes a connection, unless its process is taking it at this moment. */
    void withdraw(String name, Offer offer) {
        offers.remove(name, offer);
    }

    /**
     * Gives a process the connection that is stored under a name. Returns false if there is none, or if the process did
     * not receive the connection.
     *
     * @param name name of the connection; the caller must have checked that the mailbox in this name belongs to the
     *     process
     * @param sendDescriptor sends the descriptor, as in {@link Offer#give}
     */
    public boolean give(String name, IntPredicate sendDescriptor) {
        Offer offer = offers.remove(name);
        return offer != null && offer.give(sendDescriptor);
    }
}
