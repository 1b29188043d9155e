package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the control groups of guests, with cgroup v1 or v2. The groups are children of the node's group, so that
 * limits and figures of the node include its guests. Only guests with a nice value may be elsewhere. Thread-safe.
 */
final class GuestGroups {
    private static final Logger LOG = LoggerFactory.getLogger(GuestGroups.class);
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final String RUNTIME_PID =
            Long.toString(ProcessHandle.current().pid());

    /** The hierarchies in which this runtime has removed the leftovers. That happens before its first group there. */
    private static final Set<Path> CLEANED_ROOTS = new HashSet<>();

    /** The number of links of a directory without subdirectories. */
    private static final int LEAF_LINKS = 2;

    private static final List<String> LIMITS = List.of("memory.max", "memory.high", "cpu.max", "cpuset.cpus");

    /** The node's group in cgroup v2, and its parents. */
    private final List<Path> unified = CgroupDirectories.directoriesOf(
            KernelFiles.read(Path.of("/proc/self/cgroup")), KernelFiles.read(Path.of("/proc/self/mountinfo")), "");

    private final Set<Path> parents = new LinkedHashSet<>();

    /** Start of the groups' names. Contains the PID namespace, because the nodes of a lab share their parent group. */
    private String prefix = "";

    /** Finds the node's groups, and removes the groups of runtimes that were killed. Logs limits that cannot be set. */
    GuestGroups() {
        for (String controller : List.of("memory", "pids")) {
            try {
                prefix = "fulcrum-guest-" + Files.getAttribute(Path.of("/proc/self/ns/pid"), "unix:ino") + "-";
                List<Path> groups = groupsFor(controller);
                removeLeftoversOnce(groups.getLast(), prefix);
                parents.add(groups.getFirst());
            } catch (IOException e) {
                LOG.warn(
                        LogEvent.NODE_LIMITED,
                        "guests will run without a {} limit: {}; see docs/administrators/isolation.md",
                        controller,
                        e.getMessage());
            }
        }
    }

    /** Returns the node's group with a controller, and its parents. */
    private static List<Path> groupsFor(String controller) throws IOException {
        String cgroups = KernelFiles.read(Path.of("/proc/self/cgroup"));
        String mounts = KernelFiles.read(Path.of("/proc/self/mountinfo"));
        List<Path> version1 = CgroupDirectories.directoriesOf(cgroups, mounts, controller);
        List<Path> groups = version1.isEmpty() ? CgroupDirectories.directoriesOf(cgroups, mounts, "") : version1;
        if (groups.isEmpty() || !Files.isWritable(groups.getFirst())) {
            throw new IOException("the node has no writable cgroup");
        }
        if (version1.isEmpty()) {
            enableForChildren(groups.getFirst(), controller);
        }
        return groups;
    }

    /** With cgroup v2, only the root group may have both processes and children with limits (cgroups(7)). */
    private static void enableForChildren(Path group, String controller) throws IOException {
        if (!KernelFiles.read(group.resolve("cgroup.controllers")).contains(controller)) {
            throw new IOException("the cgroup " + group + " lacks this controller");
        }
        boolean isRoot = !Files.exists(group.resolve("cgroup.type"));
        List<String> members = Files.readAllLines(group.resolve("cgroup.procs"));
        if (!isRoot && !members.isEmpty()) {
            if (!members.contains(RUNTIME_PID) || !members.stream().allMatch(GuestGroups::belongsToRuntime)) {
                throw new IOException("the node shares the cgroup " + group + " with other processes");
            }
            Path own = Files.createDirectories(group.resolve(CgroupDirectories.OWN_PROCESSES));
            for (String pid : members) {
                Files.writeString(own.resolve("cgroup.procs"), pid);
            }
        }
        Files.writeString(group.resolve("cgroup.subtree_control"), "+" + controller);
    }

    private static boolean belongsToRuntime(String pid) {
        return pid.equals(RUNTIME_PID)
                || ProcFs.status(Integer.parseInt(pid), "PPid").equals(Optional.of(RUNTIME_PID));
    }

    private static synchronized void removeLeftoversOnce(Path root, String prefix) {
        if (CLEANED_ROOTS.add(root)) {
            removeLeftovers(root, prefix);
        }
    }

    /**
     * Removes the groups of ended runtimes at any depth, because such a runtime may have had another parent group. An
     * ended runtime may also have had the pid of this runtime.
     */
    static void removeLeftovers(Path parent, String prefix) {
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(parent, Files::isDirectory)) {
            for (Path group : groups) {
                String name = String.valueOf(group.getFileName());
                if (name.startsWith(prefix)) {
                    String runtimePid = name.substring(prefix.length()).split("-", 2)[0];
                    if (runtimePid.equals(RUNTIME_PID) || !Files.exists(Path.of("/proc", runtimePid))) {
                        GuestGroup.remove(group);
                    }
                } else if (mayHaveChildren(group)) {
                    removeLeftovers(group, prefix);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("cannot search {} for the groups of ended runtimes: {}", parent, e.getMessage());
        }
    }

    /** Saves the listing of most groups, which have dozens of files each. */
    private static boolean mayHaveChildren(Path group) {
        try {
            return !Files.getAttribute(group, "unix:nlink").equals(LEAF_LINKS);
        } catch (IOException removed) {
            return false;
        }
    }

    /**
     * Creates the group of a guest.
     *
     * @param admittedBytes memory with which the guest was admitted
     * @param nice the guest's lowest nice value if it is above 0, and otherwise 0
     */
    GuestGroup create(long admittedBytes, int nice) throws IOException {
        String name = prefix + RUNTIME_PID + "-" + NUMBERS.incrementAndGet();
        Optional<Path> root = nice > 0 ? rootForWeights(unified) : Optional.empty();
        Set<Path> chosen = new LinkedHashSet<>(parents);
        root.ifPresent(path -> {
            chosen.remove(unified.getFirst());
            chosen.add(path);
        });
        GuestGroup group = GuestGroup.create(
                chosen.stream().map(parent -> parent.resolve(name)).toList(), admittedBytes);
        if (root.isPresent()) {
            group.setNice(nice);
        }
        return group;
    }

    /**
     * Returns the root of cgroup v2 if a guest's niceness counts only there. With the cpu controller, the node's group
     * gets the same share as all users together, whatever the nice values in it are. Returns empty if the guest would
     * escape a limit of the node.
     *
     * @param groups the node's group and its parents
     */
    static Optional<Path> rootForWeights(List<Path> groups) {
        if (groups.isEmpty() || !Files.isWritable(groups.getLast())) {
            return Optional.empty();
        }
        String controllers = KernelFiles.read(groups.getLast().resolve("cgroup.subtree_control"));
        boolean limited = groups.subList(0, groups.size() - 1).stream()
                .flatMap(group -> LIMITS.stream().map(group::resolve))
                .map(KernelFiles::read)
                .anyMatch(limit -> !limit.isBlank() && !limit.startsWith("max"));
        return Optional.of(groups.getLast())
                .filter(root -> !limited && List.of(controllers.split("\\s+")).contains("cpu"));
    }
}
