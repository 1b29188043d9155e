package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUTS;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.Devices;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.network.PacketFilter;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.RecordFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The job networks on this node. They outlive the runtime, and end with the machine. */
public final class PartNetworks {
    /**
     * The UDP port of VXLAN on all nodes. Only root can open it, so no user receives the packets for a part that has
     * left.
     */
    public static final int PORT = 489;

    /** The TCP port of the first part's guard in a job network. It stays open while the network is closed. */
    public static final int GUARD_PORT = 490;

    private static final Logger LOG = LoggerFactory.getLogger(PartNetworks.class);
    private static final int VERSION = 1;
    static final int VNI_COUNT = 1 << 24;
    private static final int MAX_VNI_TRIES = 8;
    private static final int TRIAL_MTU = 1_400;

    /** A peer may be frozen or stored for hours. Timestamps would jump with the clock of each new home. */
    private static final Map<String, Integer> SETTINGS = Map.of(
            "tcp_retries2",
            255,
            "tcp_orphan_retries",
            255,
            "tcp_syn_retries",
            127,
            "tcp_keepalive_probes",
            127,
            "tcp_thin_linear_timeouts",
            1,
            "tcp_timestamps",
            0,
            "conf/all/rp_filter",
            0,
            "conf/default/rp_filter",
            0);

    private final String node;
    private final String address;
    private final Agent.Programs programs;
    private final PartMounts mounts;
    private final RecordFiles<NetworkRecord> files;
    private final Set<PartNetwork> all = ConcurrentHashMap.newKeySet();
    private final SecureRandom random = new SecureRandom();

    /** Why the latest start of pasta has failed; empty after a success. */
    private volatile Optional<String> exitFailure = Optional.empty();

    /** Reads the networks of an earlier runtime. {@code address} is that at which other nodes reach this one. */
    public PartNetworks(String node, String address, Path runDirectory, Agent.Programs programs, Path shell)
            throws IOException {
        this.node = node;
        this.address = address;
        this.programs = programs;
        mounts = new PartMounts(runDirectory.toAbsolutePath().resolve("part"), shell);
        files = new RecordFiles<>(runDirectory.resolve("job-networks"), ".network", NetworkRecord.class, VERSION);
        files.readAll().forEach(record -> all.add(new PartNetwork(files, record)));
    }

    public PartMounts mounts() {
        return mounts;
    }

    /** Describes the part that would start on this node. Throws {@link JobRefused} if this node can have no part. */
    public Part describeNode() throws IOException {
        return describe(node, address);
    }

