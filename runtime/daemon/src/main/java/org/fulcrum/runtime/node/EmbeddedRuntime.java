package org.fulcrum.runtime.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.archive.PolledLosses;
import org.fulcrum.runtime.cluster.group.GroupSettings;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.cluster.request.AccessControl;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.member.config.OwnAddress;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.ObserverReport;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.node.ssh.SshConnection;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.scheduling.PolicyKeeper;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SecuritySettings;

/**
 * The runtime inside a console. The console is an observer: it has no engine and no local socket, and runs no
 * processes.
 */
public final class EmbeddedRuntime implements Connector {
    private static final long SEED_TIMEOUT_MILLIS = 10_000;
    private static final long REPORT_TIMEOUT_MILLIS = 300_000;
    private static final long POLL_MILLIS = 50;

    /** Creates the runtime. The service loader calls this constructor. */
    public EmbeddedRuntime() {}

    @Override
    public Connection connect(ConnectionSettings settings, Consumer<String> progress) throws OperatorException {
        List<Seed> seeds = seeds(settings);
        try {
            String address =
                    settings.bindAddress().equals("auto") ? OwnAddress.localAddressTo(seeds) : settings.bindAddress();
            GroupSettings group = new GroupSettings(
                    settings.name(),
                    settings.cluster(),
                    address,
                    settings.port(),
                    seeds,
                    credentials(settings, address),
                    Optional.empty(),
                    true,
                    Optional.empty());
            return join(group, progress);
        } catch (IOException failed) {
            throw new OperatorException("cannot-bind", String.valueOf(failed.getMessage()));
        }
    }

    @Override
    public Connection connectAt(String login) throws OperatorException {
        return SshConnection.open(System.getenv().getOrDefault("FULCRUM_SSH", "ssh"), login);
    }

    private static Credentials credentials(ConnectionSettings settings, String address) throws OperatorException {
        Path personal = Path.of(System.getProperty("user.home"), ".config/fulcrum/person.pem");
        Optional<KeySource> source = switch (settings.key()) {
            case ConsoleKey.Person(Path file) -> Optional.of(KeySource.PemFiles.in(file));
            case ConsoleKey.Cluster(Path file) -> Optional.of(new KeySource.KeyFile(file));
            case ConsoleKey.None none -> Optional.of(new KeySource.None());
            case ConsoleKey.Default any ->
                Optional.of(personal).filter(Files::exists).map(KeySource.PemFiles::in);
        };
        String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9._-]", "_");
        try {
            Credentials credentials = source.map(SecuritySettings.DEFAULT::withKeys)
                    .orElse(SecuritySettings.DEFAULT)
                    .credentials(Identity.person(settings.cluster(), user, Role.ADMIN), address);
            if (!credentials.self().site().equals(settings.cluster())) {
                throw new IOException("the certificate is for the cluster "
                        + credentials.self().site() + ", not for " + settings.cluster());
            }
            return credentials;
        } catch (IOException unusable) {
            throw new OperatorException("bad-key", String.valueOf(unusable.getMessage()));
        }
    }

    private static Connection join(GroupSettings group, Consumer<String> progress)
            throws IOException, OperatorException {
        long incarnation = System.currentTimeMillis();
        PolicyKeeper policy = new PolicyKeeper(group.name(), Optional.empty(), Policy.NONE);
        PartnerSites partnerSites = new PartnerSites(group.cluster(), List.of(), false, policy::siteOrders);
        group.credentials().forbid(holder -> policy.forbidden().contains(holder.name()));
        Membership membership =
                Membership.join(group, incarnation, state -> AccessControl.CONSOLE, policy, partnerSites);
        membership.startHeartbeat(new ObserverReport(group.name(), group.cluster(), incarnation), report -> {});
        if (!awaitOtherMember(membership, progress)) {
            boolean hasJoined = membership.controlPlane().groupSize() > 1;
            membership.close();
            throw new OperatorException(
                    "no-seed",
                    hasJoined
                            ? "the console has joined, but no node has sent its report"
                            : "none of the seeds answered within " + SEED_TIMEOUT_MILLIS / 1000 + " s: " + group.seeds()
                                    + "; is `fulcrum node` running there, and does it accept the key of this console?");
        }
        ClusterOperator.MemberParts member = new ClusterOperator.MemberParts(
                group.name(), membership, Optional.empty(), new PolledLosses(membership));
        // Nodes take name and role from the certificate. They use this claim only with security=off.
        Caller user = new Caller(group.credentials().self().name(), Role.ADMIN, group.name(), DefaultPaths.uid());
        return new OpenConnection(new Visibility(user, true), member);
    }

    /** The timeout begins here, because a busy machine needs several seconds to start the console's own member. */
    private static boolean awaitOtherMember(Membership membership, Consumer<String> progress) {
        long startNanos = System.nanoTime();
        boolean hasJoined = false;
        while (membership.clusterState().rows().size() < 2) {
            int others = membership.controlPlane().groupSize() - 1;
            if (others > 0 && !hasJoined) {
                hasJoined = true;
                progress.accept("Joined the cluster. Waiting for the first report of a node…");
            }
            if ((System.nanoTime() - startNanos) / 1_000_000
                    > (others > 0 ? REPORT_TIMEOUT_MILLIS : SEED_TIMEOUT_MILLIS)) {
                return false;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    private static List<Seed> seeds(ConnectionSettings settings) throws OperatorException {
        List<Seed> seeds = new ArrayList<>();
        for (String text : settings.seeds()) {
            seeds.add(Seed.parse(text, Seed.DEFAULT_PORT)
                    .orElseThrow(() -> new OperatorException(
                            "bad-seed", "seed '" + text + "' must be written as host or host[port]")));
        }
        return seeds;
    }

    /** An operator that leaves the cluster when it is closed. */
    private static final class OpenConnection extends ClusterOperator implements Connection {

        private final Membership membership;

        OpenConnection(Visibility view, ClusterOperator.MemberParts member) {
            super(view, member);
            membership = member.membership();
        }

        @Override
        public void close() {
            membership.close();
        }
    }
}
