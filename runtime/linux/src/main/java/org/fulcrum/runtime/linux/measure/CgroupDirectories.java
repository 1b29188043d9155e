package org.fulcrum.runtime.linux.measure;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Directories of this process's control groups, found in the text of {@code /proc/self/cgroup} and
 * {@code /proc/self/mountinfo} (cgroups(7), proc(5)). Does no I/O.
 *
 * @param unified directories of cgroup v2, from the process's own group up to the mounted root; empty if v2 is not
 *     mounted
 * @param cpu the same for the v1 cpu controller
 * @param memory the same for the v1 memory controller
 */
public record CgroupDirectories(List<Path> unified, List<Path> cpu, List<Path> memory) {
    /** Name of the v2 group for the node's own processes. Its parent is the group of the node, with the guests. */
    public static final String OWN_PROCESSES = "fulcrum-node";

    private static final int MOUNT_ROOT = 3;
    private static final int MOUNT_POINT = 4;

    public static CgroupDirectories parse(String cgroups, String mounts) {
        return new CgroupDirectories(
                directoriesOf(cgroups, mounts, ""),
                directoriesOf(cgroups, mounts, "cpu"),
                directoriesOf(cgroups, mounts, "memory"));
    }

    /** Returns the directories of a v1 controller, or of v2 for an empty name, from the own group up to the root. */
    public static List<Path> directoriesOf(String cgroups, String mounts, String controller) {
        Optional<String> group = groupOf(cgroups, controller);
        Optional<String[]> mount = mountOf(mounts, controller);
        if (group.isEmpty() || mount.isEmpty()) {
            return List.of();
        }
        Path point = Path.of(mount.get()[MOUNT_POINT].replace("\\040", " "));
        return withParents(point, relativeGroup(Path.of(mount.get()[MOUNT_ROOT]), Path.of(group.get())));
    }

    /**
     * Returns the path of the process's group for a controller. A line of /proc/self/cgroup has the form
     * {@code ID:CONTROLLERS:PATH}; v2 has id 0 and no controllers. A path that begins with {@code /..} is outside this
     * cgroup namespace and not visible here, so the root is used.
     */
    private static Optional<String> groupOf(String cgroups, String controller) {
        return cgroups.lines()
                .map(line -> line.split(":", 3))
                .filter(f -> f.length == 3 && f[2].startsWith("/"))
                .filter(f -> controller.isEmpty()
                        ? f[0].equals("0") && f[1].isEmpty()
                        : Arrays.asList(f[1].split(",")).contains(controller))
                .map(f -> f[2].startsWith("/..") ? "/" : f[2])
                .findFirst();
    }

    /**
     * Returns the fields of the mountinfo line of a controller. The line has the form {@code id parent dev root point
     * options… - type source superoptions}.
     */
    private static Optional<String[]> mountOf(String mounts, String controller) {
        return mounts.lines()
                .filter(line -> isMountOf(line, controller))
                .map(line -> line.split(" "))
                .filter(f -> f.length > MOUNT_POINT)
                .findFirst();
    }

    private static boolean isMountOf(String line, String controller) {
        int dash = line.indexOf(" - ");
        if (dash < 0) {
            return false;
        }
        String[] tail = line.substring(dash + 3).split(" ", -1);
        return controller.isEmpty()
                ? tail[0].equals("cgroup2")
                : tail.length == 3
                        && tail[0].equals("cgroup")
                        && Arrays.asList(tail[2].split(",")).contains(controller);
    }

    private static Path relativeGroup(Path root, Path group) {
        Path rest = group.startsWith(root) ? root.relativize(group) : Path.of("");
        return rest.normalize().startsWith("..") ? Path.of("") : rest;
    }

    private static List<Path> withParents(Path point, Path group) {
        List<Path> directories = new ArrayList<>();
        for (Path at = point.resolve(group).normalize(); at != null && at.startsWith(point); at = at.getParent()) {
            if (!at.endsWith(OWN_PROCESSES)) {
                directories.add(at);
            }
        }
        return List.copyOf(directories);
    }
}
