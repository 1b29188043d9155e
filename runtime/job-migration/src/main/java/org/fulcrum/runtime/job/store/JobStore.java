package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.security.SealKeys;

/**
 * The checkpoint directory. Each user may create directories in it, and each has one stored job. So the runtime trusts
 * nothing here but a label with the right seal. Thread-safe.
 */
public final class JobStore {
    private static final Pattern ENTRY_NAME = Pattern.compile("j-[a-z0-9]{1,40}-[0-9a-f]{8}");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_READERS = 4;
    private static final int MAX_ENTRIES = 100_000;
    private static final int MAX_FILES = 100;
    private static final int ALL_MAY_CREATE = 01777;

    /** With less room, even the checkpoint of a small script may fail. */
    private static final long MIN_FREE_BYTES = 8 << 20;

    private static final long MIN_FREE_ENTRIES = 16;

    /** The errors of open(2) for a name that is missing, or is a file of the wrong kind. */
    private static final Set<Integer> NO_SUCH_FILE = Set.of(Errno.ENOENT, Errno.ENOTDIR, Errno.ELOOP, Errno.ENXIO);

    private final Path directory;
    private final SealKeys.Source keys;
    private final CheckpointRules rules;
    private final StoreMarker marker;
    private final Duration timeout;

    /** A thread that waits for a file server cannot be ended, so the number of these threads is limited. */
    private final Semaphore readers = new Semaphore(MAX_READERS);

    /** Prepares the use of a directory. Does not access it. */
    public JobStore(Path directory, SealKeys.Source keys, CheckpointRules rules, Path stateDirectory) {
        this(directory, keys, rules, stateDirectory, TIMEOUT);
    }

    JobStore(Path directory, SealKeys.Source keys, CheckpointRules rules, Path stateDirectory, Duration timeout) {
        this.timeout = timeout;
        marker = new StoreMarker(directory, stateDirectory);
        this.directory = directory;
        this.keys = keys;
        this.rules = rules;
    }

    /** Returns the settings for protected jobs. */
    public CheckpointRules rules() {
        return rules;
    }

    /** Returns the path of the checkpoint directory. */
    public Path directory() {
        return directory;
    }

    /** Returns the keys of the seal. */
    public SealKeys keys() throws IOException {
        return keys.get();
    }

    /** Returns the directory of one image, which may not exist yet. The agent must have the mounts of the node. */
    public ImageDirectory open(UserAgent agent, String name) {
        return new ImageDirectory(agent, directory + "/" + name, marker);
    }

    /** Returns why the directory is not as it must be. Waits at most 10 s. */
    public Optional<String> problem() {
        try {
            SealKeys unusedKeys = keys();
            return withTimeout(_ -> isOpenToAll() ? Optional.empty() : Optional.of(wrongMode()));
        } catch (IOException e) {
            return Optional.of(Failures.describe(e));
        }
    }

    /** An empty mount point has the wrong mode too, and must keep it. Otherwise, it would accept images. */
    private String wrongMode() throws IOException {
        if (marker.isRemembered() && !marker.exists(RUNTIME)) {
            return "cannot read " + directory + ": " + marker.absence();
        }
        return directory
                + " must be a directory with the mode 1777; if its storage is mounted, run `install -d -m 1777 "
                + directory + "`";
    }

    private boolean isOpenToAll() {
        return FileStatus.of(RUNTIME, directory + "/.")
                .filter(status -> (status.mode() & ALL_MAY_CREATE) == ALL_MAY_CREATE)
                .isPresent();
    }

    /** Returns why no job can be stored: a {@link #problem}, or a full file system. Waits at most 20 s. */
    public Optional<String> writeProblem() {
        return problem().or(() -> {
            try {
                return withTimeout(_ -> FileCalls.roomIn(RUNTIME, directory.toString()))
                        .filter(room -> room.bytes() < MIN_FREE_BYTES || room.entries() < MIN_FREE_ENTRIES)
                        .map(_ -> "the checkpoint directory " + directory
                                + " is full, so checkpoints and hibernations fail");
            } catch (IOException e) {
                return Optional.of(Failures.describe(e));
            }
        });
    }

