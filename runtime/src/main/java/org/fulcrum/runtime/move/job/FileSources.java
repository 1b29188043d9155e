package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.FileControl.F_GET_SEALS;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.inventory.JobInventory;
import org.fulcrum.runtime.linux.inventory.JobScope;
import org.fulcrum.runtime.linux.inventory.ScratchListing;
import org.fulcrum.runtime.linux.inventory.UsedFile;
import org.fulcrum.runtime.linux.inventory.UsedFile.Use;
import org.fulcrum.runtime.linux.job.SharingProof;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.job.JobFile;
import org.fulcrum.runtime.platform.job.Obstacle;

/**
 * Decides how the new home gets each file of a job. Remembers the answers of that node, so that the pause needs few.
 */
final class FileSources implements SharingProof.Peer {
    private static final Duration HASH_TIMEOUT = Duration.ofSeconds(10);
    private static final long HASH_POLL_NANOS = 200_000_000;
    private static final String MEMFD = "/memfd:";
    private static final int MAX_NAME_CHARS = 249;

    /** The kernel's name for a file from O_TMPFILE. */
    private static final Pattern UNNAMED = Pattern.compile("#[0-9]+");

    private final UserAgent agent;
    private final FileHashes hashes;
    private final Optional<JobLink> target;
    private final SharingProof proof;
    private final Map<FileIdentity, FileIdentity.Match> matches = new HashMap<>();

    /** Without a target, all files outside the scratch directories count as shared. */
    FileSources(UserAgent agent, FileHashes hashes, Optional<JobLink> target) {
        this.agent = agent;
        this.hashes = hashes;
        this.target = target;
        proof = new SharingProof(agent, this);
    }

    @Override
    public boolean findsLock(String path, long offset) {
        return targetFinds(new JobMessage.FindLock(path, offset));
    }

    @Override
    public boolean findsFile(String path) {
        return targetFinds(new JobMessage.FindFile(path));
    }

    private boolean targetFinds(JobMessage question) {
        try {
            return target.orElseThrow().ask(question, JobMessage.Found.class).seen();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    List<String> scratchDirectories(List<String> configured) {
        return configured.stream()
                .filter(directory -> FileStatus.of(agent, directory)
                        .filter(status -> status.type() == S_IFDIR)
                        .isPresent())
                .filter(directory ->
                        target.isEmpty() ? !directory.equals("/var/tmp") : !proof.isSharedDirectory(directory))
                .toList();
    }

    /** A program closes its temporary files and opens them again, so a search of its descriptors would miss them. */
    void checkTemporaryDirectories(Set<Integer> members, JobInventory inventory) {
        Map<String, Optional<String>> pathsByName = new HashMap<>();
        for (int pid : target.isPresent() ? members : Set.<Integer>of()) {
            pathsByName
                    .computeIfAbsent(ProcFs.environment(pid).getOrDefault("TMPDIR", ""), this::resolveDirectory)
                    .filter(path -> !inventory.scope().isScratch(path) && !proof.isSharedDirectory(path))
                    .ifPresent(path -> inventory
                            .findings()
                            .block(
                                    Obstacle.LOCAL_FILE,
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
        while (target.isPresent()) {
            List<FileIdentity> open = inventory.files().stream()
                    .filter(file -> !inventory.scope().isScratch(file.path()))
                    .flatMap(file -> identity(file).stream())
                    .filter(file -> !matches.containsKey(file))
                    .toList();
            List<FileIdentity.Match> answers = open.isEmpty()
                    ? List.of()
                    : target.get()
                            .ask(new JobMessage.Compare(open), JobMessage.Compared.class)
                            .matches();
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

    /** Returns the source of a file, or adds a finding to the inventory. */
    JobFile sourceOf(UsedFile file, JobInventory inventory, ScratchListing scratch) {
        Optional<String> scratchPath = scratch.pathOf(file);
        if (scratchPath.isEmpty() && file.has(Use.OPEN) && file.hasUnknownName()) {
            findName(file, inventory);
        }
        String path = file.path();
        boolean isDirectory = file.status().type() == S_IFDIR;
        if (isOfKernel(file)) {
            return new JobFile.Local(path);
        }
        boolean hasPath = !file.isDeleted() && !inventory.scope().isScratch(path);
        Optional<FileIdentity> equal =
                identity(file).filter(own -> hasPath && matches.get(own) == FileIdentity.Match.SAME);
        if (equal.isPresent() && !file.has(Use.OPEN)) {
            return new JobFile.Equal(equal.get());
        }
        if (hasPath && (target.isEmpty() || proof.isShared(path, file.status()))) {
            if (file.has(Use.LOCKED) && target.isPresent() && !proof.sharesLocks(path, file.status())) {
                inventory
                        .findings()
                        .block(
                                Obstacle.DESCRIPTOR,
                                file.pid(),
                                "its lock on " + path
                                        + " counts only on this node; wait until the job has released it");
            }
            boolean isClosedToUser = file.has(Use.STREAM) && agent.call(Nr.ACCESS, path, W_OK) != 0;
            return isClosedToUser
                    ? refuse(file, inventory, Obstacle.STREAM, "was opened with rights that the job's user lacks")
                    : new JobFile.Shared(path);
        }
        if (file.has(Use.OUTSIDER)
                && (file.has(Use.WRITTEN) || !hasPath || file.status().uid() != 0)) {
            return refuse(
                    file, inventory, Obstacle.OUTSIDER, "is a local file that a process outside the job uses too");
        }
        if (scratchPath.isPresent()) {
            return new JobFile.Local(scratchPath.get());
        }
        if (file.has(Use.WRITTEN) && file.hasUnknownName()) {
            return refuse(
                    file,
                    inventory,
                    Obstacle.LOCAL_FILE,
                    "was renamed with a hard link, and its new name was not found");
        }
        if (isDirectory && hasPath && agent.call(Nr.ACCESS, path, W_OK) != 0) {
            return new JobFile.Local(path); // a directory of the system
        }
        if (file.status().type() != S_IFREG || file.has(Use.WRITTEN) && !file.isDeleted()) {
            return refuse(file, inventory, Obstacle.LOCAL_FILE, "exists only on this node");
        }
        if (hasPath && equal.isEmpty() && file.has(Use.OPEN)) {
            inventory
                    .findings()
                    .warn(
                            Obstacle.LOCAL_FILE,
                            file.pid(),
                            "the target may lack " + path
                                    + "; the open file is copied, but the job may fail to open it again");
        }
        return equal.<JobFile>map(JobFile.Equal::new).orElseGet(() -> copyOf(file, inventory.scope(), scratch));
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
                    : target.isPresent() && proof.isSharedDirectory(directory);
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

    private static JobFile refuse(UsedFile file, JobInventory inventory, Obstacle kind, String cause) {
        String text = file.path() + " " + cause;
        if (!file.has(Use.STREAM) || !inventory.replaceStream(file, text)) {
            inventory
                    .findings()
                    .block(
                            kind,
                            file.pid(),
                            text + "; keep the job's files on shared storage, or in a directory of its own in /tmp");
        }
        return new JobFile.Local("/dev/null");
    }
}
