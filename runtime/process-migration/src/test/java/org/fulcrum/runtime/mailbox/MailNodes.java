package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.StreamServer;

/** Runs the post offices of several nodes on one machine, with real streams between them and mailboxes in files. */
final class MailNodes implements AutoCloseable {
    static final int USER = 0;
    private static final ClusterKey KEY = ClusterKey.create();

    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final Map<Integer, String> hosts = new ConcurrentHashMap<>();
    private final Path directory;

    MailNodes(Path directory, String... names) throws IOException {
        this.directory = directory;
        for (String name : names) {
            Node unusedNode = add(name);
        }
    }

    /** One node with its stream port, its mailboxes and its post office. */
    final class Node implements MailboxLocator {
        final StreamServer server;
        final Mailboxes mailboxes;
        private final String name;
        private PostOffice office;

        private Node(String name) throws IOException {
            this.name = name;
            server = new StreamServer(
                    InetAddress.getLoopbackAddress(), 0, Credentials.of(KEY, Identity.node("a", name)));
            mailboxes = new Mailboxes(directory.resolve(name), name, "a");
            Path unusedDirectory = mailboxes.userDirectory(USER, USER);
            office = new PostOffice(name, "127.0.0.1", mailboxes, server, this);
        }

        Path file(Address owner) {
            return mailboxes.file(owner, USER);
        }

        /** Returns the directory of the user's mailboxes. */
        Path mailboxDirectory() {
            return directory.resolve(name).resolve(Mailboxes.DIRECTORY).resolve(Integer.toString(USER));
        }

        MailboxSearch search(Address sender, Address receiver) {
            return new MailboxSearch(office, office.query(sender, receiver, USER));
        }

        List<MailLane> lanes() {
            return office.lanes();
        }

        void stop() {
            office.close();
        }

        void start() throws IOException {
            office = new PostOffice(name, "127.0.0.1", mailboxes, server, this);
        }

        @Override
        public MailboxLocation ask(String node, MailboxQuery query) throws OperatorException {
            if (!nodes.containsKey(node)) {
                throw new OperatorException("unknown-node", node + " is off");
            }
            return node(node).office.answer(query);
        }

        @Override
        public Optional<String> nodeOf(int pid) {
            return Optional.of(hosts.getOrDefault(pid, name));
        }

        @Override
        public List<String> siteNodes() {
            return List.copyOf(nodes.keySet());
        }
    }

    Node add(String name) throws IOException {
        Node node = new Node(name);
        nodes.put(name, node);
        return node;
    }

    Node node(String name) {
        return Optional.ofNullable(nodes.get(name)).orElseThrow();
    }

    /** Lets the home node of a process name a host as the place of that process. */
    void setHost(Address owner, String host) {
        hosts.put(owner.pid(), host);
    }

    void switchOff(String name) {
        Node node = node(name);
        nodes.remove(name);
        node.stop();
        node.server.close();
    }

    @Override
    public void close() {
        nodes.values().forEach(n -> {
            n.stop();
            n.server.close();
        });
    }
}