    /** Returns a warning if the lease is too short for the file system. Waits at most 10 s. */
    public Optional<String> leaseWarning() throws IOException {
        return rules.warningFor(withTimeout(_ -> FileCalls.recoveryTime(RUNTIME, directory.toString())));
    }

    /**
     * Returns the entries of one job, or all entries if the id is empty. Times out after 10 s without progress, so a
     * long listing can take longer. An error in one entry makes only that entry {@link StoreEntry#isUnreadable
     * unreadable}.
     *
     * @throws IOException if the directory cannot be read, or may not be mounted
     */
    public List<StoreEntry> list(String jobId) throws IOException {
        return listWithPrefix(jobId.isEmpty() ? "j-" : jobId + "-");
    }

    /** Like {@link #list}, for all parts of the job to which a part belongs. */
    public List<StoreEntry> listParts(Job part) throws IOException {
        return listWithPrefix(Job.wholeId(part.id()));
    }

    private List<StoreEntry> listWithPrefix(String prefix) throws IOException {
        return withTimeout(progress -> {
            // NFS would answer from its cache for up to a minute, and so hide the jobs that other nodes have stored.
            Optional<FileStatus> unusedStatus = FileStatus.lookUp(RUNTIME, directory + "/.");
            requireMounted(progress);
            List<StoreEntry> entries = readAll(prefix, progress);
            requireMounted(progress);
            return entries;
        });
    }

    /** A directory of release 0.3 has no marker. A sealed label proves the mount as well. */
    private void requireMounted(Runnable progress) throws IOException {
        if (!marker.exists(RUNTIME)) {
            boolean isFirstUse = !marker.isRemembered() && isOpenToAll();
            if (!isFirstUse
                    && readAll("j-", progress).stream()
                            .allMatch(entry -> entry.label().isEmpty())) {
                throw new IOException(marker.absence());
            }
            marker.create(RUNTIME);
        } else {
            marker.remember();
        }
    }

    private List<StoreEntry> readAll(String prefix, Runnable progress) throws IOException {
        List<StoreEntry> entries = new ArrayList<>();
        for (String name : namesIn(directory, MAX_ENTRIES, prefix, progress)) {
            if (ENTRY_NAME.matcher(name).matches()) {
                Optional<StoreEntry> entry = read(name);
                // NFS reports ESTALE for a file that another node has just replaced or removed.
                (entry.filter(StoreEntry::isUnreadable).isPresent() ? read(name) : entry).ifPresent(entries::add);
                progress.run();
            }
        }
        return entries;
    }

    /** An access to the checkpoint directory. Each call of {@code progress} restarts its timeout. */
    private interface DirectoryWork<T> {
        T run(Runnable progress) throws IOException;
    }

    private <T> T withTimeout(DirectoryWork<T> work) throws IOException {
        AtomicLong deadline = new AtomicLong(System.nanoTime() + timeout.toNanos());
        FutureTask<T> task = new FutureTask<>(() -> {
            try {
                return work.run(() -> deadline.set(System.nanoTime() + timeout.toNanos()));
            } finally {
                readers.release();
            }
        });
        try {
            if (readers.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                Thread.ofPlatform().daemon().name("checkpoint directory").start(task);
            }
            return await(task, deadline);
        } catch (ExecutionException e) {
            throw new IOException(
                    "cannot read " + directory + ": "
                            + (e.getCause() instanceof IOException cause
                                    ? TextFile.cause(cause)
                                    : Failures.describe(e)),
                    e);
        } catch (TimeoutException e) {
            throw new IOException(directory + " does not answer within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the listing of " + directory + " was interrupted", e);
        }
    }

