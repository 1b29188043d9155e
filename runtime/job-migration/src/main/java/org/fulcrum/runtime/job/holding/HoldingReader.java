package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.OpenFlags.O_ASYNC;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SocketFlags.AF_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.NETLINK_SOCK_DIAG;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SO_DOMAIN;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_CLOSE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_ESTABLISHED;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_LISTEN;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.fulcrum.runtime.job.socket.SocketKind;
import org.fulcrum.runtime.job.socket.SocketState;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.Vma;

/** Finds the kind of each open file of one job, and gives the kinds what they need to know about the whole job. */
public final class HoldingReader {
    /** The programs with which MPI starts ranks on other nodes, by the first 15 characters of their names. */
    private static final Set<String> LAUNCHERS = Set.of(
            "mpirun",
            "mpiexec",
            "orterun",
            "orted",
            "prterun",
            "prte",
            "prted",
            "mpirun.openmpi",
            "mpirun.mpich",
            "mpiexec.hydra",
            "hydra_pmi_proxy");

    private final JobScope scope;
    private final List<Description> descriptions;
    private final Map<Integer, Integer> pidsInJob;
    private final Outsiders outsiders;
    private final UsedFiles files;
    private final JobFindings findings;
    private final CallerStreams streams;
    private final Map<String, List<Description>> descriptionsByFile;
    private final Map<Integer, Description> masters;
    private final Set<String> socketKeys;
    private final Set<Description> readOnce = new HashSet<>();
    private final Map<Integer, List<MemberFiles.Watch>> watchesByPid = new HashMap<>();
    private final Map<Integer, List<FileLock>> locksByPid = new HashMap<>();
    private final Map<Long, Boolean> isFuseByDevice = new HashMap<>();
    private final List<OutsideConnection> outsideConnections = new ArrayList<>();
    private boolean watchesReads;
    private int diagnosis = -1;

    /** Prepares the reading. {@code pidsInJob} has the pids that the job sees, by those of this node. */
    public HoldingReader(
            JobScope scope,
            List<Description> descriptions,
            Map<Integer, Integer> pidsInJob,
            Outsiders outsiders,
            UsedFiles files,
            JobFindings findings) {
        this.scope = scope;
        this.descriptions = descriptions;
        this.pidsInJob = pidsInJob;
        this.outsiders = outsiders;
        this.files = files;
        this.findings = findings;
        streams = new CallerStreams(scope, findings);
        descriptionsByFile = descriptions.stream()
                .collect(Collectors.groupingBy(file -> file.status().key()));
        masters = descriptions.stream()
                .filter(TerminalEnd::opensMaster)
                .collect(Collectors.toMap(TerminalEnd::deviceOf, master -> master, (first, _) -> first));
        socketKeys = descriptions.stream()
                .filter(socket -> socket.status().type() == S_IFSOCK)
                .map(socket -> SocketKind.isTcp(socket.fd())
                        ? SocketState.ofTcp(socket.fd()).key()
                        : Long.toString(socket.status().inode()))
                .collect(Collectors.toSet());
    }

    /** Returns the state of each description, or adds a finding for it. {@code root} is an agent of root. */
    public List<OpenFile> readAll(JobRelays relays, Agent root) {
        if (scope.isFrozen()) {
            TcpBacklog.deliver(
                    descriptions.stream()
                            .map(Description::fd)
                            .filter(fd -> SocketKind.isTcp(fd)
                                    && !RuntimeSockets.isLane(fd)
                                    && !PartConnection.matches(fd, this))
                            .toList(),
                    this,
                    root);
        }
        List<OpenFile> all =
                descriptions.stream().map(file -> read(file, relays)).toList();
        scope.link().filter(_ -> scope.isFrozen()).ifPresent(link -> PartConnection.checkOthers(link, findings));
        return all;
    }

    private OpenFile read(Description file, JobRelays relays) {
        try {
            Holding relayed = relays.contentByPipe().get(file.status().key());
            return new OpenFile(file.flags(), relayed != null ? relayed : content(file));
        } catch (Unmovable e) {
            String text = "descriptor " + file.first().number() + " (" + file.link() + ") " + e.getMessage();
            if (Obstacle.OUTSIDER.causes(e.blocker()) && CallerStreams.mayBeStream(file)) {
                return streams.replace(file, text);
            }
            findings.add(
                    e.blocker()
                            .withText(text
                                    + e.remedy()
                                            .map(advice -> "; " + advice)
                                            .orElseGet(() -> remedy(e.blocker(), file))),
                    file.first().pid());
            return new OpenFile(file.flags(), new FreedStream());
        }
    }

    private String remedy(Reason blocker, Description file) {
        if (Obstacle.OUTSIDER.causes(blocker)
                && scope.link().isEmpty()
                && SocketKind.isTcp(file.fd())
                && LAUNCHERS.contains(ProcFs.status(file.first().pid(), "Name").orElse(""))) {
            return "; a multi-node job can move if it starts with `fulcrum run --nodes`";
        }
        return Obstacle.BUSY.causes(blocker) ? "; try again" : "; wait until the job has closed it";
    }

    /**
     * Returns whether the connections of a process lead to further processes of its job, which no reset would spare.
     */
    static boolean reachesOwnProcesses(int pid) {
        String name = ProcFs.status(pid, "Name").orElse("");
        return LAUNCHERS.contains(name) || name.equals("srun") || name.equals("ssh");
    }

