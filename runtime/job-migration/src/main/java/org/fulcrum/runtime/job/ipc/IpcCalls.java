package org.fulcrum.runtime.job.ipc;

import static org.fulcrum.runtime.abi.IpcFlags.IPC_CREAT_EXCL;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.JobUser;

/** The steps that are equal for all kinds of System V objects. */
final class IpcCalls {
    /** Size of the largest of shmid_ds, semid_ds and msqid_ds. */
    static final int STATE_BYTES = 120;

    /** Flags for a new object that only its owner may use. */
    static final int PRIVATE_NEW = IPC_CREAT_EXCL | 0600;

    private static final int UID = 4;
    private static final int GID = 8;
    private static final int MODE = 20;

    private IpcCalls() {}

    /** Lets {@code creation} make an object of the kind {@code shm}, {@code sem} or {@code msg} with an id. */
    static void createWithId(Agent keeper, String kind, int id, LongSupplier creation) {
        String action = "creating the System V object " + kind + " " + id;
        keeper.write("/proc/sys/kernel/" + kind + "_next_id", Integer.toString(id));
        if (Kernel.check(creation.getAsLong(), action) != id) {
            throw new IllegalStateException(action + ": the kernel has chosen another id");
        }
    }

    /** Returns the argument of IPC_SET. */
    static ByteBuffer permissions(JobUser user, int mode) {
        return struct(STATE_BYTES)
                .putInt(UID, user.uid())
                .putInt(GID, user.gid())
                .putInt(MODE, mode);
    }
}
