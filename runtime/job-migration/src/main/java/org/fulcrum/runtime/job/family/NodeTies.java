package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.JobUser;

/** Finds what a job may have on its node, besides descriptors and mappings. */
public final class NodeTies {
    private static final List<String> CONTROLLERS = List.of("", "memory", "cpu", "cpuset", "pids", "devices");
    private static final List<String> LIMIT_FILES = List.of(
            "memory.max",
            "memory.high",
            "memory.limit_in_bytes",
            "cpu.max",
            "cpu.cfs_quota_us",
            "cpuset.cpus",
            "io.max",
            "pids.max",
            "devices.list");
    private static final Pattern UNLIMITED = Pattern.compile("|max.*|-1|a \\*:\\* rwm|\\d{19}");

    /** systemd limits the tasks of each unit to at least this part of the kernel's limit, also without an order. */
    private static final double DEFAULT_TASKS_PART = 0.14;

    private static final int BPF_PROG_QUERY = 16;
    private static final int BPF_CGROUP_DEVICE = 6;
    private static final int QUERY_BYTES = 64;
    private static final int QUERY_PROGRAM_COUNT = 24;

    private NodeTies() {}

    /** Refuses processes in control groups with limits, unless these groups also contain the node's runtime. */
    public static void checkControlGroups(Agent root, Set<Integer> members, JobFindings findings) {
        String mounts = KernelFiles.read(Path.of("/proc/self/mountinfo"));
        Set<Path> checked = new HashSet<>(groupsOf(KernelFiles.read(Path.of("/proc/self/cgroup")), mounts));
        Map<String, Integer> pidByGroups = new HashMap<>();
        members.forEach(pid -> pidByGroups.put(ProcFs.text(pid, "cgroup").orElse(""), pid));
        pidByGroups.forEach((groups, pid) -> groupsOf(groups, mounts).stream()
                .filter(checked::add)
                .flatMap(group -> limitsOf(root, group))
                .findFirst()
                .ifPresent(limit -> findings.block(
                        Obstacle.CONFINED,
                        pid,
                        "the target node cannot apply " + limit + "; move the processes one by one")));
    }

    private static Stream<String> limitsOf(Agent root, Path group) {
        return Stream.concat(
                LIMIT_FILES.stream()
                        .map(group::resolve)
                        .filter(NodeTies::isLimit)
                        .map(file -> "the limit in " + file),
                hasDeviceFilter(root, group) ? Stream.of("the device filter of " + group) : Stream.empty());
    }

    /** In cgroup v2, a program of BPF restricts the devices, and no file shows it. */
    private static boolean hasDeviceFilter(Agent root, Path group) {
        long directory = root.call(Nr.OPEN, group.toString(), O_RDONLY);
        ByteBuffer query = struct(QUERY_BYTES).putInt((int) directory).putInt(BPF_CGROUP_DEVICE);
        long result = root.call(Nr.BPF, BPF_PROG_QUERY, query, QUERY_BYTES);
        root.call(Nr.CLOSE, directory);
        return result == 0 && query.getInt(QUERY_PROGRAM_COUNT) > 0;
    }

    static boolean isLimit(Path file) {
        String value = KernelFiles.read(file).strip();
        return !UNLIMITED.matcher(value).matches()
                && (!file.endsWith("pids.max")
                        || Long.parseLong(value)
                                < DEFAULT_TASKS_PART * Math.min(kernelLimit("pid_max"), kernelLimit("threads-max")));
    }

    private static long kernelLimit(String name) {
        return Long.parseLong(
                KernelFiles.read(Path.of("/proc/sys/kernel", name)).strip());
    }

    /** Refuses a container that may not create user namespaces, as after {@code bwrap --disable-userns}. */
    public static void checkNamespaceLimit(Agent root, JobUser user, int pid, JobFindings findings) {
        try (Agent probe = root.fork(0, 0, SIGCHLD)) {
            long namespace = probe.call(Nr.OPEN, "/proc/" + pid + "/ns/user", O_RDONLY);
            probe.become(user);
            if (probe.call(Nr.SETNS, namespace, CLONE_NEWUSER) != 0 || probe.call(Nr.UNSHARE, CLONE_NEWUSER) != 0) {
                findings.block(
                        ObstacleKind.NAMESPACE,
                        pid,
                        "its container has another owner, or forbids user namespaces; move the processes one by one");
            }
        }
    }

    private static List<Path> groupsOf(String groups, String mounts) {
        return CONTROLLERS.stream()
                .flatMap(controller -> CgroupDirectories.directoriesOf(groups, mounts, controller).stream())
                .toList();
    }
}
