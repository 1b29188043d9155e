package org.fulcrum.runtime.linux.sys;

import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;

/**
 * A user of this node, without supplementary groups.
 *
 * @param uid user id
 * @param gid group id
 */
public record HostUser(int uid, int gid) {
    /**
     * Makes system calls with the file permissions of this user, and returns their result. Only the calling thread
     * changes its permissions, so {@code calls} must not use Java's locks or I/O.
     */
    public long withFileRights(LongSupplier calls) {
        if (Kernel.call(Nr.GETEUID) == uid) {
            return calls.getAsLong();
        }
        long count = Kernel.call(Nr.GETGROUPS, 0, 0);
        NativeMemory groups = new NativeMemory((count + 1) * Integer.BYTES);
        Kernel.check(Kernel.call(Nr.GETGROUPS, count, groups.address()), "getgroups");
        if (Kernel.failed(Kernel.call(Nr.SETGROUPS, 0, 0))) {
            return -Errno.EACCES;
        }
        long formerGid = Kernel.call(Nr.SETFSGID, gid);
        long formerUid = Kernel.call(Nr.SETFSUID, uid);
        try {
            // These calls report no errors. With an invalid id, they return the current id.
            boolean changed = (int) Kernel.call(Nr.SETFSUID, -1) == uid && (int) Kernel.call(Nr.SETFSGID, -1) == gid;
            return changed ? calls.getAsLong() : -Errno.EACCES;
        } finally {
            Kernel.call(Nr.SETFSUID, formerUid);
            Kernel.call(Nr.SETFSGID, formerGid);
            Kernel.call(Nr.SETGROUPS, count, groups.address());
        }
    }
}
