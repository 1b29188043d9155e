package org.fulcrum.runtime.job;

import java.net.InetAddress;

/** The other end of a connection that leaves its job. */
public sealed interface OutsidePeer {
    /** Returns the word that lists this peer in {@code network.reset}. */
    String word();

    /** A TCP port. */
    record Tcp(InetAddress address, int port) implements OutsidePeer {
        @Override
        public String word() {
            String host = address.getHostAddress();
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** A Unix socket with a path. */
    record Unix(String path) implements OutsidePeer {
        @Override
        public String word() {
            return path;
        }
    }
}
