package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.IpcFlags.IPC_CREAT_EXCL;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_RMID;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_SET;
import static org.fulcrum.runtime.abi.IpcFlags.SHM_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.job.Segment;

/** Reads, creates and removes segments of System V shared memory, with the rights of the job's user. */
public record SegmentCalls(UserAgent agent) {
    private static final int SHMID_DS_BYTES = 112;
    private static final int UID = 4;
    private static final int GID = 8;
    private static final int MODE = 20;

    /** Returns a descriptor of the runtime with the content of a segment. */
    public int open(Segment segment) {
        return open(segment, SHM_RDONLY, O_RDONLY);
    }

    /** A segment has no path. But the kernel shows the file behind each mapping in /proc. */
    private int open(Segment segment, int attachFlags, int openFlags) {
        String action = "opening System V segment " + segment.id();
        long start = Kernel.check(agent.call(Nr.SHMAT, segment.id(), 0, attachFlags), action);
        try {
            String link = "/proc/%d/map_files/%x-%x".formatted(agent.localPid(), start, start + segment.mappedLength());
            return RUNTIME.require(action, Nr.OPEN, link, openFlags | O_CLOEXEC);
        } finally {
            agent.call(Nr.SHMDT, start);
        }
    }

    /**
     * Creates a segment with its old id, in the namespace of a keeper. Only the user may use it until {@link #finish}.
     */
    void create(Agent keeper, Segment segment, ScratchWriter.Contents contents) throws IOException {
        String action = "creating System V segment " + segment.id();
        keeper.write("/proc/sys/kernel/shm_next_id", Integer.toString(segment.id()));
        if (agent.require(action, Nr.SHMGET, segment.key(), segment.size(), IPC_CREAT_EXCL | 0600) != segment.id()) {
            throw new IOException(action + ": the kernel has chosen another id");
        }
        try (DescriptorPool pool = new DescriptorPool()) {
            if (!contents.writeNextTo(pool.add(open(segment, 0, O_RDWR)))) {
                throw new IOException(action + ": its content is missing");
            }
        }
    }

    /** Attaches a segment at its old address. A plain mapping of its file would not count as an attachment. */
    static void attach(TracedProcess process, Vma mapping) {
        String action = "attaching System V segment " + mapping.inode();
        process.callOrThrow(process.leader(), action, Nr.SHMAT, mapping.inode(), mapping.start(), 0);
        process.callOrThrow(
                process.leader(), action, Nr.MPROTECT, mapping.start(), mapping.length(), mapping.protection());
    }

    /** Sets the permissions of a new segment. Must follow the last attachment. */
    void finish(Segment segment) {
        ByteBuffer settings = struct(SHMID_DS_BYTES)
                .putInt(UID, agent.user().uid())
                .putInt(GID, agent.user().gid())
                .putInt(MODE, segment.mode());
        agent.require("setting the permissions of a System V segment", Nr.SHMCTL, segment.id(), IPC_SET, settings);
        if (segment.isRemoved()) {
            remove(segment);
        }
    }

    /** Makes the kernel remove a segment after its last detachment. */
    public void remove(Segment segment) {
        agent.call(Nr.SHMCTL, segment.id(), IPC_RMID, 0);
    }
}
