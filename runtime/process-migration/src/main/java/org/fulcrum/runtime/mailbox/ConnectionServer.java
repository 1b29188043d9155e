package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.linux.net.LocalConnection;
import org.fulcrum.runtime.linux.net.LocalSocket;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the processes at home their direct connections to other nodes, through a Unix socket. The socket is next to the
 * mailbox directories of the users. A process sends the name of a connection, and receives one byte with a descriptor.
 * If there is no such connection, the process receives nothing. Processes that are away ask their host instead
 * (guest/running/MailCalls).
 */
final class ConnectionServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionServer.class);
    static final String NAME = "connections"; // native-btl/dicom/connection.c contains the same text
    private static final int IDLE_MILLIS = 1_000;

    private final Mailboxes mailboxes;
    private final LocalSocket socket;
    private volatile boolean closed;

    ConnectionServer(Mailboxes mailboxes) throws IOException {
        this.mailboxes = mailboxes;
        socket = LocalSocket.listen(mailboxes.directory().resolve(NAME));
        Thread.ofPlatform().daemon().name("connections").start(this::acceptCallers);
    }

    private void acceptCallers() {
        while (!closed) {
            try {
                LocalConnection caller = socket.accept(IDLE_MILLIS);
                Thread.ofPlatform()
                        .daemon()
                        .name("connection of " + caller.peer().pid())
                        .start(() -> serve(caller));
            } catch (IOException e) {
                if (!closed) {
                    LOG.warn(
                            LogEvent.MAILBOX_ERROR, "processes get no direct connections any more: {}", e.getMessage());
                }
                return;
            }
        }
    }

    private void serve(LocalConnection caller) {
        try (caller) {
            String name = caller.readLine().orElse("");
            boolean allowed = Address.parse(name.substring(0, Math.max(0, name.lastIndexOf('.'))))
                    .filter(owner -> mailboxes
                            .owners()
                            .isOwn(mailboxes.owners().keyOf(caller.peer().pid()), owner))
                    .isPresent();
            if (!allowed || !mailboxes.connections(caller.peer().uid()).give(name, caller::sendDescriptor)) {
                LOG.debug(
                        "refused to give process {} the connection {}",
                        caller.peer().pid(),
                        name);
            }
        } catch (IOException gone) {
            LOG.debug(
                    "lost process {} while it asked for a connection: {}",
                    caller.peer().pid(),
                    gone.getMessage());
        }
    }

    @Override
    public void close() {
        closed = true;
        socket.close();
    }
}
