package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.FileControl.KCMP_FILE;
import static org.fulcrum.runtime.abi.FileControl.KCMP_FILES;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Finds out whether several processes share an open file, and with it the file offset (kcmp(2)). Thread-safe. */
public final class OpenFileUsers {

    /** A process can pass the file to a child and end during the search. So each further pass checks new processes. */
    private static final int MAX_PASSES = 8;

    private OpenFileUsers() {}

    /**
     * Returns whether no other process but this runtime has the open file of a descriptor. Returns false if that is
     * uncertain. Makes one call per descriptor and per thread on this node.
     */
    public static boolean isOnlyUser(int pid, int fd) {
        Set<Integer> checked =
                new HashSet<>(List.of(pid, (int) ProcessHandle.current().pid()));
        try {
            for (int pass = 0; pass < MAX_PASSES; pass++) {
                int known = checked.size();
                for (int other : ProcFs.numbersIn(Path.of("/proc"))) {
                    if (checked.add(other) && mayShare(pid, fd, other)) {
                        return false;
                    }
                }
                if (checked.size() == known) {
                    return true;
                }
            }
            return false;
        } catch (IOException notPermitted) {
            return false;
        }
    }

    /** Checks each table of descriptors in another process. Its first thread may have ended, or have its own table. */
    static boolean mayShare(int pid, int fd, int other) throws IOException {
        int checkedThread = 0;
        for (int thread : numbersIn(other, "task")) {
            if (checkedThread != 0 && Kernel.call(Nr.KCMP, checkedThread, thread, KCMP_FILES, 0, 0, 0) == 0) {
                continue;
            }
            checkedThread = thread;
            for (int otherFd : numbersIn(other, "task/" + thread + "/fd")) {
                long order = Kernel.call(Nr.KCMP, pid, thread, KCMP_FILE, fd, otherFd, 0);
                if (order <= 0 && order != -Errno.EBADF && order != -Errno.ESRCH) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Integer> numbersIn(int pid, String directory) throws IOException {
        try {
            return ProcFs.numbersIn(ProcFs.path(pid, directory));
        } catch (NoSuchFileException ended) {
            return List.of();
        }
    }
}
