package org.fulcrum.runtime.linux.deputy;

import java.util.Map;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.trace.DeputyGuard;

/**
 * Lets this process take the place of a deputy in tests. The process has descriptors to borrow, and one mirror, which
 * executes no calls.
 */
public final class NoDeputy {
    /** Thread id of the mirror. */
    public static final int MIRROR_TID = 1;

    private NoDeputy() {}

    /** Returns this process as a deputy. */
    public static Deputy ofThisProcess() {
        int pid = Math.toIntExact(ProcessHandle.current().pid());
        Mirrors mirrors = new Mirrors(pid, 0, 1);
        mirrors.add(new Mirrors.Mirror(MIRROR_TID, MIRROR_TID, 0, -1));
        return new Deputy(
                mirrors,
                -1,
                0,
                0,
                new ListenerCalls(pid, 0, 0, new DeputyGuard(pid, new RemoteMemory())),
                Descriptors.pidfd(pid),
                0,
                Map.of());
    }
}
