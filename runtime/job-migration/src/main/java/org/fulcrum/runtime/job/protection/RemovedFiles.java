package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.NAME_MAX;
import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * Keeps what a rollback removes or overwrites, in a directory below the checkpoint directory. Other jobs need the room
 * there, so copies take at most a tenth of it, and 1 GiB. The rest goes into an annex: a hidden directory on the file's
 * own file system. The file {@code index} lists the original paths.
 */
public final class RemovedFiles implements AutoCloseable {
    private static final String ANNEX = ".fulcrum-rolled-back-";
    private static final int MAX_ANNEXES = 64;
    private static final long MAX_COPIED_BYTES = 1L << 30;

    private final UserAgent agent;
    private final RollbackFiles files;
    private final RollbackNotes notes;
    private final String directory;
    private final String annexName;
    private final EntryFile index;
    private int indexFd = -1;
    private String lastListed = "";
    private long copyableBytes;

    private interface Copy {
        void writeTo(String path) throws IOException;
    }

    RemovedFiles(RollbackFiles files, RollbackNotes notes, String logDirectory, long firstLog) {
        this.files = files;
        this.notes = notes;
        agent = files.agent();
        directory = logDirectory + "/" + firstLog + ".removed";
        annexName = ANNEX + FileCalls.name(FileCalls.parent(logDirectory)) + "-" + firstLog;
        index = new EntryFile(agent, directory + "/index");
        agent.call(Nr.MKDIR, directory, 0700);
        copyableBytes = Math.min(MAX_COPIED_BYTES, roomIn(directory) / 10);
    }

    /** Returns the annexes of a directory with removed files, and then that directory. */
    public static List<String> withAnnexes(UserAgent agent, String directory) {
        Stream<String> annexes = linksIn(directory)
                .map(link -> FileCalls.link(agent, link))
                .takeWhile(path -> path.startsWith("/") && FileCalls.name(path).startsWith(ANNEX));
        return Stream.concat(annexes, Stream.of(directory)).toList();
    }

    private static Stream<String> linksIn(String directory) {
        return IntStream.rangeClosed(1, MAX_ANNEXES).mapToObj(number -> directory + "/elsewhere." + number);
    }

    private long roomIn(String path) {
        return FileCalls.roomIn(agent, path).map(FileCalls.Room::bytes).orElse(0L);
    }

    /** Removes a file that is no directory. {@code number} makes its new name unique. */
    void take(String path, FileStatus file, String number) throws IOException {
        String name = list(path, number);
        if (files.tryRename(path, directory + "/" + name)) {
            return;
        }
        if (!copyToDirectory(name, file.size(), to -> files.copy(path, to))) {
            Optional<String> annex = annexFor(path);
            if (annex.isPresent() && agent.call(Nr.RENAME, path, annex.get() + "/" + name) == 0) {
                return;
            }
            notes.add(RollbackNotes.Kind.DISCARDED, path);
        }
        agent.require("removing " + path, Nr.UNLINK, path);
    }

    /** One sparse file gets the bytes that an open file loses, at their offsets. */
    void keepBytes(String path, int fd, String number, long start, long end) throws IOException {
        String name = list(path, number + ".bytes");
        Copy copy = to -> files.copyRange(fd, to, start, end);
        if (!copyToDirectory(name, end - start, copy)) {
            Optional<String> annex =
                    end - start < roomIn(FileCalls.parent(path)) / 2 ? annexFor(path) : Optional.empty();
            if (annex.isEmpty() || !tryCopy(annex.get() + "/" + name, copy)) {
                notes.add(RollbackNotes.Kind.DISCARDED, path);
            }
        }
    }

    /** Returns the name for a file, which the index has from now on. */
    private String list(String path, String number) {
        String whole = number + "-" + FileCalls.name(path);
        String name = whole.substring(0, Math.min(whole.length(), NAME_MAX));
        if (!name.equals(lastListed)) {
            indexFd = indexFd < 0 ? index.open(O_WRONLY | O_CREAT | O_APPEND) : indexFd;
            index.writeTo(indexFd, name + "\t" + path + "\n");
        }
        lastListed = name;
        return name;
    }

    private boolean copyToDirectory(String name, long bytes, Copy copy) throws IOException {
        if (bytes > copyableBytes) {
            return false;
        }
        boolean isCopied = tryCopy(directory + "/" + name, copy);
        copyableBytes = isCopied ? copyableBytes - bytes : 0;
        return isCopied;
    }

    /** Returns false, and frees the room again, if the file system or the user's quota is full. */
    private boolean tryCopy(String to, Copy copy) throws IOException {
        long earlierBytes = files.status(to).map(FileStatus::size).orElse(0L);
        try {
            copy.writeTo(to);
            return true;
        } catch (KernelException e) {
            if (e.errno() != Errno.ENOSPC && e.errno() != Errno.EDQUOT) {
                throw e;
            }
            files.deadline().renew();
            agent.call(earlierBytes == 0 ? Nr.UNLINK : Nr.TRUNCATE, to, earlierBytes);
            return false;
        }
    }

    /** Takes the topmost directory that the user may write, because the job is least likely to list that one. */
    private Optional<String> annexFor(String path) {
        Optional<Long> device = files.status(FileCalls.parent(path)).map(FileStatus::device);
        return Stream.iterate(FileCalls.parent(path), above -> !above.equals("/"), FileCalls::parent)
                .takeWhile(above -> files.status(above).map(FileStatus::device).equals(device))
                .filter(above -> agent.call(Nr.ACCESS, above, W_OK) == 0)
                .reduce((_, higher) -> higher)
                .map(top -> top + "/" + annexName)
                .filter(this::createAnnex);
    }

    private boolean createAnnex(String annex) {
        if (linksIn(directory)
                .noneMatch(link -> agent.call(Nr.SYMLINK, annex, link) == 0
                        || FileCalls.link(agent, link).equals(annex))) {
            return false;
        }
        agent.call(Nr.MKDIR, annex, 0700);
        return files.status(annex)
                .filter(found -> found.type() == S_IFDIR && agent.owns(found))
                .isPresent();
    }

    /** Gives the directory a path on the same file system. Returns false if it is empty. */
    boolean moveTo(String path) {
        close();
        return agent.call(Nr.RMDIR, directory) != 0
                && files.status(directory).isPresent()
                && files.tryRename(directory, path);
    }

    @Override
    public void close() {
        if (indexFd >= 0) {
            agent.call(Nr.CLOSE, indexFd);
            indexFd = -1;
        }
    }
}
