package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.OpenFlags.R_OK;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.OpenFlags.X_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.holding.DirectoryListing;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.holding.PipeEnd;
import org.fulcrum.runtime.job.holding.RegularFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.holding.UsedFile.Use;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Finds the states in which a job would notice that a file is a copy, or could not open the file at its new home. */
public final class CopyChecks {
    /** Programs that compare inode numbers or times of change while they walk a tree. */
    private static final Set<String> WALKERS = Set.of(
            "find", "bfs", "tar", "gtar", "bsdtar", "cpio", "du", "rm", "cp", "mv", "chmod", "chown", "chgrp", "rsync",
            "git");

    /** Programs that do so only with an option, such as {@code -r}. */
    private static final Set<String> OPTIONAL_WALKERS = Set.of("grep", "ls", "diff");

    private final UserAgent agent;
    private final JobInventory inventory;
    private final List<JobFile> sources;

    /** Takes the source of each of the inventory's files. */
    public CopyChecks(UserAgent agent, JobInventory inventory, List<JobFile> sources) {
        this.agent = agent;
        this.inventory = inventory;
        this.sources = sources;
    }

    /** Adds the findings to the inventory. */
    public void check(List<ScratchEntry> scratch) {
        inventory.files().forEach(this::checkFile);
        for (OpenFile open : inventory.openFiles()) {
            if (open.content() instanceof DirectoryListing listing) {
                checkListing(inventory.files().get(listing.file()), listing.offset());
            } else if (open.content() instanceof RegularFile regular) {
                checkAccess(inventory.files().get(regular.file()), open.flags());
            } else if (open.content() instanceof PipeEnd pipe) {
                checkNamedPipe(pipe.path());
            }
        }
        inventory.filesByPid().values().forEach(this::checkDirectoryAndProgram);
        inventory.filesByPid().forEach(this::checkWalker);
        scratch.stream()
                .filter(entry -> entry.path().endsWith("/.git/index"))
                .findFirst()
                .ifPresent(
                        index -> inventory
                                .findings()
                                .warn(
                                        Obstacle.SCRATCH,
                                        0,
                                        "the files of the repository "
                                                + FileCalls.parent(FileCalls.parent(index.path()))
                                                + " get new inode numbers, so git may report them as changed until `git status` has run; keep the repository on shared storage"));
    }

    private void checkFile(UsedFile file) {
        JobFile source = sources.get(file.index());
        if (source instanceof JobFile.Local
                && file.has(Use.OPEN)
                && file.has(Use.WRITTEN)
                && !file.isDeleted()
                && isSqlite(file)) {
            inventory
                    .findings()
                    .block(
                            ObstacleKind.SQLITE,
                            file.pid(),
                            file.path()
                                    + " is an open database of SQLite, which refuses to write to a copy; keep it on shared storage, or use journal_mode=WAL");
        }
        if (source.isCopied() && !isOwn(file) && !isReadable(file)) {
            block(file, " must be copied, but the job's user may not read it; wait until the job has closed it");
        }
    }

    private boolean isOwn(UsedFile file) {
        return agent.owns(file.status());
    }

    private boolean isReadable(UsedFile file) {
        try (DescriptorPool pool = new DescriptorPool()) {
            return pool.add(agent.tryReopen(file.fd(), O_RDONLY)) >= 0
                    || Kernel.call(Nr.PREAD64, file.fd(), 0, 0, 0) == 0;
        }
    }

    private boolean isSqlite(UsedFile file) {
        return file.status().type() == S_IFREG
                && inventory.scope().isScratch(file.path())
                && SqliteFiles.hasJournal(agent, file.path());
    }

    /** The owner of a file can give the permission back for a moment. Other users cannot. */
    private void checkAccess(UsedFile file, int flags) {
        int access = switch (flags & O_ACCMODE) {
            case O_RDONLY -> R_OK;
            case O_WRONLY -> W_OK;
            default -> R_OK | W_OK;
        };
        if (sources.get(file.index()) instanceof JobFile.Shared(String path)
                && (flags & O_PATH) == 0
                && agent.call(Nr.ACCESS, path, isOwn(file) ? 0 : access) == -Errno.EACCES) {
            block(file, " is open, but the job's user may not open it again; wait until the job has closed it");
        }
    }

