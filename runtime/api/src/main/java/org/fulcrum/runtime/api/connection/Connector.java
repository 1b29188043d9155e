package org.fulcrum.runtime.api.connection;

import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.OperatorException;

/**
 * Connects a console to a cluster. The console joins as an observer: a member that has the rights of its user's role,
 * but runs no processes. The runtime implements this interface. A console gets the implementation from {@link #find()},
 * and uses no package of the runtime except api.
 */
public interface Connector {
    /**
     * Joins the cluster. Blocks until another member has sent its first report: at most 10 s, or 5 min if the console
     * has reached a member.
     *
     * @param progress receives what the console is waiting for, as a text for people
     * @throws OperatorException {@code no-seed} if no seed answered in time. {@code cannot-bind} if the address or port
     *     cannot be used. {@code bad-seed} if a seed is not written as host or host[port]. {@code bad-key} if the key
     *     is missing or unusable
     */
    Connection connect(ConnectionSettings settings, Consumer<String> progress) throws OperatorException;

    /** Joins the cluster without reporting the progress. */
    default Connection connect(ConnectionSettings settings) throws OperatorException {
        return connect(settings, _ -> {});
    }

    /**
     * Connects to the local socket of a node through ssh, without joining. Blocks during the login, at most 2 min.
     *
     * @param login {@code [USER@]HOST[:SOCKET]}
     * @throws OperatorException {@code no-login} if ssh fails. {@code no-node} if no node answers there
     */
    Connection connectAt(String login) throws OperatorException;

    /** Returns the connector of the runtime on the class path. */
    static Connector find() {
        return ServiceLoader.load(Connector.class, Connector.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no Fulcrum runtime on the class path"));
    }
}