    /** Like {@link #describeNode}, without a running node. */
    public static Part describe(String node, String address) throws IOException {
        InetAddress host = InetAddress.getByName(address);
        NetworkInterface device = NetworkInterface.getByInetAddress(host);
        if (!(host instanceof Inet4Address) || host.isLoopbackAddress() || device == null) {
            throw new JobRefused(
                    Obstacle.NETWORK,
                    "a job network needs an address of IPv4 that other machines reach, and " + node + " has " + address
                            + "; set bind.address");
        }
        if (KernelText.number(KernelFiles.read(Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start")))
                        .orElse(0)
                < 1_024) {
            throw new JobRefused(
                    Obstacle.NETWORK,
                    "any user of " + node
                            + " could send into a job network; set net.ipv4.ip_unprivileged_port_start to 1024");
        }
        int prefixBits = device.getInterfaceAddresses().stream()
                .filter(own -> own.getAddress().equals(host))
                .mapToInt(InterfaceAddress::getNetworkPrefixLength)
                .findFirst()
                .orElse(Integer.SIZE);
        return new Part(
                node,
                KernelFiles.read(Path.of("/proc/sys/kernel/hostname")).strip(),
                host.getHostAddress(),
                prefixBits,
                device.getName().replace(':', '-'),
                device.getMTU(),
                Runtime.getRuntime().availableProcessors());
    }

    /**
     * Creates the devices and a packet filter of a job network in a new namespace, which ends with this call. Throws
     * {@link KernelException} if the kernel lacks one of them.
     */
    public static void tryKernel(Agent.Programs programs) {
        try (Agent caretaker = Agent.start(programs)) {
            caretaker.require("creating a network namespace", Nr.UNSHARE, CLONE_NEWNET);
            NetworkNamespace namespace = new NetworkNamespace(ProcessId.of(caretaker.localPid()));
            PacketFilter.close(namespace, GUARD_PORT);
            IntFunction<Devices.Device> device = number -> new Devices.Device(
                    namespace, "trial" + number, new byte[] {2, 0, 0, 0, 0, (byte) number}, TRIAL_MTU);
            try (Devices devices = new Devices(namespace)) {
                devices.createTunnel(device.apply(1), 1, InetAddress.ofLiteral("127.0.0.1"), PORT);
                devices.createPair(device.apply(2), device.apply(3));
            }
        }
    }

    /** Returns what a part that comes to this node would miss. */
    public List<Reason> check() throws IOException {
        try {
            Part unusedPart = describeNode();
        } catch (JobRefused e) {
            return List.of(Obstacle.REFUSED.blocker(e.reason().text()));
        }
        return NetworkExit.program().isPresent() && exitFailure.isEmpty()
                ? List.of()
                : List.of(Obstacle.NETWORK.warning(withoutExit()));
    }

    /** Returns the warning for a part without a running pasta. */
    public String withoutExit() {
        return "the job reaches no machine outside its job network from " + node
                + (NetworkExit.program().isEmpty()
                        ? "; install pasta there, from the package passt"
                        : ": " + exitFailure.orElse("pasta has ended"));
    }

    /** Starts pasta for a user in a new namespace, and ends both. Throws the cause of a failure. */
    public static void tryExit(Agent.Programs programs, String pasta, JobUser user, Part here) throws IOException {
        try (Agent root = Agent.start(programs);
                Agent caretaker = Agent.start(programs)) {
            NetworkNamespace namespace = enterNewNamespaces(caretaker, here);
            try (Devices devices = new Devices(namespace)) {
                devices.start("lo");
                devices.addAddress("lo", here.host(), Integer.SIZE);
            }
            NetworkExit.start(pasta, root, user, here, here.device(), namespace).signal(SIGKILL);
        }
    }

    /** Creates the network for a new copy of a part. It is closed, and no peer knows its route. */
    public PartNetwork create(Job job, JobUser user, String moveId, BatchSystem batchSystem) throws IOException {
        Part here = describeNode();
        Part part = job.parts().get(job.position());
        try (Agent root = Agent.start(programs);
                Agent caretaker = Agent.start(programs)) {
            batchSystem.enterMounts(caretaker);
            NetworkNamespace namespace = enterNewNamespaces(caretaker, part);
            mounts.create(caretaker, job, batchSystem);
            PacketFilter.close(namespace, GUARD_PORT);
            int vni = createTunnel(caretaker, namespace, job, here);
            PartNetwork.addPeers(namespace, job);
            NetworkExit.routeSitePorts(caretaker, namespace, job.parts());
            PartNetwork network = new PartNetwork(
                    files,
                    new NetworkRecord(
                            job,
                            namespace.caretaker(),
                            startExit(root, user, job, here, namespace),
                            new PartRoute(job.position(), job.epoch(), moveId, node, here.address(), vni, false),
                            List.of(),
                            List.of()));
            try {
                network.store(); // the record comes first, so that no caretaker outlives the runtime without one
                caretaker.hold();
            } catch (RuntimeException e) {
                network.remove();
                throw e;
            }
            all.add(network);
            return network;
        } catch (KernelException e) {
            throw new JobRefused(
                    Obstacle.NETWORK,
                    node + " cannot create a job network, which needs vxlan, veth, nf_tables and CAP_NET_ADMIN: "
                            + e.getMessage());
        }
    }

    private static NetworkNamespace enterNewNamespaces(Agent caretaker, Part part) {
        caretaker.require("creating the namespaces of a part", Nr.UNSHARE, CLONE_NEWNET | CLONE_NEWUTS | CLONE_NEWNS);
        caretaker.require(
                "setting the host name of a part",
                Nr.SETHOSTNAME,
                part.hostName(),
                part.hostName().length());
        SETTINGS.forEach((name, value) -> caretaker.write("/proc/sys/net/ipv4/" + name, value.toString()));
        if (Files.exists(Path.of("/proc/sys/net/ipv6"))) {
            caretaker.write("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
        }
        return new NetworkNamespace(ProcessId.of(caretaker.localPid()));
    }

    /** Returns the number of the new device. The guard exists before the device, and ends with the caretaker. */
    private int createTunnel(Agent caretaker, NetworkNamespace namespace, Job job, Part here) {
        try (DescriptorPool pool = new DescriptorPool();
                Devices devices = new Devices(NetworkNamespace.ofNode())) {
            int unusedCopy = caretaker.give(pool.add(PacketFilter.guardPort(
                    "fulcrum-" + namespace.caretaker().pid() + "-"
                            + namespace.caretaker().startTicks(),
                    PORT)));
            for (int tries = 1; ; tries++) {
                int vni = random.nextInt(1, VNI_COUNT);
                try {
                    devices.createTunnel(
                            PartNetwork.deviceOf(
                                    namespace,
                                    job,
                                    job.parts().get(job.position()).device()),
                            vni,
                            here.host(),
                            PORT);
                    return vni;
                } catch (KernelException e) {
                    if (e.errno() != Errno.EEXIST || tries == MAX_VNI_TRIES) {
                        throw e;
                    }
                }
            }
        }
    }

    private ProcessId startExit(Agent root, JobUser user, Job job, Part here, NetworkNamespace namespace) {
        Optional<String> program = NetworkExit.program();
        try {
            ProcessId exit = program.isEmpty()
                    ? ProcessId.NONE
                    : NetworkExit.start(
                            program.get(), root, user, job.parts().get(job.position()), here.device(), namespace);
            exitFailure = Optional.empty();
            return exit;
        } catch (IOException | RuntimeException e) {
            exitFailure = Optional.of(Failures.describe(e));
            LOG.warn(
                    LogEvent.NETWORK_ERROR,
                    "job {} reaches no machine outside its job network: {}",
                    job.label(),
                    Failures.describe(e));
            return ProcessId.NONE;
        }
    }

    public List<PartNetwork> all() {
        return List.copyOf(all);
    }

    /** Returns the network of the copy that runs on this node, or is frozen here after it has run. */
    public Optional<PartNetwork> ofRunning(String partId) {
        return all.stream()
                .filter(network -> network.job().id().equals(partId) && network.hasRun())
                .max(Comparator.comparingLong(network -> network.job().epoch()));
    }

    /** Returns the network that a move has created. */
    public Optional<PartNetwork> ofMove(String moveId) {
        return all.stream()
                .filter(network -> network.own().moveId().equals(moveId))
                .findFirst();
    }

    /** Returns the network in which a process is. */
    public Optional<PartNetwork> ofProcess(int pid) {
        return all.stream().filter(network -> network.contains(pid)).findFirst();
    }

    /** Returns whether a process belongs to a network itself, and not to its job. */
    public boolean owns(int pid) {
        return all.stream().anyMatch(network -> network.owns(pid));
    }

    /** Lets a part send its packets for a peer along a route. Two parts on one node get a direct pair of devices. */
    public synchronized void connect(PartNetwork network, PartRoute route) {
        network.connect(
                route, all.stream().filter(other -> other.own().equals(route)).findFirst());
    }

    /** Removes a network. Its processes lose all connections to others. */
    public synchronized void remove(PartNetwork network) {
        if (all.remove(network)) {
            network.remove();
        }
    }
}
