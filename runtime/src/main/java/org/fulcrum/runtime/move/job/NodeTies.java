package org.fulcrum.runtime.move.job;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.inventory.JobFindings;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.job.Obstacle;

/** Finds what a job may have on its node, besides descriptors and mappings. */
final class NodeTies {
    private static final List<String> CONTROLLERS = List.of("", "memory", "cpu", "cpuset");
    private static final List<String> LIMIT_FILES = List.of(
            "memory.max",
            "memory.high",
            "memory.limit_in_bytes",
            "cpu.max",
            "cpu.cfs_quota_us",
            "cpuset.cpus",
            "io.max");
    private static final Pattern UNLIMITED = Pattern.compile("|max.*|-1|\\d{19}");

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
                .filter(file ->
                        !UNLIMITED.matcher(KernelFiles.read(file).strip()).matches())
                .findFirst()
                .ifPresent(file -> findings.block(
                        Obstacle.CONFINED,
                        pid,
                        "a new home cannot apply the limit in " + file + "; move the processes one by one")));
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
