package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.Prctl.PR_SET_NO_NEW_PRIVS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLOSE_RANGE_UNSHARE;
import static org.fulcrum.runtime.abi.ProcessFlags.LANDLOCK_ACCESS_FS_EXECUTE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Finds out whether a thread has rules of Landlock. Nobody can read them, but their number is limited. So a new thread
 * inherits them, and counts how many more it can add.
 */
final class LandlockProbe {
    /** The limit is 16 since Linux 5.19, and was 64 before. */
    private static final List<Integer> LIMITS = List.of(16, 64);

    private LandlockProbe() {}

    static boolean hasRules(TracedProcess process, int tid) {
        int hostTid = ThreadRebuild.createThreadFrom(process, tid);
        int probe = PidNamespace.innerId(hostTid);
        process.add(probe, hostTid);
        try {
            process.blockSignals(probe);
            SystemCalls calls = SystemCalls.in(process, probe);
            calls.require("close_range", Nr.CLOSE_RANGE, 0, -1, CLOSE_RANGE_UNSHARE);
            calls.require("PR_SET_NO_NEW_PRIVS", Nr.PRCTL, PR_SET_NO_NEW_PRIVS, 1);
            long rules = calls.call(Nr.LANDLOCK_CREATE_RULESET, longs(LANDLOCK_ACCESS_FS_EXECUTE), Long.BYTES, 0);
            int added = 0;
            while (added <= LIMITS.getLast() && calls.call(Nr.LANDLOCK_RESTRICT_SELF, rules, 0) == 0) {
                added++;
            }
            return rules != -Errno.ENOSYS && rules != -Errno.EOPNOTSUPP && !LIMITS.contains(added);
        } finally {
            process.endThread(probe);
        }
    }
}
