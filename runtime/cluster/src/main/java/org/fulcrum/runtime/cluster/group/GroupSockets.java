package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.function.Predicate;
import org.jgroups.util.DefaultSocketFactory;

/**
 * Creates the sockets of a channel. The factories of JGroups are not used: with them, the one thread that sends and the
 * one that accepts wait for peers, so a single frozen peer would silence this member.
 */
final class GroupSockets extends DefaultSocketFactory {
    private final Optional<GroupTls> tls;
    private final Predicate<InetAddress> mayBeSilent;

    /** Creates the factory. {@code tls} is empty with {@code security=off}. */
    GroupSockets(Optional<GroupTls> tls, Predicate<InetAddress> mayBeSilent) {
        this.mayBeSilent = mayBeSilent;
        this.tls = tls;
    }

    @Override
    public Socket createSocket(String service) {
        return new GroupSocket(tls, mayBeSilent);
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new GroupPort(() -> new GroupSocket(tls, mayBeSilent));
    }
}
