package org.fulcrum.runtime.slurm;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * The control groups that contain a job between two allocations, with the limits of the first one. Slurm cannot reach
 * these processes. native-btl/slurm knows the name, which contains the PID namespace for the nodes of a lab.
 */
public record InterimGroup(int uid, String slurmId) {
    /** In this order, because cgroup v1 checks each value against the earlier ones. */
    private static final List<String> LIMITS = List.of(
            "cpuset.mems",
            "cpuset.cpus",
            "memory.limit_in_bytes",
            "memory.memsw.limit_in_bytes",
            "memory.max",
            "memory.swap.max");

    private static final int MAX_ROUNDS = 100;

    private static final long PAUSE_NANOS = 1_000_000;

    private interface Listing {
        Set<Integer> get() throws IOException;
    }

    private interface Step {
        void apply(int pid) throws IOException;
    }

    private List<Path> candidates() throws IOException {
        String name = "fulcrum-slurm-" + Files.getAttribute(Path.of("/proc/self/ns/pid"), "unix:ino") + "-"
                + Integer.toUnsignedString(uid) + "-" + slurmId;
        return JobGroups.roots().stream().map(root -> root.resolve(name)).toList();
    }

    /** Returns whether the groups exist. They may be empty. */
    public boolean exists() throws IOException {
        return candidates().stream().anyMatch(Files::exists);
    }

    /** Returns the processes in the groups. */
    public Set<Integer> processes() throws IOException {
        return candidates().stream().flatMap(JobGroups::processesIn).collect(Collectors.toSet());
    }

    /** Creates the groups, and moves all processes of a batch step into them, except the proxy. */
    public void takeFrom(BatchProxy proxy) throws IOException {
        List<Path> groups = new ArrayList<>();
        for (Path group : candidates()) {
            for (Path model : proxy.job().directories()) {
                if (model.startsWith(group.getParent())) {
                    groups.add(Files.createDirectories(group));
                    copyLimits(model, group);
                }
            }
        }
        untilEmpty(proxy::followers, keepingAffinity(pid -> JobGroups.move(pid, groups)));
    }

    /** Before Linux 6.2, a thread that enters another cpuset gets all CPUs of that cpuset. */
    private static Step keepingAffinity(Step move) {
        return pid -> {
            Map<Integer, byte[]> masks = new HashMap<>();
            ProcFs.threads(pid).forEach(tid -> masks.put(tid, Scheduling.processorsOf(tid)));
            move.apply(pid);
            masks.forEach((tid, mask) -> Scheduling.apply(tid, new ThreadScheduling(new byte[0], mask, 0)));
        };
    }

    private static void copyLimits(Path model, Path group) throws IOException {
        for (String file : LIMITS) {
            String value = KernelFiles.read(model.resolve(file)).strip();
            if (!value.isEmpty()) {
                Files.writeString(group.resolve(file), value, StandardOpenOption.WRITE);
            }
        }
    }

    /** Moves all processes into the groups of a proxy. */
    public void giveTo(BatchProxy proxy) throws IOException {
        untilEmpty(this::processes, keepingAffinity(proxy::admit));
    }

    /** Stops all processes, or lets them continue. They get no signal. */
    public void setFrozen(boolean isFrozen) throws IOException {
        for (Path group : candidates()) {
            if (Files.exists(group.resolve("freezer.state"))) {
                Files.writeString(
                        group.resolve("freezer.state"), isFrozen ? "FROZEN" : "THAWED", StandardOpenOption.WRITE);
            } else if (Files.exists(group.resolve("cgroup.freeze"))) {
                Files.writeString(group.resolve("cgroup.freeze"), isFrozen ? "1" : "0", StandardOpenOption.WRITE);
            }
        }
    }

    /** Kills the remaining processes. The guard of an Epilog ignores empty groups. */
    public void clear() throws IOException {
        setFrozen(false);
        untilEmpty(this::processes, pid -> Signals.send(pid, SIGKILL));
    }

    /** Kills the remaining processes, and removes the groups. */
    public void remove() throws IOException {
        clear();
        for (Path group : candidates()) {
            Files.deleteIfExists(group);
        }
    }

    /** Applies a step to processes until none is left. They may create others meanwhile. */
    private static void untilEmpty(Listing listing, Step step) throws IOException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<Integer> living = listing.get().stream()
                    .filter(pid -> ProcessId.of(pid).isAlive())
                    .toList();
            if (living.isEmpty()) {
                return;
            }
            for (int pid : living) {
                step.apply(pid);
            }
            LockSupport.parkNanos(round * PAUSE_NANOS);
        }
        throw new IOException("processes " + listing.get() + " stay in their cgroups");
    }
}
