package org.fulcrum.runtime.cli.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.cluster.group.PortProbe;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.cluster.request.Checkups;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.membership.FramedRequests;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;

/**
 * The configuration with which this machine joins a cluster.
 *
 * @param text new content of the configuration file
 * @param changed whether the file has another content now
 * @param isFirst whether this machine is the first of the cluster
 */
public record JoinPlan(String text, NodeConfig config, boolean changed, boolean isFirst) {
    /** The port for metrics follows cluster.port, stream.port and site.port. */
    private static final int METRICS_PORT_DISTANCE = 3;

    private static final String NEW_FILE = """
    # The configuration of this node. `fulcrum node --help` lists the keys.
    """;

    /**
     * Returns the plan, after checking that the first machine answers with the same key. Does not change the file.
     *
     * @throws InvalidFileException if the configuration or the key is unusable
     * @throws IOException if the first machine cannot be reached
     */
    public static JoinPlan of(Path file, Seed first) throws InvalidFileException, IOException {
        ConfigText before = new ConfigText(Files.exists(file) ? TextFile.read(file) : NEW_FILE);
        Optional<String> bound =
                before.value("bind.address").filter(address -> !address.matches("|auto|localhost|127\\..*|::1"));
        Optional<String> own = FirstAddress.ifLocal(first.host(), bound);
        ConfigText after = before.with("seeds", new Seed(own.orElse(first.host()), first.port()).toString())
                .with("bind.address", own.or(() -> bound).orElse("auto"));
        if (first.port() != Seed.DEFAULT_PORT
                && before.value("cluster.port")
                        .or(() -> before.value("stream.port"))
                        .isEmpty()) {
            after = after.with("cluster.port", String.valueOf(first.port()))
                    .with("stream.port", String.valueOf(first.port() + 1));
        }
        if (!Files.exists(file)) {
            after = after.with("metrics.port", String.valueOf(first.port() + METRICS_PORT_DISTANCE));
        }
        if (own.isEmpty()) {
            requireOpen(first);
        }
        NodeConfig config = ConfigFile.parse(file, after.text());
        Credentials credentials = credentials(file, config, first, own.isPresent());
        if (own.isEmpty()) {
            requireSameCluster(file, first, credentials);
            requireClusterPort(first, config, credentials);
        } else if (config.clusterPort() != first.port()) {
            throw new InvalidFileException(
                    file,
                    "cluster.port is %1$d; run `fulcrum join %2$s:%1$d` on all machines"
                            .formatted(config.clusterPort(), first.host()));
        }
        return new JoinPlan(after.text(), config, !after.equals(before), own.isPresent());
    }

    /**
     * Both ports of a node show the same certificate. Only the stream port answers a checkup, which would disturb the
     * other port. So a port is asked only if the same node also listens one port below.
     */
    private static void requireClusterPort(Seed first, NodeConfig config, Credentials credentials) throws IOException {
        int clusterPort = first.port();
        try {
            if (first.port() == Seed.DEFAULT_PORT) {
                return;
            }
            Optional<Identity> node = PortProbe.identify(new Seed(first.host(), first.port() - 1), credentials);
            if (node.equals(PortProbe.identify(first, credentials))) {
                Identity peer = node.orElse(Identity.node(config.cluster(), first.host()));
                try (RequestStream stream = FramedRequests.opener(credentials)
                        .open(new RequestStream.Endpoint(peer, first.host(), first.port()))) {
                    clusterPort = Checkups.ask(stream, config.name(), 0, 0).clusterPort();
                }
            }
        } catch (IOException noStreamPort) {
            return;
        }
        if (clusterPort != first.port()) {
            throw new IOException(
                    first.port() + " is the stream port of " + first.host() + "; use port " + clusterPort);
        }
    }

    private static void requireOpen(Seed first) throws IOException {
        Optional<String> obstacle = PortProbe.obstacle(first, PortProbe.CONNECT_TIMEOUT);
        if (obstacle.isPresent()) {
            throw new IOException(
                    "cannot reach port %d of %s: %s; run `fulcrum join` there first, and open the port in its firewall"
                            .formatted(first.port(), first.host(), obstacle.get()));
        }
    }

    private static Credentials credentials(Path file, NodeConfig config, Seed first, boolean isFirst)
            throws InvalidFileException {
        if (config.security().availableKeys().isEmpty()) {
            Path key = ClusterKey.DEFAULT_FILE;
            throw new InvalidFileException(
                    key,
                    "the key of the cluster is missing; "
                            + (isFirst
                                    ? "create it with `fulcrum key new`"
                                    : "copy it with `scp -p %s:%s %s`".formatted(first.host(), key, key))
                            + (DefaultPaths.uid() == 0
                                    ? ""
                                    : "; for the node of the whole machine, run `fulcrum join` as root"));
        }
        try {
            return config.credentials();
        } catch (IOException unusable) {
            throw new InvalidFileException(file, String.valueOf(unusable.getMessage()));
        }
    }

    private static void requireSameCluster(Path file, Seed first, Credentials credentials)
            throws InvalidFileException, IOException {
        try {
            if (PortProbe.identify(first, credentials).equals(Optional.of(credentials.self()))) {
                throw new InvalidFileException(
                        file,
                        "the first machine is also called " + credentials.self().name()
                                + "; change the host name, or set node.name");
            }
        } catch (SSLException refused) {
            throw new InvalidFileException(file, "cannot join " + first.host() + ": " + refused.getMessage());
        } catch (IOException silent) {
            throw new IOException(
                    first + " is open, but no node answers: " + silent.getMessage() + "; run `fulcrum doctor` there",
                    silent);
        }
    }
}
