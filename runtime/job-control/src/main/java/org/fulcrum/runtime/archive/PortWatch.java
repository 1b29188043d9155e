package org.fulcrum.runtime.archive;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.cluster.group.PortProbe;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Tries the stream ports of nodes that have left the view without a farewell. If a machine refuses the connection, its
 * runtime is certainly dead. No answer proves nothing. Only one thread may call {@link #update}, which does not block.
 */
final class PortWatch {
    private final Set<String> probing = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> refusedIncarnations = new ConcurrentHashMap<>();

    /** Starts an attempt for each silent node that has none under way. */
    void update(SiteView site) {
        site.inView().forEach(refusedIncarnations::remove);
        site.nodes()
                .filter(row -> !site.inView().contains(row.name()) && row.ageMillis() >= SiteView.RECENT_MILLIS)
                .map(MemberTable.Row::report)
                .filter(node -> !isRefused(node.name(), node.incarnation()) && probing.add(node.name()))
                .forEach(node -> Thread.ofVirtual().name("port watch").start(() -> probe(node)));
    }

    /** Returns whether the machine of a node has refused a connection after the last news of an incarnation. */
    boolean isRefused(String node, long incarnation) {
        return refusedIncarnations.getOrDefault(node, -1L) >= incarnation;
    }

    private void probe(NodeReport node) {
        int colon = node.address().lastIndexOf(':');
        try (Socket socket = new Socket()) {
            InetSocketAddress port = new InetSocketAddress(
                    node.address().substring(0, colon),
                    Integer.parseInt(node.address().substring(colon + 1)));
            socket.connect(port, (int) PortProbe.CONNECT_TIMEOUT.toMillis());
        } catch (ConnectException refused) {
            refusedIncarnations.put(node.name(), node.incarnation());
        } catch (IOException noAnswer) {
            // the next update tries again
        } finally {
            probing.remove(node.name());
        }
    }
}