    private Holding content(Description file) throws Unmovable {
        if ((file.flags() & O_ASYNC) != 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "sends signals (O_ASYNC)");
        }
        if (Vma.isMailbox(file.link())) {
            throw new Unmovable(Obstacle.BUSY, "is a mailbox that the job is just opening");
        }
        if (file.link().startsWith("anon_inode:")) {
            return withoutFile(file);
        }
        return switch (file.status().type()) {
            case S_IFREG, S_IFDIR -> ProcessFile.matches(file) ? ProcessFile.read(file) : RegularFile.read(file, this);
            case S_IFIFO -> PipeEnd.read(file, this);
            case S_IFSOCK -> socket(file);
            default -> TerminalEnd.isTerminal(file) ? TerminalEnd.read(file, this) : RegularFile.readDevice(file, this);
        };
    }

    private Holding withoutFile(Description file) throws Unmovable {
        if (outsiders.shares(file)) {
            throw Unmovable.shared();
        }
        return switch (file.link()) {
            case "anon_inode:[eventfd]" -> EventCounter.read(file, this);
            case "anon_inode:[signalfd]" -> SignalReader.read(file);
            case "anon_inode:[timerfd]" -> TimerReader.read(file);
            case "anon_inode:[eventpoll]" -> EventPoll.read(file, this);
            case "anon_inode:[pidfd]" -> PidDescriptor.read(file, this);
            case "anon_inode:[io_uring]" -> IdleRing.read(file, this);
            case "anon_inode:inotify" -> FileWatcher.read(file, this);
            default -> throw new Unmovable(Obstacle.DESCRIPTOR, "cannot be created on another node");
        };
    }

    private Holding socket(Description socket) throws Unmovable {
        if (outsiders.shares(socket)) {
            throw Unmovable.shared();
        }
        int domain = Descriptors.option(socket.fd(), SO_DOMAIN);
        if (domain == AF_NETLINK) {
            return DatagramClient.readNetlink(socket);
        }
        if (domain == AF_UNIX && DatagramClient.isOfLog(socket)) {
            return DatagramClient.readLog(socket);
        }
        if (domain == AF_UNIX) {
            SocketState state = SocketState.ofUnix(socket.status().inode(), diagnosis())
                    .orElseThrow(() -> new Unmovable(
                            Obstacle.OUTSIDER, "belongs to another network namespace, or the kernel lacks unix_diag"));
            if (socket.first().info("scm_fds", 10) > 0) {
                throw new Unmovable(Obstacle.BUSY, "has unread descriptors");
            }
            return state.state() != TCP_ESTABLISHED && state.peer().isEmpty()
                    ? UnconnectedSocket.readUnix(socket, state, this)
                    : SocketEnd.readUnix(socket, state, this);
        }
        if (SocketKind.isTcp(socket.fd())
                && !RuntimeSockets.isLane(socket.fd())
                && PartConnection.matches(socket.fd(), this)) {
            return PartConnection.read(socket, this);
        }
        if (SocketKind.isTcp(socket.fd())) {
            SocketState state = SocketState.ofTcp(socket.fd());
            boolean isUnused = state.state() == TCP_CLOSE && (FileCalls.events(socket.fd()) & POLLIN) == 0;
            return isUnused || state.state() == TCP_LISTEN
                    ? UnconnectedSocket.readPort(socket, state, this)
                    : SocketEnd.readTcp(socket, state, this);
        }
        if (SocketKind.isUdp(socket.fd())) {
            return UnconnectedSocket.readUdp(socket, this);
        }
        throw new Unmovable(ObstacleKind.OTHER_SOCKET, "is no socket of Unix, TCP, UDP or netlink");
    }

    /** Returns the entries that a process must add to its epoll instances. */
    public List<MemberFiles.Watch> watchesOf(int pid) {
        return watchesByPid.computeIfAbsent(pid, _ -> new ArrayList<>());
    }

    /** Returns the locks that a process must take. */
    public List<FileLock> locksOf(int pid) {
        return locksByPid.computeIfAbsent(pid, _ -> new ArrayList<>());
    }

    /** Returns the live connections that may be reset. */
    public List<OutsideConnection> outsideConnections() {
        return outsideConnections;
    }

    /** Returns the streams that the job shares with its caller. */
    public CallerStreams streams() {
        return streams;
    }

    /** Returns whether the job has the master of a terminal with this device number. */
    public boolean hasTerminal(int device) {
        return masters.containsKey(device);
    }

    /** Returns whether the job would notice if somebody read its files. */
    public boolean watchesReads() {
        return watchesReads;
    }

    void noteWatchOfReads() {
        watchesReads = true;
    }

    JobScope scope() {
        return scope;
    }

    List<Description> descriptions() {
        return descriptions;
    }

    List<Description> descriptionsOf(FileStatus file) {
        return descriptionsByFile.getOrDefault(file.key(), List.of());
    }

    Map<Integer, Integer> pidsInJob() {
        return pidsInJob;
    }

    Outsiders outsiders() {
        return outsiders;
    }

    UsedFiles files() {
        return files;
    }

    JobFindings findings() {
        return findings;
    }

    /** Returns the masters of terminals, by their device numbers. */
    Map<Integer, Description> masters() {
        return masters;
    }

    /** Returns a socket of sock_diag(7) in the job's network namespace. */
    int diagnosis() {
        if (diagnosis < 0) {
            diagnosis = files.own(scope.network().socket(AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG));
        }
        return diagnosis;
    }

    /** Returns whether the job has a descriptor of the io_uring behind a mapping. */
    public boolean hasRing(Vma mapping) {
        return descriptions.stream()
                .anyMatch(file ->
                        file.link().equals(mapping.path()) && file.status().inode() == mapping.inode());
    }

    boolean hasSocket(String key) {
        return socketKeys.contains(key);
    }

    /** Returns true only at the first call for a description. */
    boolean readsFirst(Description file) {
        return readOnce.add(file);
    }

    boolean isOnFuse(Description file) {
        return isFuseByDevice.computeIfAbsent(file.status().device(), _ -> FileCalls.isOnFuse(file.fd()));
    }
}
