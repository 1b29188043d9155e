package org.fulcrum.runtime.member.config;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.cluster.group.FormerMembers;
import org.fulcrum.runtime.cluster.group.GroupSettings;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.SealKeys;
import org.fulcrum.runtime.security.SecuritySettings;

/**
 * The configuration of a node. {@link ConfigFile} reads the configuration from a file.
 *
 * @param name {@code node.name}: name of the node, unique in the cluster; default: the name of the machine
 * @param bindAddress {@code bind.address}: IP address of this machine to use; default: the address that reaches the
 *     first seed
 * @param cluster {@code cluster.name}: name of the cluster; default: {@code fulcrum}
 * @param clusterPort {@code cluster.port}: TCP port for messages between members; default: 7800; 0 selects a free port
 * @param streamPort {@code stream.port}: TCP port for moves; default: 7801; 0 selects a free port
 * @param seeds {@code seeds}: members to contact when joining, separated by commas; without seeds, the node starts a
 *     new cluster
 * @param runDirectory {@code run.directory}: directory of the local socket; default: {@code /run/fulcrum}
 * @param stateDirectory {@code state.directory}: directory for data that must survive a reboot; default:
 *     {@code /var/lib/fulcrum}
 * @param observer {@code role}: {@code node}, or {@code observer} for a member that runs no processes; default:
 *     {@code node}
 * @param warmUp {@code warm.up}: whether the node moves a small test program after its start, which makes the first
 *     real move faster; default: yes
 * @param speed {@code speed}: speed of one processor, 1.0 for the reference core; default: the node measures the speed
 * @param cpuHide {@code cpu.hide}: processor features that the node treats as missing; default: none
 * @param kernelHide {@code kernel.hide}: kernel features that the node treats as missing; default: none
 * @param policy {@code automation} and {@code aggressiveness}: policy until a user changes the policy of the cluster;
 *     default: {@code full} and 3
 * @param partners {@code site.partners}: sites from which the node accepts guests, in order of preference; default:
 *     none
 * @param acceptsAllSites {@code site.public}: whether the node also accepts guests from all other sites, with the
 *     lowest priority; default: no
 * @param gateway {@code site.gateways} and {@code site.port}: addresses of the gateways of all sites. The gateways
 *     connect the sites. A node can become the gateway of its site if its own address is in this list.
 * @param stopRules {@code stop.guests} and {@code stop.own}: what happens to processes when the node stops normally
 * @param recordDirectory {@code record.directory}: directory for records of what the node knows and decides at each
 *     heartbeat; default: no records
 * @param jobRules {@code run.home} and {@code run.accept}: the rules for remote starts
 * @param security keys, roles and the audit log
 * @param metrics {@code metrics.address} and {@code metrics.port}: where Prometheus reads the metrics; default: nowhere
 * @param timeouts {@code timeout.peer} and {@code timeout.reconnect}: when an outage ends programs
 * @param slurmJobsMaySpread {@code slurm.moves}: whether processes of Slurm jobs may leave their allocation
 *     automatically; default: no
 * @param checkpointDirectory {@code checkpoint.directory}: directory on shared storage for stored jobs; default: none
 * @param checkpointKey {@code checkpoint.key}: the key that seals stored jobs; default: the cluster key
 * @param checkpointRules {@code checkpoint.lease} and {@code checkpoint.copy.limit}
 * @param slurm {@code slurm.follow}, {@code slurm.movable} and {@code slurm.total.time}
 * @param reboot {@code reboot.command}, {@code reboot.check} and {@code reboot.timeout}
 * @param fence {@code fence.command}, {@code fence.nodes} and {@code fence.timeout}
 */
