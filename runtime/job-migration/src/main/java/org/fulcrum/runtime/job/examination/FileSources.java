package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.FileControl.F_GET_SEALS;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.R_OK;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.NameCaches;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.Unmovable;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.holding.UsedFile.Use;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.FileIdentity;

/**
 * Decides how the new home gets each file of a job. Remembers the answers of that node, so that the pause needs few.
 */
final class FileSources {
    private static final Duration HASH_TIMEOUT = Duration.ofSeconds(10);
    private static final long HASH_POLL_NANOS = 200_000_000;
    private static final String MEMFD = "/memfd:";
    private static final int MAX_NAME_CHARS = 249;
    private static final int FIRST_PERSONAL_UID = 1_000;

    /** A stored job takes along the programs and libraries up to this size, even if they are on shared storage. */
    private static final long MAX_PRESERVED_BYTES = 64L << 20;

    /** The same limit for the files that the job has open for reading. */
    private static final long MAX_PRESERVED_INPUT_BYTES = 256 << 10;

    /** The kernel's name for a file from O_TMPFILE. */
    private static final Pattern UNNAMED = Pattern.compile("#[0-9]+");

    private final UserAgent agent;
    private final FileHashes hashes;
    private final FileTarget target;
    private final Sharing sharing;
    private final Predicate<String> isProvided;
    private final Map<FileIdentity, FileIdentity.Match> matches = new HashMap<>();

    /** {@code isProvided} tests whether the new home will get a file by other means. */
    FileSources(UserAgent agent, FileHashes hashes, FileTarget target, Predicate<String> isProvided) {
        this.isProvided = isProvided;
        this.agent = agent;
        this.hashes = hashes;
        this.target = target;
        sharing = target.sharing(agent);
    }

    /** Must precede all questions about the job's files. */
    void avoidWatched(JobInventory inventory) {
        sharing.avoid(inventory.files().stream()
                .filter(file -> file.has(Use.WATCHED))
                .map(UsedFile::path)
                .collect(Collectors.toSet()));
    }

    private boolean isShared(String directory) {
        return sharing.ofDirectory(directory) != Sharing.Level.NONE;
    }

    List<String> scratchDirectories(List<String> configured) {
        return configured.stream()
                .filter(directory -> FileStatus.of(agent, directory)
                        .filter(status -> status.type() == S_IFDIR)
                        .isPresent())
                .filter(directory -> !isShared(directory))
                .toList();
    }

    /** A program closes its temporary files and opens them again, so a search of its descriptors would miss them. */
    void checkTemporaryDirectories(Set<Integer> members, JobInventory inventory) {
        Map<String, Optional<String>> pathsByName = new HashMap<>();
        for (int pid : members) {
            pathsByName
                    .computeIfAbsent(ProcFs.environment(pid).getOrDefault("TMPDIR", ""), this::resolveDirectory)
                    .filter(path -> !inventory.scope().isScratch(path) && !isShared(path))
                    .ifPresent(path -> inventory
                            .findings()
                            .block(
                                    ObstacleKind.LOCAL_DISK,
                                    pid,
                                    "its TMPDIR " + path
                                            + " exists only on this node; add that disk to run.scratch on all nodes"));
        }
    }

