package org.fulcrum.runtime.cli.doctor;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.OwnAddress;
import org.fulcrum.runtime.member.socket.NodeStatus;
import org.fulcrum.runtime.security.Credentials;

/** Finds the other nodes of the local site, and runs a {@link PeerCheck} for each. */
record ClusterCheck(NodeConfig config, Credentials credentials, Consumer<Diagnosis> results) {
    private static final int MAX_PARALLEL_CHECKS = 16;

    /** Nobody accepts the connections of other nodes, so all of them must fit into the backlog. */
    private static final int BACKLOG = 1_024;

    void run(Optional<NodeStatus> status) {
        List<Seed> members = status.map(this::members).orElse(List.of());
        List<Seed> absent = absentNodes(members);
        if (status.isPresent() && members.isEmpty() && !absent.isEmpty()) {
            results.accept(Level.ERROR.of(
                    "cluster",
                    config.name() + " sees no other node",
                    "correct the errors below; nodes then find each other within 30 s"));
        } else if (members.isEmpty() && absent.isEmpty()) {
            results.accept(Level.NOTE.of(
                    "cluster",
                    "no other node is known, so ports, clocks and users were not compared",
                    "run `fulcrum join` on the other machines, or name a node: `fulcrum doctor HOST`"));
        }
        PeerCheck check = new PeerCheck(config, credentials, new UserComparison());
        Runnable checks = () -> Stream.concat(members.stream(), absent.stream())
                .gather(Gatherers.mapConcurrent(MAX_PARALLEL_CHECKS, check::run))
                .flatMap(List::stream)
                .forEach(results);
        whileListening(config.clusterPort(), () -> whileListening(config.streamPort(), checks));
    }

    /** Returns the stream ports of the nodes that the local node sees. Observers have no such port. */
    private List<Seed> members(NodeStatus status) {
        return status.nodes().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> !node.get("self").getAsBoolean()
                        && node.get("site").getAsString().equals(config.cluster()))
                .flatMap(node ->
                        Seed.parse(node.get("address").getAsString().replaceFirst(":([0-9]+)$", "[$1]"), 0).stream())
                .toList();
    }

    /**
     * Returns the stream ports of the seeds that are no members. A node that is alone also tries its former members.
     * Assumes that the two ports of these nodes have the same distance as the local ports.
     */
    private List<Seed> absentNodes(List<Seed> members) {
        List<Seed> candidates = new ArrayList<>(config.seeds());
        if (members.isEmpty()) {
            config.formerMembers().ifPresent(former -> candidates.addAll(former.read()));
        }
        int distance =
                config.clusterPort() == 0 || config.streamPort() == 0 ? 1 : config.streamPort() - config.clusterPort();
        List<Seed> absent = new ArrayList<>();
        for (Seed seed : candidates) {
            boolean self =
                    seed.port() == config.clusterPort() && OwnAddress.resolvesTo(seed.host(), config.bindAddress());
            if (!self
                    && Stream.concat(members.stream(), absent.stream())
                            .noneMatch(known -> OwnAddress.resolvesTo(seed.host(), known.host()))) {
                absent.add(new Seed(seed.host(), Math.clamp((long) seed.port() + distance, 1, 65_535)));
            }
        }
        return absent;
    }

    /** Listens in place of a node that is not running, so that other nodes can try the port. */
    private void whileListening(int port, Runnable action) {
        try (ServerSocket standIn = new ServerSocket()) {
            try {
                standIn.bind(new InetSocketAddress(config.bindAddress(), port), BACKLOG);
            } catch (BindException inUse) {
                // The node listens, or StartCheck has reported the port.
            }
            action.run();
        } catch (IOException noSocket) {
            throw new UncheckedIOException(noSocket);
        }
    }
}
