package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.AT_SYMLINK_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFCHR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_IRWXU;
import static org.fulcrum.runtime.abi.StatLayout.S_ISGID;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileAttributes;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Creates the entries of scratch directories, with the rights of the job's user. */
public record ScratchWriter(UserAgent agent) {
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Provides the contents of files. */
    public interface Contents {
        /** Writes the content of a file to a descriptor of the runtime. Returns false if the file no longer exists. */
        boolean write(String path, int fd) throws IOException;
    }

    /** Creates entries under their own paths. Leaves out a file that another job has removed, with all its names. */
    public void createAll(List<ScratchEntry> entries, Contents contents) throws IOException {
        createAll(entries, Map.of(), contents);
    }

    /** Like {@link #createAll(List, Contents)}. The files with some paths have arrived already. */
    public void createAll(List<ScratchEntry> entries, Map<String, ArrivedFile> arrived, Contents contents)
            throws IOException {
        Set<String> missing = new HashSet<>();
        for (ScratchEntry entry : entries) {
            ArrivedFile file = arrived.get(entry.path());
            if (file != null) {
                place(file, entry.path());
            } else if (entry.isHardLink() && missing.contains(entry.target())
                    || !create(entry, entry.path(), contents)) {
                missing.add(entry.path());
            }
        }
    }

    /**
     * Creates an entry under a path. Only the user may use it until {@link #finish}. Returns false without a content.
     */
    boolean create(ScratchEntry entry, String path, Contents contents) throws IOException {
        String action = "creating " + path;
        if (entry.hasContent()) {
            try (DescriptorPool pool = new DescriptorPool()) {
                if (!contents.write(entry.path(), pool.add(agent.open(path, O_WRONLY | O_CREAT | O_EXCL)))) {
                    agent.call(Nr.UNLINK, path);
                    return false;
                }
            }
        } else if (entry.type() == S_IFDIR) {
            agent.require(action, Nr.MKDIR, path, S_IRWXU);
        } else if (entry.target().isEmpty()) {
            agent.require(
                    action,
                    Nr.MKNOD,
                    path,
                    (entry.type() == S_IFSOCK || entry.type() == S_IFCHR ? entry.type() : S_IFIFO) | 0600,
                    0);
        } else {
            agent.require(action, entry.type() == S_IFLNK ? Nr.SYMLINK : Nr.LINK, entry.target(), path);
        }
        return true;
    }

    /** Sets the times of the regular files before {@link #finishAll}, whose permissions may forbid opening them. */
    public void setFileTimes(List<ScratchEntry> entries) {
        entries.stream().filter(ScratchEntry::hasContent).forEach(entry -> setTime(entry, entry.path()));
    }

    /** Finishes the entries of {@link #createAll(List, Contents)}. */
    public void finishAll(List<ScratchEntry> entries) {
        entries.reversed().stream().filter(entry -> !entry.isHardLink()).forEach(entry -> finish(entry, entry.path()));
    }

    /** Sets the rights and the time of a new entry. A directory must come after its entries. */
    void finish(ScratchEntry entry, String path) {
        setRights(entry, path, true);
        setTime(entry, path);
    }

    /** Sets the group, the attributes and the permissions of an entry that the user may write. */
    void setRights(ScratchEntry entry, String path, boolean isNew) {
        long result = isNew && entry.group() == agent.user().gid() ? 0 : agent.call(Nr.LCHOWN, path, -1, entry.group());
        if (entry.type() != S_IFLNK
                && (entry.attributes().isEmpty() || FileStatus.of(agent, path).isPresent())) {
            FileAttributes.set(agent, path, entry.attributes());
            // A program must not run with a group that its original did not have.
            boolean keepsGroupBit = result == 0 || entry.type() == S_IFDIR;
            agent.call(Nr.CHMOD, path, entry.mode() & S_IALLUGO & (keepsGroupBit ? -1 : ~S_ISGID));
        }
    }

    void setTime(ScratchEntry entry, String path) {
        long seconds = Math.floorDiv(entry.modifiedNanos(), SECOND_NANOS);
        long nanos = Math.floorMod(entry.modifiedNanos(), SECOND_NANOS);
        agent.call(Nr.UTIMENSAT, AT_FDCWD, path, longs(seconds, nanos, seconds, nanos), AT_SYMLINK_NOFOLLOW);
    }

    private void place(ArrivedFile file, String path) {
        if (!file.link()
                || !FileStatus.of(agent, path)
                        .map(FileStatus::key)
                        .equals(Optional.of(FileStatus.of(file.fd()).key()))) {
            try (DescriptorPool pool = new DescriptorPool()) {
                file.copyTo(pool.add(agent.open(path, O_WRONLY | O_CREAT | O_EXCL)));
            }
        }
    }
}