    private Optional<String> resolveDirectory(String name) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = name.startsWith("/") ? pool.add(agent.tryOpen(name, O_PATH | O_DIRECTORY)) : -1;
            return fd < 0 ? Optional.empty() : Optional.of(FileCalls.link(RUNTIME, "/proc/self/fd/" + fd));
        }
    }

    /** Compares the files that the job only reads. With {@code waits}, both nodes get 10 s to compute hashes. */
    void compare(JobInventory inventory, boolean waits) throws IOException {
        long deadline = System.nanoTime() + HASH_TIMEOUT.toNanos();
        while (true) {
            List<FileIdentity> open = inventory.files().stream()
                    .filter(file -> !inventory.scope().isScratch(file.path()))
                    .flatMap(file -> identity(file).stream())
                    .filter(file -> !matches.containsKey(file))
                    .toList();
            List<FileIdentity.Match> answers = open.isEmpty() ? List.of() : target.compare(open);
            for (int i = 0; i < open.size(); i++) {
                if (answers.get(i) == FileIdentity.Match.UNDECIDED) {
                    hashes.requestHash(open.get(i).path());
                } else {
                    matches.put(open.get(i), answers.get(i));
                }
            }
            if (!waits || !answers.contains(FileIdentity.Match.UNDECIDED) || System.nanoTime() - deadline > 0) {
                return;
            }
            LockSupport.parkNanos(HASH_POLL_NANOS);
        }
    }

    private Optional<FileIdentity> identity(UsedFile file) {
        return file.has(Use.WRITTEN) || file.isDeleted() || isOfKernel(file)
                ? Optional.empty()
                : hashes.identity(file.path(), file.status().inode());
    }

    private static boolean isOfKernel(UsedFile file) {
        return file.status().type() == S_IFCHR
                || FileCalls.isIn(file.path(), "/proc")
                || FileCalls.isIn(file.path(), "/sys");
    }

    /** Returns the source of a file. Without one, the inventory gets a blocker or replaces the file as a stream. */
    JobFile sourceOf(UsedFile file, JobInventory inventory, ScratchListing scratch) {
        try {
            return choose(file, inventory, scratch);
        } catch (Unmovable e) {
            String text = file.path() + " " + e.getMessage();
            if (!file.has(Use.STREAM) || !inventory.replaceStream(file, text)) {
                inventory
                        .findings()
                        .add(
                                e.blocker()
                                        .withText(
                                                text
                                                        + "; keep the job's files on shared storage, or in a directory of its own in /tmp"),
                                file.pid());
            }
            return new JobFile.Unused();
        }
    }

    private JobFile choose(UsedFile file, JobInventory inventory, ScratchListing scratch) throws Unmovable {
        if (file.has(Use.MAILBOX)) {
            return new JobFile.Mailbox(file.path(), inventory.pidInJob(file.pid()));
        }
        Optional<String> scratchPath = scratch.pathOf(file.status());
        if (scratchPath.isEmpty() && file.has(Use.OPEN) && file.hasUnknownName()) {
            findName(file, inventory);
        }
        if (isOfKernel(file)) {
            return new JobFile.Local(file.path());
        }
        boolean hasPath = !file.isDeleted() && !inventory.scope().isScratch(file.path());
        Optional<JobFile> same = hasPath ? sameFileOf(file) : Optional.empty();
        if (same.isPresent()
                && !file.has(Use.OPEN)
                && (!target.isStorage() || file.status().size() <= MAX_PRESERVED_BYTES)) {
            return same.get();
        }
        if (hasPath && sharing.of(file.path(), file.status()) != Sharing.Level.NONE) {
            return shared(file, inventory);
        }
        if (file.has(Use.OUTSIDER) && scratchPath.isPresent() && target.staysOnNode()) {
            inventory
                    .findings()
                    .warn(
                            Obstacle.OUTSIDER,
                            0,
                            "the job gets a copy of " + file.path() + ", which a process outside the job uses too");
        } else if (file.has(Use.OUTSIDER) && (file.has(Use.WRITTEN) || !hasPath || !isOfService(file))) {
            throw new Unmovable(Obstacle.OUTSIDER, "is a local file that a process outside the job uses too");
        }
        if (scratchPath.isPresent()) {
            return new JobFile.Local(scratchPath.get());
        }
        if (file.status().type() == S_IFDIR
                && hasPath
                && (file.path().equals("/") || agent.call(Nr.ACCESS, file.path(), W_OK) != 0)) {
            return new JobFile.Local(file.path()); // a directory of the system
        }
        requireCopyable(file);
        if (hasPath
                && same.isEmpty()
                && file.has(Use.OPEN)
                && !isProvided.test(file.path())
                && !NameCaches.isOfSssd(file.path())) {
            inventory
                    .findings()
                    .warn(
                            Obstacle.LOCAL_FILE,
                            file.pid(),
                            "the target may lack " + file.path()
                                    + "; the open file is copied, but the job may fail to open it again");
        }
        return same.orElseGet(() -> copyOf(file, inventory.scope(), scratch));
    }

    /**
     * The new home has its own instance of a system service. A service that does not run as root counts only with a
     * cache that the job maps.
     */
    private boolean isOfService(UsedFile file) {
        int owner = file.status().uid();
        return owner == 0
                || NameCaches.isOfSssd(file.path())
                || file.has(Use.MAPPED)
                        && !agent.owns(file.status())
                        && Integer.compareUnsigned(owner, FIRST_PERSONAL_UID) < 0;
    }

    /** Returns a source with which the job keeps the path of a file that it only reads. */
    private Optional<JobFile> sameFileOf(UsedFile file) {
        if (target.isStorage()) {
            return Optional.<JobFile>of(new JobFile.Preserved(file.path(), 0, 0))
                    .filter(_ -> file.status().type() == S_IFREG && !file.has(Use.WRITTEN));
        }
        return identity(file)
                .filter(own -> matches.get(own) == FileIdentity.Match.SAME)
                .map(JobFile.Equal::new);
    }

    private JobFile shared(UsedFile file, JobInventory inventory) throws Unmovable {
        String path = file.path();
        if (file.has(Use.LOCKED) && sharing.of(path, file.status()) != Sharing.Level.LOCKS) {
            inventory
                    .findings()
                    .block(
                            Obstacle.DESCRIPTOR,
                            file.pid(),
                            "its lock on " + path + " counts only on this node; wait until the job has released it");
        } else if (file.has(Use.LOCKED) && target.isStorage()) {
            inventory
                    .findings()
                    .warn(Obstacle.DESCRIPTOR, file.pid(), "its lock on " + path + " is free while the job is stored");
        }
        if (file.has(Use.WATCHED) && !file.has(Use.WRITTEN)) {
            inventory
                    .findings()
                    .warn(
                            Obstacle.DESCRIPTOR,
                            file.pid(),
                            "it watches " + path
                                    + "; changes by other programs are reported only if they run on the target node, and after the move");
        }
        if (file.has(Use.STREAM) && agent.call(Nr.ACCESS, path, W_OK) != 0) {
            throw new Unmovable(Obstacle.STREAM, "was opened with rights that the job's user lacks");
        }
        return isWorthPreserving(file)
                ? new JobFile.Preserved(
                        path, file.status().inode(), file.status().bornNanos())
                : new JobFile.Shared(path);
    }

    /**
     * Shells and R read a script while they run it. An editor replaces the file, and a running job keeps the old one.
     */
    private boolean isWorthPreserving(UsedFile file) {
        return target.isStorage()
                && file.status().type() == S_IFREG
                && file.status().size() <= MAX_PRESERVED_INPUT_BYTES
                && Stream.of(Use.WRITTEN, Use.WATCHED, Use.OUTSIDER).noneMatch(file::has)
                && agent.call(Nr.ACCESS, file.path(), R_OK) == 0;
    }

    private static void requireCopyable(UsedFile file) throws Unmovable {
        if (file.has(Use.WRITTEN) && file.hasUnknownName()) {
            throw new Unmovable(Obstacle.LOCAL_FILE, "was renamed with a hard link, and its new name was not found");
        }
        if (file.status().type() != S_IFREG || file.has(Use.WRITTEN) && !file.isDeleted()) {
            throw new Unmovable(ObstacleKind.LOCAL_DISK, "exists only on this node");
        }
    }

    /** A file can outlive the name under which the job has opened it, as after {@code ln} and {@code rm}. */
    private void findName(UsedFile file, JobInventory inventory) {
        Stream<String> workingDirectories = inventory.filesByPid().values().stream()
                .map(files -> inventory.files().get(files.directory()).path());
        file.findName(
                agent,
                Stream.concat(Stream.of(FileCalls.parent(file.path())), workingDirectories)
                        .toList());
    }

    private JobFile copyOf(UsedFile file, JobScope scope, ScratchListing scratch) {
        String path = file.path();
        if (file.isDeleted() && UNNAMED.matcher(FileCalls.name(path)).matches()) {
            String directory = FileCalls.parent(path);
            boolean arrives = scope.isScratch(directory)
                    ? FileStatus.of(agent, directory).filter(scratch::lists).isPresent()
                    : isShared(directory);
            if (arrives && agent.call(Nr.ACCESS, directory, W_OK) == 0) {
                return new JobFile.Unnamed(directory, file.status().mode());
            }
        }
        if (!path.startsWith(MEMFD) && !FileCalls.isIn(path, "/dev") && path.startsWith("/")) {
            return new JobFile.Copy(path);
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            int seals = (int) Kernel.call(Nr.FCNTL, pool.add(agent.tryReopen(file.fd(), O_RDONLY)), F_GET_SEALS);
            String name = path.startsWith(MEMFD) ? path.substring(MEMFD.length()) : path;
            return new JobFile.Memory(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)), seals);
        }
    }
}
