package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.Prctl.PR_SET_DUMPABLE;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNET;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.Devices;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.JobUser;

/**
 * Lets a part open connections to other machines, through pasta(1). That program runs as the job's user, and forwards
 * no port into the part.
 *
 * <p>The user must not own the part's namespace. So pasta creates its device in a namespace of the user, and the
 * runtime then moves the device.
 */
public final class NetworkExit {
    private static final List<String> PROGRAMS = List.of("/usr/bin/pasta", "/usr/local/bin/pasta");
    private static final String DEVICE = "fulcrum-out";
    private static final String GATEWAY = "169.254.1.1";
    private static final String MAC = "02:00:00:00:00:01";
    private static final Pattern IPV4_RESOLVER =
            Pattern.compile("^nameserver[ \\t]+([0-9]+\\.[0-9.]+)", Pattern.MULTILINE);
    private static final int TUN_DEVICE = 10 << 8 | 200;
    private static final int MAX_POLLS = 1_000;
    private static final long POLL_NANOS = 5_000_000;

    private NetworkExit() {}

    /** Returns the path of pasta, if this node has the program. */
    public static Optional<String> program() {
        return PROGRAMS.stream()
                .filter(path -> Files.isExecutable(Path.of(path)))
                .findFirst();
    }

    /**
     * Returns the resolv.conf(5) of a part, if that of its node does not fit. A part cannot reach a resolver at the
     * node's loopback address, such as systemd-resolved. So the part asks its gateway, and pasta forwards the questions
     * to the node's first resolver of IPv4.
     */
    static Optional<String> forwardedResolvers(String ofNode) {
        return IPV4_RESOLVER
                .matcher(ofNode)
                .results()
                .findFirst()
                .filter(first -> first.group(1).startsWith("127."))
                .map(first -> ofNode.substring(0, first.start(1)) + GATEWAY + ofNode.substring(first.end(1)));
    }

    /**
     * Starts pasta, and gives a part its default route.
     *
     * @param root an agent of root in the node's namespaces, which becomes pasta
     * @param nodeDevice the device through which this node reaches the cluster
     */
    static ProcessId start(
            String program, Agent root, JobUser user, Part part, String nodeDevice, NetworkNamespace network)
            throws IOException {
        ProcessId process = ProcessId.of(root.localPid());
        offerTunnelDevice(root);
        root.call(Nr.SETPRIORITY, 0, 0, 0); // the runtime has a higher priority
        root.become(user);
        try (Agent anchor = createUserNamespace(root, user)) {
            root.execute(List.of(
                    program,
                    "--foreground",
                    "--quiet",
                    "-4",
                    "--no-netns-quit",
                    "--no-map-gw",
                    "--dns-forward",
                    GATEWAY,
                    "-t",
                    "none",
                    "-u",
                    "none",
                    "-T",
                    "none",
                    "-U",
                    "none",
                    "--runas",
                    Integer.toUnsignedString(user.uid()) + ":" + Integer.toUnsignedString(user.gid()),
                    "-i",
                    nodeDevice,
                    "-a",
                    part.address(),
                    "-n",
                    Integer.toString(part.prefixBits()),
                    "-g",
                    GATEWAY,
                    "-I",
                    DEVICE,
                    "-M",
                    MAC,
                    Integer.toString(anchor.localPid())));
            takeDevice(process, new NetworkNamespace(ProcessId.of(anchor.localPid())), network);
            try (Devices devices = new Devices(network)) {
                devices.start(DEVICE);
                devices.setDefaultRoute(
                        DEVICE,
                        part.host(),
                        InetAddress.ofLiteral(GATEWAY),
                        HexFormat.ofDelimiter(":").parseHex(MAC));
            }
            return process;
        } catch (IOException | RuntimeException e) {
            process.signal(SIGKILL);
            throw e;
        }
    }

    /** Lets the connections to the {@link Part#sitePorts} of all parts leave the job network. */
    static void routeSitePorts(Agent caretaker, NetworkNamespace network, List<Part> parts) {
        if (parts.stream().anyMatch(part -> !part.sitePorts().isEmpty())) {
            caretaker.write("/proc/sys/net/ipv4/conf/all/accept_local", "1"); // an answer may have the part's address
            try (Devices devices = new Devices(network)) {
                devices.postponeOwnAddresses();
                parts.forEach(part -> part.sitePorts().forEach(port -> devices.sendToGateway(part.host(), port)));
            }
        }
    }

    /** Returns a child of the user's agent in new namespaces. */
    private static Agent createUserNamespace(Agent ofUser, JobUser user) throws IOException {
        Agent anchor = ofUser.fork(0, 0, SIGCHLD);
        try {
            anchor.require("unshare", Nr.UNSHARE, CLONE_NEWUSER | CLONE_NEWNET);
            anchor.call(Nr.PRCTL, PR_SET_DUMPABLE, 1);
            anchor.write("/proc/self/setgroups", "deny");
            anchor.write("/proc/self/uid_map", "0 " + Integer.toUnsignedString(user.uid()) + " 1");
            anchor.write("/proc/self/gid_map", "0 " + Integer.toUnsignedString(user.gid()) + " 1");
            return anchor;
        } catch (RuntimeException e) {
            anchor.close();
            throw new IOException(
                    "pasta needs a user namespace, which the user cannot create (" + e.getMessage() + "); "
                            + namespaceRemedy(name -> KernelFiles.read(Path.of("/proc/sys", name.replace('.', '/')))
                                    .strip()),
                    e);
        }
    }

    /** Names the setting that forbids user namespaces. {@code sysctl} returns the value of a setting. */
    static String namespaceRemedy(UnaryOperator<String> sysctl) {
        return Stream.of(
                        "user.max_user_namespaces=0",
                        "kernel.unprivileged_userns_clone=0",
                        "kernel.apparmor_restrict_unprivileged_userns=1")
                .filter(setting -> setting.endsWith("=" + sysctl.apply(setting.substring(0, setting.indexOf('=')))))
                .findFirst()
                .map(setting -> "the cause is the sysctl " + setting)
                .orElse("check the node's security modules");
    }

    /** Without udev, only root may open /dev/net/tun. */
    private static void offerTunnelDevice(Agent root) {
        String action = "creating /dev/net/tun for pasta";
        root.require(action, Nr.UNSHARE, CLONE_NEWNS);
        root.require(action, Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
        root.require(action, Nr.MOUNT, "tmpfs", "/dev/net", "tmpfs", MS_NOSUID, "mode=755,size=4k");
        root.call(Nr.UMASK, 0);
        root.require(action, Nr.MKNOD, "/dev/net/tun", S_IFCHR | 0666, TUN_DEVICE);
    }

    /** pasta is ready when it has restricted itself with a seccomp filter. */
    private static void takeDevice(ProcessId process, NetworkNamespace from, NetworkNamespace to) throws IOException {
        Optional<String> filters = ProcFs.status(JobUnits.parent(), "Seccomp_filters");
        try (Devices devices = new Devices(from)) {
            for (int polls = 0;
                    devices.find(DEVICE).isEmpty()
                            || ProcFs.status(process.pid(), "Seccomp_filters").equals(filters);
                    polls++) {
                if (polls == MAX_POLLS || !process.isAlive()) {
                    throw new IOException("pasta has not started");
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            devices.moveTo(DEVICE, to);
        }
    }
}
