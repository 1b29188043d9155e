package org.fulcrum.runtime.remotestart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.JobUnits;

/** Reads the rights of a caller at the local socket, for a job on another node. */
public final class CallerRights {
    private CallerRights() {}

    /**
     * Returns the caller as the owner of a job.
     *
     * @throws OperatorException {@code confined} if the job would have more rights on another node than the caller has
     *     here
     */
    public static JobOwner of(PeerCredentials caller) throws OperatorException {
        int pid = caller.pid();
        require(
                ids(pid, "Uid").equals(Collections.nCopies(4, caller.uid()))
                        && ids(pid, "Gid").equals(Collections.nCopies(4, caller.gid())),
                "different real and effective ids");
        require(hasSameFile(pid, "root") && hasSameFile(pid, "ns/user"), "its own root directory or user namespace");
        require(
                isOffOrAsForJobs(pid, "Seccomp_filters") && isOffOrAsForJobs(pid, "NoNewPrivs"),
                "a seccomp filter or no_new_privs");
        long missingCapabilities = ProcFs.statusMask(JobUnits.parent(), "CapEff") & ~ProcFs.statusMask(pid, "CapEff");
        require(!caller.isRoot() || missingCapabilities == 0, "only some of root's capabilities");
        return new JobOwner(
                caller.uid(),
                caller.gid(),
                Niceness.of(pid),
                ResourceLimits.all(pid).subList(0, JobOwner.LIMIT_VALUES),
                ids(pid, "Groups"));
    }

    private static void require(boolean condition, String restriction) throws OperatorException {
        if (!condition) {
            throw new OperatorException(
                    "confined",
                    "the caller has " + restriction + ", and another node cannot restrict the job likewise");
        }
    }

    private static List<Integer> ids(int pid, String key) {
        return Arrays.stream(ProcFs.status(pid, key).orElse("").split("\\s+"))
                .filter(word -> !word.isEmpty())
                .map(Integer::parseUnsignedInt)
                .toList();
    }

    private static boolean isOffOrAsForJobs(int pid, String key) {
        Optional<String> value = ProcFs.status(pid, key);
        return value.equals(Optional.of("0")) || value.equals(ProcFs.status(JobUnits.parent(), key));
    }

    private static boolean hasSameFile(int pid, String link) {
        try {
            return Files.isSameFile(Path.of("/proc/" + pid, link), Path.of("/proc/self", link));
        } catch (IOException ended) {
            return false;
        }
    }
}
