package org.fulcrum.runtime.job.ipc;

import static org.fulcrum.runtime.abi.IpcFlags.IPC_RMID;
import static org.fulcrum.runtime.abi.IpcFlags.IPC_SET;
import static org.fulcrum.runtime.abi.IpcFlags.SHM_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Page;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.platform.Vma;

/**
 * A segment of System V shared memory (shmget(2)). Its content is an entry of the image.
 *
 * @param mode permissions and flags, as in /proc/sysvipc/shm
 * @param usedBytes size of its pages in memory and in swap
 */
@Numbered(1)
public record Segment(
        @Numbered(1) int id,
        @Numbered(2) int key,
        @Numbered(3) long size,
        @Numbered(4) int mode,
        @Numbered(5) long usedBytes)
        implements IpcObject {
    private static final int SHM_DEST = 01000;

    static Segment read(IpcRow row) {
        return new Segment(
                row.id("shmid"), row.id("key"), row.number("size"), row.mode(), row.number("rss") + row.number("swap"));
    }

    /** Returns the length of a mapping of the whole segment. */
    long mappedLength() {
        return Math.ceilDiv(size, Page.PAGE_BYTES) * Page.PAGE_BYTES;
    }

    /** Returns a descriptor of the runtime with the content. A segment has no path, but /proc shows its mappings. */
    public int open(UserAgent agent, boolean writes) {
        String action = "opening System V segment " + id;
        long start = Kernel.check(agent.call(Nr.SHMAT, id, 0, writes ? 0 : SHM_RDONLY), action);
        try {
            String link = "/proc/%d/map_files/%x-%x".formatted(agent.localPid(), start, start + mappedLength());
            return RUNTIME.require(action, Nr.OPEN, link, (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC);
        } finally {
            agent.call(Nr.SHMDT, start);
        }
    }

    @Override
    public void create(Agent keeper, UserAgent agent) {
        IpcCalls.createWithId(keeper, "shm", id, () -> agent.call(Nr.SHMGET, key, size, IpcCalls.PRIVATE_NEW));
    }

    /** Attaches a segment at its old address. A plain mapping of its file would not count as an attachment. */
    public static void attach(TracedProcess process, Vma mapping) {
        String action = "attaching System V segment " + mapping.inode();
        process.callOrThrow(process.leader(), action, Nr.SHMAT, mapping.inode(), mapping.start(), 0);
        process.callOrThrow(
                process.leader(), action, Nr.MPROTECT, mapping.start(), mapping.length(), mapping.protection());
    }

    @Override
    public void finish(UserAgent agent) {
        agent.require(
                "setting the permissions of a System V segment",
                Nr.SHMCTL,
                id,
                IPC_SET,
                IpcCalls.permissions(agent.user(), mode));
        if ((mode & SHM_DEST) != 0) {
            remove(agent);
        }
    }

    @Override
    public void remove(UserAgent agent) {
        agent.call(Nr.SHMCTL, id, IPC_RMID, 0);
    }
}
