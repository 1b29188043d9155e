package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_KEEPALIVE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_USER_TIMEOUT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.TcpSockets;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.Devices;
import org.fulcrum.runtime.linux.network.ListenQueue;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.network.PacketFilter;
import org.fulcrum.runtime.linux.network.TcpRepair;
import org.fulcrum.runtime.linux.network.TcpState;
import org.fulcrum.runtime.linux.network.TcpTable;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The job network of one copy of a part, from its creation until that copy ends or leaves. */
public final class PartNetwork implements PartLink {
    private static final Logger LOG = LoggerFactory.getLogger(PartNetwork.class);
    private static final int TUNNEL_HEADER_BYTES = 50;
    private static final long CONFIRMATION_TIMEOUT_NANOS = 250_000_000;
    private static final long POLL_NANOS = 2_000_000;
    private static final int MAC_BYTES = 6;

    private final RecordFiles<NetworkRecord> files;
    private final Map<InetAddress, Part> peers;
    private final Map<Integer, PartRoute> connected = new ConcurrentHashMap<>();
    private volatile NetworkRecord record;
    private volatile boolean isRemoved;
    private @Nullable Boolean canTakeWaiting;

    PartNetwork(RecordFiles<NetworkRecord> files, NetworkRecord record) {
        this.files = files;
        this.record = record;
        peers = peersOf(record.job())
                .mapToObj(position -> record.job().parts().get(position))
                .collect(Collectors.toMap(Part::host, part -> part));
    }

    /** Returns the positions of the other parts of a job. */
    public static IntStream peersOf(Job job) {
        return IntStream.range(0, job.parts().size()).filter(position -> position != job.position());
    }

    /**
     * A later job may get the same address and VNI. With another MAC address, it ignores the packets of an outdated
     * route.
     */
    private static byte[] macOf(Job job, int position) {
        byte[] mac = Arrays.copyOf(
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(UUID.nameUUIDFromBytes(job.idOfPart(position).getBytes(StandardCharsets.UTF_8))
                                .getMostSignificantBits())
                        .array(),
                MAC_BYTES);
        mac[0] = 2; // locally administered
        return mac;
    }

    static Devices.Device deviceOf(NetworkNamespace namespace, Job job, String name) {
        return new Devices.Device(
                namespace,
                name,
                macOf(job, job.position()),
                job.parts().stream().mapToInt(Part::mtu).min().orElseThrow() - TUNNEL_HEADER_BYTES);
    }

    /**
     * Gives a new network its address. The packets for a peer are lost until its route is known, but connect(2) does
     * not fail.
     */
    static void addPeers(NetworkNamespace namespace, Job job) {
        Part part = job.parts().get(job.position());
        try (Devices devices = new Devices(namespace)) {
            devices.start("lo");
            devices.addAddress(part.device(), part.host(), part.prefixBits());
            devices.start(part.device());
            peersOf(job).forEach(position -> setRoute(devices, job, part.device(), position));
        }
    }

    private static void setRoute(Devices devices, Job job, String device, int position) {
        devices.setRoute(
                device,
                job.parts().get(job.position()).host(),
                job.parts().get(position).host(),
                macOf(job, position));
    }

    public Job job() {
        return record.job();
    }

    public PartRoute own() {
        return record.own();
    }

    public boolean hasRun() {
        return record.job().firstPid() != 0;
    }

    public boolean isRemoved() {
        return isRemoved;
    }

    /** Returns whether the part reaches machines outside its job. */
    public boolean hasExit() {
        return record.exit().isAlive();
    }

    /** Returns the process that carries the connections to these machines. */
    public Optional<Integer> exitPid() {
        return Optional.of(record.exit()).filter(ProcessId::isAlive).map(ProcessId::pid);
    }

    boolean owns(int pid) {
        return Stream.of(record.caretaker(), record.exit())
                .anyMatch(process -> process.pid() == pid && process.exists());
    }

    boolean contains(int pid) {
        try {
            return record.caretaker().exists()
                    && FileStatus.isSameFile("ns/net", pid, record.caretaker().pid());
        } catch (IOException ended) {
            return false;
        }
    }

    @Override
    public NetworkNamespace namespace() {
        return new NetworkNamespace(record.caretaker());
    }

    @Override
    public boolean isPeer(InetAddress address, int port) {
        Part peer = peers.get(address);
        return peer != null && !peer.sitePorts().contains(port);
    }

    @Override
    public List<PartRoute> routes() {
        return record.routes();
    }

    void store() {
        change(UnaryOperator.identity());
    }

