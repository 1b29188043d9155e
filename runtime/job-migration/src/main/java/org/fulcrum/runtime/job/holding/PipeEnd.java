package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_GETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.F_SETPIPE_SZ;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.PollEvents.POLLERR;
import static org.fulcrum.runtime.abi.PollEvents.POLLHUP;
import static org.fulcrum.runtime.abi.StatLayout.S_IFIFO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * An end of a pipe.
 *
 * @param key equal for all ends of one pipe
 * @param path empty unless the pipe has a name
 * @param queued unread bytes; only one end has them
 * @param awaitsWriter whether this is the reader of a named pipe that no writer has opened yet
 * @param isDeleted whether such a pipe has lost its name
 */
@Numbered(4)
public record PipeEnd(
        @Numbered(1) String key,
        @Numbered(2) String path,
        @Numbered(3) int capacity,
        @Numbered(4) byte[] queued,
        @Numbered(5) boolean awaitsWriter,
        @Numbered(6) boolean isDeleted)
        implements Holding {
    /** Leaves the unread bytes in the pipe. */
    static PipeEnd read(Description end, HoldingReader job) throws Unmovable {
        List<Description> ends = job.descriptionsOf(end.status());
        Optional<Description> reader = ends.stream().filter(Description::reads).findFirst();
        boolean hasBothEnds = reader.isPresent() && ends.stream().anyMatch(Description::writes);
        // poll(2) also finds an end whose process this node cannot see.
        boolean otherEndIsOpen = (FileCalls.events(end.fd()) & (POLLHUP | POLLERR)) == 0;
        boolean hasName = end.link().startsWith("/") && end.status().links() > 0;
        boolean awaitsWriter =
                !hasBothEnds && otherEndIsOpen && end.reads() && (hasName || FileCalls.isAtEnd(end.fd()));
        if (!hasBothEnds && otherEndIsOpen && !awaitsWriter
                || !job.outsiders().holding(end.fd()).isEmpty()) {
            throw Unmovable.shared();
        }
        if ((end.flags() & O_DIRECT) != 0) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "is a pipe for packets");
        }
        if (awaitsWriter && hasName && !job.scope().isScratch(end.link())) {
            throw new Unmovable(
                    Obstacle.DESCRIPTOR, "is a named pipe outside the scratch directories, and has no writer yet");
        }
        if (hasName) {
            job.files().of(end.first().pid(), end.fd()).note(UsedFile.Use.OPEN, true);
        }
        int capacity = (int) Kernel.call(Nr.FCNTL, end.fd(), F_GETPIPE_SZ);
        byte[] queued = reader.equals(Optional.of(end)) ? FileCalls.peek(end.fd()) : new byte[0];
        return new PipeEnd(
                end.status().key(),
                hasName ? end.link() : "",
                capacity,
                queued,
                awaitsWriter,
                awaitsWriter && !hasName);
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        if (awaitsWriter && queued.length == 0) {
            // After a writer, and in a pipe that never had a name, poll(2) would report the end.
            return isDeleted ? openDeleted(job) : job.own(job.agent().open(path, O_NONBLOCK));
        }
        Channel pipe = job.channels().computeIfAbsent(key, _ -> createPipe(job));
        // Two nodes with one kernel share a named pipe. It then still has the bytes.
        byte[] present = path.isEmpty() || queued.length == 0 ? new byte[0] : FileCalls.peek(pipe.near());
        if (present.length == 0) {
            pipe.fill(queued);
        } else if (!Arrays.equals(present, queued)) {
            throw new IllegalStateException("another process writes to " + path + " on this node");
        }
        int access = flags & O_ACCMODE;
        int original = access == O_RDONLY ? pipe.near() : pipe.far();
        return access != O_RDWR && job.takesFirst(original)
                ? original
                : job.own(job.agent().reopen(original, access | O_NONBLOCK, "a pipe"));
    }

    private static int openDeleted(HoldingBuilder job) {
        String name = "/tmp/.fulcrum-pipe-" + UUID.randomUUID();
        job.agent().require("creating a named pipe", Nr.MKNOD, name, S_IFIFO | 0600, 0);
        try {
            return job.own(job.agent().open(name, O_NONBLOCK));
        } finally {
            job.agent().call(Nr.UNLINK, name);
        }
    }

    private Channel createPipe(HoldingBuilder job) {
        Channel pipe;
        if (path.isEmpty()) {
            ByteBuffer ends = ints(0, 0);
            job.agent().require("creating a pipe", Nr.PIPE2, ends, O_NONBLOCK);
            pipe = new Channel(job.take(ends.getInt(0)), job.take(ends.getInt(Integer.BYTES)));
        } else {
            pipe = new Channel(
                    job.own(job.agent().open(path, O_NONBLOCK)),
                    job.own(job.agent().open(path, O_WRONLY | O_NONBLOCK)));
        }
        RUNTIME.require("setting the size of a pipe", Nr.FCNTL, pipe.far(), F_SETPIPE_SZ, capacity);
        return pipe;
    }
}