    private static <T> T await(FutureTask<T> task, AtomicLong deadline)
            throws ExecutionException, InterruptedException, TimeoutException {
        while (true) {
            try {
                return task.get(deadline.get() - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (System.nanoTime() - deadline.get() >= 0) {
                    throw e;
                }
            }
        }
    }

    private static List<String> namesIn(Path path, int max, String prefix, Runnable progress) throws IOException {
        try (Stream<Path> entries = Files.list(path.resolve("."))) {
            return entries.peek(_ -> progress.run())
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> name.startsWith(prefix))
                    .limit(max)
                    .toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getCause());
        }
    }

    /** A user may replace any name by a link or a pipe at any time. So all names are relative to an open directory. */
    private Optional<StoreEntry> read(String name) throws IOException {
        SealKeys known = keys();
        try (PinnedFile store = PinnedFile.find(directory + "/.");
                PinnedFile entry = store.child(name, O_DIRECTORY)) {
            int fd = entry.fd();
            if (NO_SUCH_FILE.contains(-fd)) {
                return Optional.empty();
            }
            Optional<FileStatus> status = fd < 0 ? FileStatus.of(RUNTIME, directory + "/" + name) : entry.status();
            JobUser owner = status.map(found -> new JobUser(found.uid(), found.gid(), List.of()))
                    .orElse(StoreEntry.UNKNOWN_OWNER);
            long millis = TimeUnit.NANOSECONDS.toMillis(
                    status.map(FileStatus::modifiedNanos).orElse(0L));
            List<String> files = List.of();
            boolean isListed = false;
            try {
                Kernel.check(fd >= 0 && status.isEmpty() ? -Errno.EIO : fd, "its directory cannot be opened");
                files = namesIn(Path.of(entry.path()), MAX_FILES, "", () -> {});
                isListed = true;
                Labels.Opened label;
                try (PinnedFile file = entry.child(ImageDirectory.LABEL, O_RDONLY)) {
                    label = Labels.open(readLabel(file.fd()), name, known);
                }
                // A file server may give the files of root to another user.
                if (label.job().user().uid() != owner.uid()
                        && label.job().user().uid() != 0) {
                    throw new IOException("its directory belongs to another user");
                }
                return Optional.of(
                        new StoreEntry(name, owner, millis, files, Optional.of(label.job()), "", label.keyId(), false));
            } catch (IOException | KernelException e) {
                boolean isUnreadable = !isListed || e instanceof KernelException;
                return Optional.of(new StoreEntry(
                        name, owner, millis, files, Optional.empty(), Failures.describe(e), "", isUnreadable));
            }
        }
    }

    /** Throws {@link IOException} if there is no label, and {@link KernelException} if an error hides the label. */
    private static byte[] readLabel(int fd) throws IOException {
        if (NO_SUCH_FILE.contains(-fd)) {
            throw new IOException("its label cannot be opened: " + Errno.name(-fd));
        }
        FileStatus status = FileStatus.of((int) Kernel.check(fd, "its label cannot be opened"));
        if (status.type() != S_IFREG) {
            throw new IOException("its label is no regular file");
        }
        ByteBuffer bytes = struct((int) Math.min(Labels.MAX_BYTES, status.size()));
        return head(bytes, RUNTIME.require("its label cannot be read", Nr.PREAD64, fd, bytes, bytes.capacity(), 0));
    }

    /**
     * Returns the directories with rolled-back files that are older than a time, each with its owner. Times out after
     * 10 s without progress.
     */
    public Map<String, JobUser> rolledBackBefore(long millis) throws IOException {
        return withTimeout(progress -> {
            Map<String, JobUser> old = new HashMap<>();
            for (String name : namesIn(directory, MAX_ENTRIES, CheckpointFiles.ROLLED_BACK + "j-", progress)) {
                FileStatus.of(RUNTIME, directory + "/" + name)
                        .filter(status -> TimeUnit.NANOSECONDS.toMillis(status.changedNanos()) < millis)
                        .ifPresent(status ->
                                old.put(directory + "/" + name, new JobUser(status.uid(), status.gid(), List.of())));
                progress.run();
            }
            return old;
        });
    }
}