    private synchronized void change(UnaryOperator<NetworkRecord> step) {
        NetworkRecord next = step.apply(record);
        try {
            if (!isRemoved) {
                files.store(next.name(), next);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the job network: " + e.getMessage(), e);
        }
        record = next;
    }

    /**
     * Stores a route that an image or a peer has. It replaces the earlier route of the same part; a skipped copy is
     * added.
     */
    public synchronized void remember(List<PartRoute> latest) {
        if (!record.routes().containsAll(latest)) {
            Set<Integer> replaced = latest.stream()
                    .filter(route -> !route.isSkipped())
                    .map(PartRoute::part)
                    .collect(Collectors.toSet());
            change(old -> old.withRoutes(Stream.concat(
                            old.routes().stream()
                                    .filter(route -> route.isSkipped() || !replaced.contains(route.part())),
                            latest.stream())
                    .toList()));
        }
    }

    /** Stores that the copy has begun to run, with its pids. */
    public void begin(Job running) {
        change(old -> old.with(running));
    }

    /** Returns whether this runtime has set a route to a peer. */
    public boolean isConnectedTo(int position) {
        return connected.containsKey(position);
    }

    void connect(PartRoute route, Optional<PartNetwork> neighbour) {
        if (isRemoved || route.equals(connected.get(route.part()))) {
            return;
        }
        Job job = job();
        String tunnel = job.parts().get(job.position()).device();
        try (Devices devices = new Devices(namespace())) {
            if (neighbour.isPresent()) { // a device of VXLAN delivers nothing to another one on its node
                String name = pairName(route);
                if (devices.find(name).isEmpty()) {
                    devices.createPair(
                            deviceOf(namespace(), job, name),
                            deviceOf(
                                    neighbour.get().namespace(), neighbour.get().job(), pairName(own())));
                }
                devices.start(name);
                setRoute(devices, job, name, route.part());
            } else {
                devices.setTunnelEnd(
                        tunnel, macOf(job, route.part()), InetAddress.ofLiteral(route.host()), route.vni());
                setRoute(devices, job, tunnel, route.part());
            }
        }
        connected.put(route.part(), route);
    }

    private static String pairName(PartRoute peer) {
        return "fulcrum%06x".formatted(peer.vni());
    }

    /** Stops all packets of the frozen part. Waits at most 250 ms until the peers have confirmed what is on its way. */
    public void close(Collection<Integer> members) {
        try (DescriptorPool pool = new DescriptorPool()) {
            List<Integer> sockets = TcpSockets.of(members, pool);
            long deadline = System.nanoTime() + CONFIRMATION_TIMEOUT_NANOS;
            while (sockets.stream().anyMatch(TcpRepair::awaitsConfirmation) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        PacketFilter.close(namespace(), PartNetworks.GUARD_PORT);
    }

    /**
     * Lets packets pass. The listeners first get back what {@link #takeWaiting} has taken. The call may be repeated.
     */
    public void open() {
        for (TcpState connection : record.taken()) {
            try {
                new ListenQueue(namespace()).add(connection);
            } catch (KernelException | IllegalStateException e) {
                LOG.error(
                        LogEvent.NETWORK_ERROR,
                        "job {} has lost a connection that was not accepted yet: {}",
                        job().label(),
                        e.getMessage());
            }
            change(old -> old.withTaken(old.taken().subList(1, old.taken().size())));
        }
        PacketFilter.open(namespace());
    }

    /** Lets the connections of frozen processes continue at once. */
    public void wake(Collection<Integer> members) {
        try (DescriptorPool pool = new DescriptorPool()) {
            TcpSockets.of(members, pool).forEach(TcpRepair::wake);
        }
    }

    /**
     * If a peer is silent, switches off the timeouts that programs have set for other parts. That peer may be stored,
     * and its loss ends the job anyway.
     */
    public void preventTimeouts(Supplier<Set<Integer>> members) {
        if (TcpTable.of(namespace()).stream()
                .anyMatch(row -> row.isUnanswered() && isPeer(row.peer(), row.peerPort()))) {
            try (DescriptorPool pool = new DescriptorPool()) {
                for (int fd : TcpSockets.of(members.get(), pool)) {
                    if (TcpRepair.leadsTo(fd, this::isPeer)) {
                        Descriptors.setOption(fd, SOL_SOCKET, SO_KEEPALIVE, 0);
                        Descriptors.setOption(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, 0);
                    }
                }
            }
        }
    }

    @Override
    public synchronized boolean canTakeWaiting() {
        if (canTakeWaiting == null) {
            canTakeWaiting = new ListenQueue(namespace()).canBeFilled();
        }
        return canTakeWaiting;
    }

    @Override
    public List<TcpState> takeWaiting(int listener, int count) {
        List<TcpState> taken = new ArrayList<>();
        for (int i = 0; i < count && (FileCalls.events(listener) & POLLIN) != 0; i++) {
            ListenQueue.take(
                            listener,
                            state -> change(old -> old.withTaken(Stream.concat(old.taken().stream(), Stream.of(state))
                                    .toList())))
                    .ifPresent(taken::add);
        }
        return taken;
    }

    /** A stub or a pump may keep the namespace. So the device goes before its guard. */
    synchronized void remove() {
        isRemoved = true;
        record.exit().signal(SIGKILL);
        if (record.caretaker().isAlive()) {
            try (Devices devices = new Devices(namespace())) {
                devices.remove(job().parts().get(job().position()).device());
            }
        }
        record.caretaker().signal(SIGKILL);
        try {
            files.delete(record.name());
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot remove the record of a job network: {}", e.toString());
        }
    }
}
