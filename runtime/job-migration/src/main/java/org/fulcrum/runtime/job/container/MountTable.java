package org.fulcrum.runtime.job.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** The mounts of a process, from /proc/PID/mountinfo. Used by one thread. */
final class MountTable {
    private final List<MountLine> all;
    private final Set<String> devices;
    private final List<MountLine> visible = new ArrayList<>();

    MountTable(String text) {
        all = text.lines().map(MountLine::parse).toList();
        devices = all.stream().map(MountLine::device).collect(Collectors.toSet());
    }

    static MountTable of(int pid) throws IOException {
        return new MountTable(new String(ProcFs.bytes(pid, "mountinfo"), StandardCharsets.ISO_8859_1));
    }

    List<MountLine> all() {
        return all;
    }

    Set<String> devices() {
        return devices;
    }

    /**
     * Returns the mounts that no other mount covers, parents first. Throws IllegalArgumentException if there is no
     * root.
     */
    List<MountLine> visible() {
        if (!visible.isEmpty()) {
            return visible;
        }
        addVisible(
                all.stream()
                        .filter(line -> line.point().isEmpty())
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("its root directory is no mount")),
                all.stream()
                        .filter(line -> line.id() != line.parent())
                        .collect(Collectors.groupingBy(MountLine::parent)));
        return visible;
    }

    private void addVisible(MountLine mount, Map<Integer, List<MountLine>> childrenById) {
        List<MountLine> children = childrenById.getOrDefault(mount.id(), List.of());
        if (children.stream().noneMatch(child -> child.point().equals(mount.point()))) {
            visible.add(mount);
        }
        children.stream()
                .filter(child ->
                        children.stream().noneMatch(other -> child.point().startsWith(other.point() + "/")))
                .forEach(child -> addVisible(child, childrenById));
    }
}