    /** The new home opens both ends of a named pipe. A pipe in a scratch directory gets its permissions later. */
    private void checkNamedPipe(String path) {
        if (!path.isEmpty()
                && !inventory.scope().isScratch(path)
                && agent.call(Nr.ACCESS, path, R_OK | W_OK) == -Errno.EACCES) {
            inventory
                    .findings()
                    .block(
                            Obstacle.LOCAL_FILE,
                            0,
                            path + " is an open pipe that the job's user may not read and write; use `chmod u+rw`");
        }
    }

    private void checkDirectoryAndProgram(MemberFiles files) {
        UsedFile directory = inventory.files().get(files.directory());
        JobFile source = sources.get(directory.index());
        if ((source instanceof JobFile.Shared || source instanceof JobFile.Local)
                && agent.call(Nr.ACCESS, directory.path(), X_OK) == -Errno.EACCES) {
            block(directory, " is a working directory that the job's user may not enter again; use `chmod u+x`");
        }
        UsedFile program = inventory.files().get(files.executable());
        if (program.status().type() == S_IFREG
                && !program.isDeleted()
                && (program.status().mode() & (isOwn(program) ? 0100 : 0111)) == 0) {
            block(program, " is a running program that is no longer executable; use `chmod u+x`");
        }
    }

    private void block(UsedFile file, String cause) {
        inventory.findings().block(Obstacle.LOCAL_FILE, file.pid(), file.path() + cause);
    }

    /** A copy of a directory lists its entries in another order. So only the end of a listing can be restored. */
    private void checkListing(UsedFile directory, long offset) {
        if (sources.get(directory.index()) instanceof JobFile.Shared) {
            return;
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryReopen(directory.fd(), O_DIRECTORY));
            if (Kernel.call(Nr.LSEEK, fd, offset, SEEK_SET) < 0 || FileCalls.hasNextEntry(fd)) {
                postpone(directory.pid(), "it is in the middle of a listing of " + directory.path());
            }
        }
    }

    /** Between two files, such a program has nothing open. So its arguments and its working directory count too. */
    private void checkWalker(int pid, MemberFiles files) {
        String program = ProcFs.text(pid, "comm").orElse("").strip();
        boolean walks = WALKERS.contains(program)
                ? openCopies(files).findAny().isPresent()
                        || inventory
                                .scope()
                                .isScratch(
                                        inventory.files().get(files.directory()).path())
                        || Stream.of(ProcFs.text(pid, "cmdline").orElse("").split("[\0=]"))
                                .anyMatch(inventory.scope()::isScratch)
                : OPTIONAL_WALKERS.contains(program)
                        && openCopies(files).anyMatch(file -> file.status().type() == S_IFDIR);
        if (walks) {
            postpone(pid, "it walks through local files, and would notice that their copies have other inode numbers");
        }
    }

    private Stream<UsedFile> openCopies(MemberFiles files) {
        return files.descriptors().stream()
                .filter(descriptor -> descriptor.number() > 2)
                .flatMap(descriptor -> switch (inventory
                        .openFiles()
                        .get(descriptor.openFile())
                        .content()) {
                    case RegularFile regular -> Stream.of(regular.file());
                    case DirectoryListing listing -> Stream.of(listing.file());
                    default -> Stream.<Integer>empty();
                })
                .filter(index -> !sources.get(index).isShared())
                .map(inventory.files()::get)
                .filter(file -> file.status().type() != S_IFCHR);
    }

    /** Most such states pass quickly, so a move tries another freeze. Before the freeze, a lasting one is a refusal. */
    private void postpone(int pid, String cause) {
        inventory
                .findings()
                .block(
                        inventory.scope().isFrozen() ? Obstacle.BUSY : Obstacle.SCRATCH,
                        pid,
                        cause + "; wait until it has finished that");
    }
}
