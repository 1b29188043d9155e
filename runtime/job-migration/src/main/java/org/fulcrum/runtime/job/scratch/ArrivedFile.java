package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.FileControl.AT_SYMLINK_FOLLOW;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.PageRun;

/**
 * The content of a scratch file that has arrived before its job, in a file without a name.
 *
 * @param creator has the rights of the job's user, and the mounts of the node
 * @param fd a descriptor of the runtime
 * @param place the future path of the file, as the node sees it
 */
public record ArrivedFile(UserAgent creator, int fd, String place) {
    /** Gives the file its name. Returns false if the job's directory is on another mount. */
    boolean link() {
        int own = creator.give(fd);
        long result = creator.call(Nr.LINKAT, AT_FDCWD, "/proc/self/fd/" + own, AT_FDCWD, place, AT_SYMLINK_FOLLOW);
        creator.call(Nr.CLOSE, own);
        return result == 0;
    }

    /** Copies the file without its holes to a descriptor of the runtime. */
    void copyTo(int target) {
        String action = "writing a copy of a file of the job";
        long size = FileStatus.of(fd).size();
        for (PageRun run : SharedPages.contentRuns(fd, 0, size)) {
            Kernel.check(Kernel.call(Nr.LSEEK, target, run.start(), SEEK_SET), action);
            ByteBuffer offset = longs(run.start());
            long sent = 1;
            while (sent > 0 && offset.getLong(0) < run.end()) {
                sent = Kernel.check(
                        RUNTIME.call(Nr.SENDFILE, target, fd, offset, run.end() - offset.getLong(0)), action);
            }
        }
        Kernel.check(Kernel.call(Nr.FTRUNCATE, target, size), action);
    }
}
