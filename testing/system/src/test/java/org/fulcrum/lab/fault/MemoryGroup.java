package org.fulcrum.lab.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A control group that limits the memory of its processes. Uses cgroup v1 or v2, depending on the machine. */
final class MemoryGroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final long TIMEOUT_NANOS = 60_000_000_000L;
    private static final Path VERSION_1_ROOT = ROOT.resolve("memory");

    private final Path parent;
    private final Path group;

    MemoryGroup(String name, long bytes) throws IOException {
        boolean isVersion1 = Files.exists(VERSION_1_ROOT);
        parent = isVersion1 ? VERSION_1_ROOT : ROOT;
        group = parent.resolve(name);
        Files.createDirectories(group);
        Files.writeString(group.resolve(isVersion1 ? "memory.limit_in_bytes" : "memory.max"), String.valueOf(bytes));
    }

    /**
     * Adds a process. From now on, memory that the process allocates counts towards the limit. Returns false if the
     * process has just died.
     */
    boolean add(long pid) throws IOException {
        return moveProcess(Long.toString(pid), group);
    }

    /**
     * Moves all processes out of the group and deletes the group. A process that dies meanwhile leaves the group
     * automatically (cgroups(7)).
     */
    @Override
    public void close() throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        List<String> remainingPids = members();
        while (!remainingPids.isEmpty()) {
            for (String pid : remainingPids) {
                release(pid);
            }
            remainingPids = members();
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(group + " still has " + remainingPids);
            }
        }
        Files.delete(group);
    }

    private List<String> members() throws IOException {
        return Files.readAllLines(group.resolve("cgroup.procs"));
    }

    /**
     * Moves a process to the parent group. This fails if the process is dying, which is no error. All other problems
     * are found by the deadline in {@link #close}.
     */
    private void release(String pid) throws IOException {
        boolean unusedMoved = moveProcess(pid, parent);
    }

    private static boolean moveProcess(String pid, Path to) throws IOException {
        try {
            Files.writeString(to.resolve("cgroup.procs"), pid);
            return true;
        } catch (IOException failed) {
            if (!String.valueOf(failed.getMessage()).contains("No such process")) {
                throw failed;
            }
            return false;
        }
    }
}
