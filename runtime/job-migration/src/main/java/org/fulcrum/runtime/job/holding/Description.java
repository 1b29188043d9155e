package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_GETFL;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.sys.Kernel;

/** An open file description of a job, with a copy of it in the runtime. */
public final class Description {
    private final int index;
    private final int fd;
    private final String link;
    private final FileStatus status;
    private final int flags;
    private final List<Holder> holders = new ArrayList<>();

    public Description(int index, int fd) {
        this.index = index;
        this.fd = fd;
        link = FileCalls.link(RUNTIME, "/proc/self/fd/" + fd);
        status = FileStatus.of(fd);
        flags = (int) Kernel.call(Nr.FCNTL, fd, F_GETFL);
    }

    public int index() {
        return index;
    }

    /** Returns the runtime's descriptor. */
    public int fd() {
        return fd;
    }

    /** Returns the path, or a name such as {@code pipe:[17]}. */
    public String link() {
        return link;
    }

    FileStatus status() {
        return status;
    }

    int flags() {
        return flags;
    }

    /** Returns the job's descriptors for this description. The caller adds to this list. */
    public List<Holder> holders() {
        return holders;
    }

    public Holder first() {
        return holders.getFirst();
    }

    public boolean reads() {
        return (flags & O_ACCMODE) != O_WRONLY;
    }

    boolean writes() {
        return (flags & O_ACCMODE) != O_RDONLY;
    }

    boolean isStandardStream() {
        return holders.stream().anyMatch(holder -> holder.number() <= 2);
    }
}
