package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.Prctl.CAP_IPC_LOCK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Finds out whether a process has more rights than its user. Thread-safe. */
public final class Privileges {
    /** Entry of the auxiliary vector that is set if the start of the program has raised its rights (getauxval(3)). */
    private static final long AT_SECURE = 23;

    /** CAP_WAKE_ALARM, which pam_systemd(8) gives to all processes of a local session. */
    private static final long SESSION_CAPABILITIES = 1L << 35;

    private Privileges() {}

    /**
     * Returns whether a process has more rights than its owner. A setuid program that has dropped its rights also
     * counts, because its memory may still contain secrets. Returns false for processes of root and for ended
     * processes.
     */
    public static boolean exceedOwner(int pid, int ownerUid) {
        try {
            return ownerUid != 0
                    && (ids(pid, "Uid").anyMatch(uid -> uid != ownerUid)
                            || ids(pid, "Gid").distinct().count() > 1
                            || hasCapability(pid, "CapPrm", ~SESSION_CAPABILITIES)
                            || startedWithRaisedRights(pid));
        } catch (IOException ended) {
            return false;
        }
    }

    /** Returns whether RLIMIT_MEMLOCK does not apply to a process. Returns false for ended processes. */
    public static boolean mayLockAnyMemory(int pid) {
        try {
            return hasCapability(pid, "CapEff", CAP_IPC_LOCK);
        } catch (IOException ended) {
            return false;
        }
    }

    private static IntStream ids(int pid, String key) {
        return ProcFs.status(pid, key).stream()
                .flatMap(ids -> Arrays.stream(ids.split("\\s+")))
                .mapToInt(Integer::parseUnsignedInt);
    }

    /** Ignores capabilities in another user namespace, because every user may create such a namespace. */
    private static boolean hasCapability(int pid, String set, long anyOf) throws IOException {
        return (ProcFs.statusMask(pid, set) & anyOf) != 0
                && Files.isSameFile(Path.of("/proc/" + pid + "/ns/user"), Path.of("/proc/self/ns/user"));
    }

    private static boolean startedWithRaisedRights(int pid) throws IOException {
        ByteBuffer vector = ByteBuffer.wrap(ProcFs.bytes(pid, "auxv")).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + 2 * Long.BYTES <= vector.limit(); at += 2 * Long.BYTES) {
            if (vector.getLong(at) == AT_SECURE) {
                return vector.getLong(at + Long.BYTES) != 0;
            }
        }
        return false;
    }
}
