package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.KernelFiles;
import org.fulcrum.runtime.linux.KernelText;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control group of one guest. Its memory limit is at least the admitted memory, and follows the free memory of the
 * node (docs/isolation.md). Thread-safe.
 */
final class GuestGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuestGroup.class);
    private static final long UPDATE_INTERVAL_MILLIS = 500;

    /** Memory for page tables, kernel stacks and growth on a full node, in bytes. */
    private static final long MARGIN_BYTES = 32L << 20;

    /** Tasks beside the program's threads: the vessel, the courier, and threads that are just ending. */
    private static final int EXTRA_TASKS = 64;

    private static final int MAX_THREADS = 16_384;
    private static final ScheduledExecutorService UPDATES = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("guest limits").factory());

    private final List<Path> directories;
    private final long admittedBytes;
    private long limitBytes;
    private @Nullable Future<?> updates;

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
        limitMemory();
        updates = UPDATES.scheduleWithFixedDelay(
                this::update, UPDATE_INTERVAL_MILLIS, UPDATE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    List<Path> directories() {
        return directories;
    }

    /** Limits the number of the program's threads. */
    void limitThreads(int threads) throws IOException {
        write(Math.clamp(threads, 1, MAX_THREADS) + EXTRA_TASKS, "pids.max");
    }

    private synchronized void update() {
        try {
            limitMemory();
        } catch (IOException e) {
            LOG.debug("memory limit of {} not changed, retrying: {}", directories, e.getMessage());
        }
    }

    private void limitMemory() throws IOException {
        // The free memory is read first. Otherwise, the growth between the two readings would lower the limit.
        long freeBytes = NodeMemory.availableBytes();
        long usedBytes = read("memory.current", "memory.usage_in_bytes")
                        .mapToLong(text -> KernelText.number(text).orElse(0))
                        .sum()
                - field("inactive_file", "memory.stat");
        long next = nextLimit(admittedBytes, limitBytes, usedBytes, freeBytes);
        write(next, "memory.max", "memory.limit_in_bytes");
        limitBytes = next;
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
                    "guest {} was killed for lack of memory; its limit was {} MB",
                    guest,
                    limitBytes / 1_000_000);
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
                    "cannot remove a control group, retrying at the next start of the node: {}",
                    e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        if (updates != null) {
            updates.cancel(false);
        }
        directories.forEach(GuestGroup::remove);
    }
}
