package org.fulcrum.runtime.cli.doctor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.linux.measure.CgroupDirectories;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.platform.DefaultPaths;

/** Checks the memory limits of a runtime, and whether the runtime can limit its guests. */
record MemoryCheck(Consumer<Diagnosis> results) {
    private static final Pattern PROCESS_LIMIT = Pattern.compile("Max (address space|data size) +([0-9]{1,18}) ");

    /** Checks a running runtime, or a process that has the limits that the runtime would have. */
    void run(int pid, boolean running) {
        Path process = Path.of("/proc", Integer.toString(pid));
        CgroupDirectories groups = CgroupDirectories.parse(
                KernelFiles.read(process.resolve("cgroup")), KernelFiles.read(Path.of("/proc/self/mountinfo")));
        results.accept(checkAmount(NodeMemory.of(groups)));
        results.accept(
                canLimitGuests(groups, running)
                        ? Diagnosis.ok("memory", "each guest gets a memory limit")
                        : Level.WARNING.of(
                                "memory",
                                "guests run without a memory limit, because the node has no cgroup of its own",
                                DefaultPaths.uid() == 0
                                        ? "run the node as a service with Delegate=yes, on a kernel with the memory controller"
                                        : "start the node with `systemd-run --user -p Delegate=yes`; this needs cgroup v2"));
        PROCESS_LIMIT
                .matcher(KernelFiles.read(process.resolve("limits")))
                .results()
                .forEach(limit -> results.accept(Level.WARNING.of(
                        "memory",
                        "the %s of the daemon is limited to %d MiB, so larger guests cannot arrive"
                                .formatted(limit.group(1), Long.parseLong(limit.group(2)) >> 20),
                        "start the node without `ulimit -v`, `ulimit -d`, LimitAS= and LimitDATA=")));
    }

    private static Diagnosis checkAmount(NodeMemory memory) {
        long machineBytes = KernelText.sizeBytes(KernelFiles.read(Path.of("/proc/meminfo")), "MemTotal:")
                .orElse(0);
        String text = "%d of %d MiB are free".formatted(memory.freeBytes() >> 20, memory.totalBytes() >> 20);
        String raise = "raise the limit, for the service with `systemctl set-property fulcrum MemoryMax=infinity`";
        if (memory.freeBytes() < 2 * GuestBodies.SPARE_BYTES) {
            return Level.WARNING.of(
                    "memory", "only " + text + ", too little for most guests", "end programs, or " + raise);
        }
        return memory.totalBytes() < machineBytes
                ? Level.NOTE.of(
                        "memory",
                        "a cgroup limits the daemon and its guests: " + text,
                        "if this is not intended, " + raise)
                : Diagnosis.ok("memory", text);
    }

    /** With cgroup v2, a running node has enabled the controller. Before its start, only the machine can be checked. */
    private static boolean canLimitGuests(CgroupDirectories groups, boolean running) {
        if (!groups.memory().isEmpty()) {
            return Files.isWritable(groups.memory().getFirst());
        }
        if (groups.unified().isEmpty()) {
            return false;
        }
        Path group = running ? groups.unified().getFirst() : groups.unified().getLast();
        return Files.isWritable(group)
                && KernelFiles.read(group.resolve(running ? "cgroup.subtree_control" : "cgroup.controllers"))
                        .contains("memory");
    }
}
