package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.FileControl.POSIX_FADV_DONTNEED;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Drops what the new home has cached of a job's shared files. Nothing lists the files that the job has written and
 * closed, so this class searches for them near the job's open files and working directories.
 */
public final class StaleCaches {
    /** Max number of directory entries to check. Each costs a question to the server while the job is frozen. */
    private static final int MAX_ENTRIES = 1_000;

    private StaleCaches() {}

    /** Refreshes the job's shared files, and the files near them that have changed since a time. */
    public static void drop(UserAgent agent, JobImage image, long sinceMillis) {
        SequencedSet<String> directories = new LinkedHashSet<>();
        for (JobFile file : image.files()) {
            if (file instanceof JobFile.Shared(String path)) {
                Optional<FileStatus> unusedParent = FileStatus.fromServer(agent, FileCalls.parent(path));
                if (refresh(agent, path, 0)) {
                    directories.addFirst(path);
                } else {
                    directories.add(FileCalls.parent(path));
                }
            } else if (file instanceof JobFile.Preserved preserved && preserved.isShared()) {
                boolean unusedIsDirectory = refresh(agent, preserved.path(), 0);
            }
        }
        directories.removeIf(directory -> !FileCalls.mayBeStale(agent, directory));
        int left = MAX_ENTRIES;
        while (left > 0 && !directories.isEmpty()) {
            for (String entry : agent.list(directories.removeFirst(), left)) {
                left--;
                if (refresh(agent, entry, TimeUnit.MILLISECONDS.toNanos(sinceMillis))) {
                    directories.add(entry);
                }
            }
        }
    }

    /** NFS needs both the new status and the dropped pages. Returns whether the path is a directory. */
    private static boolean refresh(UserAgent agent, String path, long sinceNanos) {
        Optional<FileStatus> status = FileStatus.fromServer(agent, path);
        if (status.filter(s -> s.type() == S_IFREG && s.changedNanos() >= sinceNanos)
                .isPresent()) {
            long fd = agent.call(Nr.OPEN, path, O_NONBLOCK);
            agent.call(Nr.FADVISE64, fd, 0, 0, POSIX_FADV_DONTNEED);
            agent.call(Nr.CLOSE, fd);
        }
        return status.filter(s -> s.type() == S_IFDIR).isPresent();
    }
}
