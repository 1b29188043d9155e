package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.inventory.JobFindings;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.job.JobUser;
import org.fulcrum.runtime.platform.job.Obstacle;

/** Finds what a job may have on its node, besides descriptors and mappings. */
final class NodeTies {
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

    private NodeTies() {}

    /** Refuses processes in control groups with limits, unless these groups also contain the node's runtime. */
    static void checkControlGroups(Set<Integer> members, JobFindings findings) {
        String mounts = KernelFiles.read(Path.of("/proc/self/mountinfo"));
        Set<Path> checked = new HashSet<>(groupsOf(KernelFiles.read(Path.of("/proc/self/cgroup")), mounts));
        Map<String, Integer> pidByGroups = new HashMap<>();
        members.forEach(pid -> pidByGroups.put(ProcFs.text(pid, "cgroup").orElse(""), pid));
        pidByGroups.forEach((groups, pid) -> groupsOf(groups, mounts).stream()
                .filter(checked::add)
                .flatMap(group -> LIMIT_FILES.stream().map(group::resolve))
                .filter(NodeTies::isLimit)
                .findFirst()
                .ifPresent(file -> findings.block(
                        Obstacle.CONFINED,
                        pid,
                        "a new home cannot apply the limit in " + file + "; move the processes one by one")));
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
    static void checkNamespaceLimit(Agent root, JobUser user, int pid, JobFindings findings) {
        try (Agent probe = root.fork(0, 0, SIGCHLD)) {
            long namespace = probe.call(Nr.OPEN, "/proc/" + pid + "/ns/user", O_RDONLY);
            probe.become(user);
            if (probe.call(Nr.SETNS, namespace, CLONE_NEWUSER) != 0 || probe.call(Nr.UNSHARE, CLONE_NEWUSER) != 0) {
                findings.block(
                        Obstacle.CONFINED,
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

    /**
     * Refuses a job whose user has changed an object of System V since the job's start. No process lists these objects.
     */
    static void checkSystemV(UserAgent agent, long startedMillis, JobFindings findings) {
        for (String kind : List.of("shm", "sem", "msg")) {
            List<List<String>> table = agent.read("/proc/sysvipc/" + kind)
                    .lines()
                    .map(line -> List.of(line.strip().split("\\s+")))
                    .toList();
            table.stream()
                    .skip(1)
                    .filter(row ->
                            Integer.parseUnsignedInt(row.get(table.getFirst().indexOf("cuid")))
                                    == agent.user().uid())
                    .filter(row -> Long.parseLong(row.get(table.getFirst().indexOf("ctime"))) >= startedMillis / 1000)
                    .findFirst()
                    .ifPresent(row -> findings.block(
                            Obstacle.MAPPING,
                            0,
                            "the job may use the System V object " + kind + " " + row.get(1)
                                    + ", which cannot move; if nothing uses it, remove it with ipcrm"));
        }
    }
}
