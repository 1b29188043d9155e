package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control group of one guest. Its memory limit is at least the admitted memory, and follows the free memory of the
 * node (docs/administrators/isolation.md). Thread-safe.
 */
final class GuestGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuestGroup.class);

    /** Memory for page tables, kernel stacks and growth on a full node, in bytes. */
    private static final long MARGIN_BYTES = 32L << 20;

    /** Tasks beside the program's threads: the vessel, the courier, and threads that are just ending. */
    private static final int EXTRA_TASKS = 64;

    private static final int MAX_THREADS = 16_384;
    /** Divisor for the part of a guest's headroom by which its limit may be out of date: 1/16. */
    private static final int TOLERANCE_DIVISOR = 16;

    private final List<Path> directories;
    private List<Path> usageFiles = List.of();
    private long admittedBytes;
    private long limitBytes;
    private long maxBytes = Long.MAX_VALUE;
    private long chargedBytes;
    private long cacheBytes;
    private boolean closed;

    private GuestGroup(List<Path> directories, long admittedBytes) {
        this.directories = directories;
        this.admittedBytes = admittedBytes;
    }

    /** Creates the directories of a group, one per hierarchy, and limits its memory. */
    static GuestGroup create(List<Path> directories, long admittedBytes) throws IOException {
        GuestGroup group = new GuestGroup(directories, admittedBytes);
        try {
            group.start();
            return group;
        } catch (IOException e) {
            group.close();
            throw e;
        }
    }

    private synchronized void start() throws IOException {
        for (Path directory : directories) {
            Files.createDirectories(directory);
        }
        usageFiles = files("memory.current", "memory.usage_in_bytes").toList();
        limitMemory(NodeMemory.availableBytes());
    }

    List<Path> directories() {
        return directories;
    }

    /** Gives the group the weight of a thread with this nice value. A failure leaves the usual weight. */
    void setNice(int nice) {
        try {
            write(nice, "cpu.weight.nice");
        } catch (IOException e) {
            LOG.debug("weight of {} not set: {}", directories, e.getMessage());
        }
    }

    /** Limits the number of the program's threads. */
    void limitThreads(int threads) throws IOException {
        write(Math.clamp(threads, 1, MAX_THREADS) + EXTRA_TASKS, "pids.max");
    }

    /** Raises the memory that the guest gets in any case, in bytes. */
    synchronized void admit(long bytes) throws IOException {
        if (bytes > admittedBytes) {
            admittedBytes = bytes;
            limitMemory(NodeMemory.availableBytes());
        }
    }

    /** Sets the memory that the guest may use at most, even on a node with more free memory. */
    synchronized void setMaxBytes(long bytes) {
        maxBytes = bytes + MARGIN_BYTES;
    }

    /**
     * Adapts the memory limit. Returns whether the guest's memory has changed since the last time.
     *
     * @param freeBytes free memory of the node, read before this call; otherwise, growth would lower the limit
     */
    synchronized boolean update(long freeBytes) {
        long before = chargedBytes;
        try {
            if (!closed) {
                limitMemory(freeBytes);
            }
        } catch (IOException e) {
            LOG.debug("memory limit of {} not changed, retrying: {}", directories, e.getMessage());
        }
        return chargedBytes != before;
    }

    private void limitMemory(long freeBytes) throws IOException {
        long charged = 0;
        for (Path file : usageFiles) {
            charged += KernelText.number(KernelFiles.read(file)).orElse(0);
        }
        if (charged != chargedBytes) {
            chargedBytes = charged;
            cacheBytes = field("inactive_file", "memory.stat");
        }
        long usedBytes = charged - cacheBytes;
        long next = Math.min(maxBytes, nextLimit(admittedBytes, limitBytes, usedBytes, freeBytes));
        // The free memory of a node changes all the time, and a write is expensive for hundreds of guests.
        if (Math.abs(next - limitBytes) > (next - usedBytes) / TOLERANCE_DIVISOR
                || limitBytes < Math.min(maxBytes, admittedBytes + MARGIN_BYTES)
                || limitBytes > maxBytes) {
            write(next, "memory.max", "memory.limit_in_bytes");
            limitBytes = next;
        }
    }

    /**
     * Returns the next memory limit. On a full node, the limit does not rise, and never falls below the used memory.
     */
    static long nextLimit(long admittedBytes, long limitBytes, long usedBytes, long freeBytes) {
        long guaranteed = Math.max(admittedBytes + MARGIN_BYTES, Math.min(limitBytes, usedBytes + MARGIN_BYTES));
        return Math.max(guaranteed, usedBytes + freeBytes - GuestBodies.SPARE_BYTES);
    }

    /** Logs a warning if the kernel has killed the guest for lack of memory. */
    synchronized void reportMemoryKill(ProcessKey guest) {
        if (field("oom_kill", "memory.events", "memory.oom_control") > 0) {
            LOG.warn(
                    LogEvent.GUEST_KILLED,
                    "guest {} was killed for lack of memory; its limit was {}",
                    guest,
                    ByteSize.of(limitBytes));
        }
    }

    private long field(String key, String... names) {
        return read(names)
                .mapToLong(text -> KernelText.field(text, key).orElse(0))
                .sum();
    }

    private Stream<String> read(String... names) {
        return files(names).map(KernelFiles::read);
    }

    private void write(long value, String... names) throws IOException {
        for (Path file : files(names).toList()) {
            Files.writeString(file, Long.toString(value));
        }
    }

    /** Returns the existing files with these names. The names differ between cgroup v2 and v1. */
    private Stream<Path> files(String... names) {
        return directories.stream()
                .flatMap(directory -> Stream.of(names).map(directory::resolve))
                .filter(Files::exists);
    }

    /** Removes the directory of a group whose processes have ended. */
    static void remove(Path directory) {
        try {
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot remove a cgroup, retrying at the next start of the node: {}",
                    e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        directories.forEach(GuestGroup::remove);
    }
}
