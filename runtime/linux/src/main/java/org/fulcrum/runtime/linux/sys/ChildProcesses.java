package org.fulcrum.runtime.linux.sys;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * Starts child processes of this runtime. Until a child executes its program, it has a copy of each descriptor of the
 * runtime. Some of these are copies of a managed program's descriptors. If the program closes the last end of a pipe,
 * the child's copy would keep the pipe open. Thread-safe.
 */
public final class ChildProcesses {
    private static final ReentrantReadWriteLock LOCK = new ReentrantReadWriteLock();
    private static final long POLL_MILLIS = 5;

    private ChildProcesses() {}

    /** Starts a process. When this method returns, the process executes its program. */
    public static Process start(ProcessBuilder builder) throws IOException {
        LOCK.readLock().lock();
        try {
            return builder.start();
        } finally {
            LOCK.readLock().unlock();
        }
    }

    /** The exit status and the standard output of a child process. */
    public record Result(int status, String output) {}

    /**
     * Runs a command without input. If it has not ended in time, kills it with its descendants and returns empty. Never
     * blocks in a read, because a descendant or a process that cannot be killed may keep the pipe open.
     */
    public static Optional<Result> run(ProcessBuilder builder, Duration timeout) throws IOException {
        Process process = start(builder);
        long deadline = System.nanoTime() + timeout.toNanos();
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (InputStream in = process.getInputStream()) {
            process.getOutputStream().close();
            do {
                boolean hasEnded = process.waitFor(in.available() > 0 ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
                output.writeBytes(in.readNBytes(in.available()));
                if (hasEnded) {
                    return Optional.of(new Result(process.exitValue(), output.toString(StandardCharsets.UTF_8)));
                }
            } while (System.nanoTime() - deadline < 0);
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + builder.command().getFirst() + " ran", e);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> descendants = process.descendants().toList();
                process.toHandle().destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    /**
     * Waits until no child process of the runtime has a copy of a descriptor that was closed before this call. This
     * takes a few milliseconds at most.
     */
    public static void awaitDescriptorsClosed() {
        LOCK.writeLock().lock();
        try {
            // This lock is free only while no process is being started.
        } finally {
            LOCK.writeLock().unlock();
        }
    }

    /** Returns the file of a program, from the runtime's PATH or from the directories for daemons. */
    public static Optional<Path> find(String program) {
        return Stream.of((Objects.requireNonNullElse(System.getenv("PATH"), "") + ":/usr/local/sbin:/usr/sbin")
                        .split(":"))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
