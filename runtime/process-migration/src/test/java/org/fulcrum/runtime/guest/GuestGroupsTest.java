package org.fulcrum.runtime.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chooses the parent group for a guest with a nice value, and removes the groups of ended runtimes. */
class GuestGroupsTest {
    @Test
    void niceGuestLeavesTheNodesGroupOnlyIfThatHasAWeightAndNoLimit(@TempDir Path root) throws IOException {
        Path service = Files.createDirectories(root.resolve("system.slice/fulcrum.service"));
        List<Path> groups = List.of(service, root.resolve("system.slice"), root);
        Files.writeString(root.resolve("cgroup.subtree_control"), "cpuset memory pids\n");
        assertEquals(Optional.empty(), GuestGroups.rootForWeights(groups));
        Files.writeString(root.resolve("cgroup.subtree_control"), "cpu memory pids\n");
        Files.writeString(service.resolve("cpu.max"), "max 100000\n");
        assertEquals(Optional.of(root), GuestGroups.rootForWeights(groups));
        Files.writeString(root.resolve("system.slice/memory.max"), "1073741824\n");
        assertEquals(Optional.empty(), GuestGroups.rootForWeights(groups));
    }

    @Test
    void groupsOfEndedRuntimesAreRemovedBelowAnyParent(@TempDir Path root) throws IOException {
        String prefix = "fulcrum-guest-7-";
        int endedPid = Integer.MAX_VALUE;
        List<Path> left = List.of(
                root.resolve(prefix + endedPid + "-1"),
                root.resolve("user.slice/session-3.scope/" + prefix + endedPid + "-2"),
                root.resolve(
                        "fulcrum.service/" + prefix + ProcessHandle.current().pid() + "-1"));
        List<Path> used = List.of(
                root.resolve("fulcrum.service/" + prefix + "1-1"), root.resolve("fulcrum-guest-8-" + endedPid + "-1"));
        for (Path group : Stream.concat(left.stream(), used.stream()).toList()) {
            Files.createDirectories(group);
        }

        GuestGroups.removeLeftovers(root, prefix);

        assertEquals(
                used,
                Stream.concat(left.stream(), used.stream())
                        .filter(Files::exists)
                        .toList());
    }
}