public record NodeConfig(
        String name,
        String bindAddress,
        String cluster,
        int clusterPort,
        int streamPort,
        List<Seed> seeds,
        Path runDirectory,
        Path stateDirectory,
        boolean observer,
        boolean warmUp,
        OptionalDouble speed,
        CpuFeatures cpuHide,
        Set<KernelFeature> kernelHide,
        Policy policy,
        List<String> partners,
        boolean acceptsAllSites,
        Optional<RelaySettings> gateway,
        StopRules stopRules,
        Optional<Path> recordDirectory,
        JobRules jobRules,
        SecuritySettings security,
        Optional<InetSocketAddress> metrics,
        OutageTimeouts timeouts,
        boolean slurmJobsMaySpread,
        Optional<Path> checkpointDirectory,
        Optional<Path> checkpointKey,
        CheckpointRules checkpointRules,
        SlurmRules slurm,
        RebootRules reboot,
        FenceRules fence) {

    /**
     * How this node switches off another node on which a protected job has lost its lease.
     *
     * @param command {@code fence.command}: a line for /bin/sh that receives the node as $1; default: none
     * @param sparesUnprotected {@code fence.nodes}: true for {@code protected}, which is the default; false for
     *     {@code all}
     * @param timeout {@code fence.timeout}: max time of the command; default: 1 min
     */
    public record FenceRules(String command, boolean sparesUnprotected, Duration timeout) {
        /** No node is switched off. */
        public static final FenceRules DEFAULT = new FenceRules("", true, Duration.ofMinutes(1));
    }

    /**
     * How this machine takes part in a rolling reboot. Both programs are lines for /bin/sh.
     *
     * @param command {@code reboot.command}: reboots the machine; default: none, so that the node cannot be rebooted
     * @param check {@code reboot.check}: succeeds if the machine is healthy; default: none
     * @param timeout {@code reboot.timeout}: max time for the reboot, and again for the check; default: 15 min
     */
    public record RebootRules(String command, String check, Duration timeout) {
        /** The node cannot be rebooted. */
        public static final RebootRules DEFAULT = new RebootRules("", "", Duration.ofMinutes(15));
    }

    /**
     * Decides where processes continue when the node stops normally.
     *
     * @param guestsMoveToOtherNodes {@code stop.guests}: with {@code move}, guests go to other nodes that accept them,
     *     and the rest go home. With {@code home}, all guests go home.
     * @param ownStayAway {@code stop.own}: with {@code home}, own processes come home. With {@code stay}, they stay on
     *     their hosts. There, they wait in their next call to the home node until the runtime is back, at most
     *     {@code timeout.reconnect}.
     */
    public record StopRules(boolean guestsMoveToOtherNodes, boolean ownStayAway) {
        /** Guests go to other nodes, own processes come home. */
        public static final StopRules DEFAULT = new StopRules(true, false);
    }

    /** Copies the lists. */
    public NodeConfig {
        seeds = List.copyOf(seeds);
        partners = List.copyOf(partners);
        kernelHide = Set.copyOf(kernelHide);
    }

    /** Returns the path of the local socket. */
    public Path socketPath() {
        return runDirectory.resolve(DefaultPaths.SOCKET_NAME);
    }

    /** Returns the path of the audit log. */
    public Path auditFile() {
        return security.auditFile().orElse(stateDirectory.resolve("audit.log"));
    }

    /** Loads the certificate of this node and the CAs that it trusts. */
    public Credentials credentials() throws IOException {
        return security.credentials(Identity.node(cluster, name), bindAddress);
    }

    /** Returns the source of the keys that seal stored jobs. Accesses no file. */
    public SealKeys.Source sealKeys() {
        return checkpointKey
                .or(() -> security.availableKeys()
                        .flatMap(source ->
                                source instanceof KeySource.KeyFile(Path file) ? Optional.of(file) : Optional.empty()))
                .map(SealKeys::in)
                .orElse(() -> {
                    throw new IOException(
                            "without a cluster key, stored jobs need checkpoint.key: a file of `fulcrum key new --key FILE`, the same on all nodes");
                });
    }

    /** Returns the settings that the control plane needs. */
    public GroupSettings groupSettings(Credentials credentials) {
        return new GroupSettings(
                name, cluster, bindAddress, clusterPort, seeds, credentials, gateway, false, formerMembers());
    }

    /** Returns the store for the addresses of other nodes. Empty for an observer, and if ports change at each start. */
    public Optional<FormerMembers> formerMembers() {
        return observer || clusterPort == 0
                ? Optional.empty()
                : Optional.of(new FormerMembers(stateDirectory, cluster, seeds));
    }
}
