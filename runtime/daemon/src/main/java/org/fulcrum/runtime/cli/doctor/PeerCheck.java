package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.cluster.group.PortProbe;
import org.fulcrum.runtime.cluster.message.Checkup;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.cluster.request.Checkups;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.membership.FramedRequests;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;

/** Compares this machine with one other node: ports in both directions, keys, clocks and users. Thread-safe. */
record PeerCheck(NodeConfig config, Credentials credentials, UserComparison users) {
    private static final long MAX_CLOCK_DIFFERENCE_MILLIS = 1_000;
    private static final String SYNCHRONIZE = "run `timedatectl set-ntp true` on both machines";

    /** Checks the node at a stream port. */
    List<Diagnosis> run(Seed port) {
        Identity peer;
        try {
            peer = PortProbe.identify(port, credentials).orElse(Identity.node(config.cluster(), port.host()));
        } catch (SSLException refused) {
            return List.of(Level.ERROR.of(
                    "key",
                    port.host() + ": " + refused.getMessage(),
                    "use the same key and cluster.name on both machines; if a date is the cause, " + SYNCHRONIZE));
        } catch (IOException closed) {
            return List.of(unreachable(port, String.valueOf(closed.getMessage())));
        }
        if (peer.equals(credentials.self())) {
            return List.of(Level.ERROR.of(
                    "config",
                    "the node at " + port.host() + " is also called " + peer.name(),
                    "set node.name to another name"));
        }
        try (RequestStream stream =
                FramedRequests.opener(credentials).open(new RequestStream.Endpoint(peer, port.host(), port.port()))) {
            return compare(stream, peer.name(), port);
        } catch (IOException refused) {
            return List.of(Level.ERROR.of(
                    "key",
                    peer.name() + " does not accept this node: " + refused.getMessage(),
                    "read the log and `fulcrum key status` there; if a date is the cause, " + SYNCHRONIZE));
        }
    }

    private List<Diagnosis> compare(RequestStream stream, String node, Seed port) {
        try {
            long askedMillis = System.currentTimeMillis();
            Checkup checkup = Checkups.ask(
                    stream, config.name(), config.clusterPort(), config.observer() ? 0 : config.streamPort());
            long leadMillis = checkup.clockLeadMillis(askedMillis, System.currentTimeMillis());
            return List.of(
                    outgoing(node, new Seed(port.host(), checkup.clusterPort())),
                    incoming(node, checkup),
                    keys(node, checkup),
                    clock(node, leadMillis),
                    users.compare(node, checkup.users()));
        } catch (IOException noAnswer) {
            return List.of(Level.WARNING.of(
                    "cluster",
                    node + " does not answer the checks: " + noAnswer.getMessage(),
                    "read the log of " + node));
        }
    }

    private static Diagnosis outgoing(String node, Seed clusterPort) {
        return Optional.of(clusterPort)
                .filter(port -> port.port() != 0)
                .flatMap(port -> PortProbe.obstacle(port, PortProbe.CONNECT_TIMEOUT))
                .map(cause -> unreachable(clusterPort, cause))
                .orElse(Diagnosis.ok("ports", "this machine reaches " + node));
    }

    private static Diagnosis unreachable(Seed port, String cause) {
        return Level.ERROR.of(
                "ports",
                "this machine cannot reach port " + port.port() + " of " + port.host() + ": " + cause,
                "start the node there, or " + firewallAdvice("there", port.port()));
    }

    private Diagnosis incoming(String node, Checkup checkup) {
        if (!checkup.askerAddress().equals(config.bindAddress())) {
            return Level.WARNING.of(
                    "ports",
                    node + " sees this machine as " + checkup.askerAddress() + ", so it could not try the ports on "
                            + config.bindAddress(),
                    "set bind.address to an address in the network of " + node + "; nodes cannot work through NAT");
        }
        return checkup.closedPorts().isEmpty()
                ? Diagnosis.ok("ports", node + " reaches this machine")
                : Level.ERROR.of(
                        "ports",
                        node + " cannot reach the ports " + checkup.closedPorts() + " of this machine",
                        firewallAdvice("here", checkup.closedPorts().getFirst()));
    }

    private static String firewallAdvice(String place, int port) {
        return "open the firewall %1$s, for example with `ufw allow %2$d/tcp` or `firewall-cmd --add-port=%2$d/tcp`"
                .formatted(place, port);
    }

    private Diagnosis keys(String node, Checkup checkup) {
        return checkup.fingerprint().equals(credentials.fingerprint())
                ? Diagnosis.ok("key", node + " has the same key")
                : Level.WARNING.of(
                        "key",
                        node + " has the key " + checkup.fingerprint() + ", but this machine has "
                                + credentials.fingerprint(),
                        "copy the newest key file to all nodes; see `fulcrum key status`");
    }

    private static Diagnosis clock(String node, long leadMillis) {
        return Math.abs(leadMillis) <= MAX_CLOCK_DIFFERENCE_MILLIS
                ? Diagnosis.ok("clock", node + " has the same time")
                : Level.WARNING.of(
                        "clock",
                        "the clock of %s is %.0f s %s, so the time jumps for a program that moves"
                                .formatted(node, Math.abs(leadMillis) / 1e3, leadMillis > 0 ? "ahead" : "behind"),
                        SYNCHRONIZE);
    }
}
