package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.Prctl.CAP_CHECKPOINT_RESTORE;
import static org.fulcrum.runtime.abi.Prctl.LINUX_CAPABILITY_VERSION_3;
import static org.fulcrum.runtime.abi.Prctl.PR_CAPBSET_DROP;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_CHILD_SUBREAPER;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_DUMPABLE;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_PDEATHSIG;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_SECUREBITS;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_CHILD_SUBREAPER;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_DUMPABLE;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_KEEPCAPS;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_NAME;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_NO_NEW_PRIVS;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_PDEATHSIG;
import static org.fulcrum.runtime.abi.Prctl.PR_TIMER_CREATE_RESTORE_IDS;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.JobUser;

/** Reads and sets the {@link MemberSettings} of a process. */
public final class MemberSettingsCalls {
    private static final int ITIMERVAL_BYTES = 32;
    private static final int CAPABILITY_BYTES = 24;
    private static final int CURRENT_PERSONALITY = -1;

    /**
     * SECBIT_NO_SETUID_FIXUP and SECBIT_KEEP_CAPS with their locks. They mean nothing to a process without
     * capabilities.
     */
    private static final long KEEPING_BITS = 0x3c;

    private MemberSettingsCalls() {}

    /** Returns the struct itimerval of ITIMER_REAL. */
    public static byte[] readRealTimer(TracedProcess process) {
        ByteBuffer timer = struct(ITIMERVAL_BYTES);
        SystemCalls.in(process, process.leader()).require("getitimer", Nr.GETITIMER, 0, timer);
        return head(timer, ITIMERVAL_BYTES);
    }

    public static MemberSettings read(TracedProcess process, byte[] realTimer) {
        int pid = process.pid();
        SystemCalls calls = SystemCalls.in(process, process.leader());
        long secureBits = calls.call(Nr.PRCTL, PR_GET_SECUREBITS);
        if (secureBits != 0 && ((secureBits & ~KEEPING_BITS) != 0 || ProcFs.statusMask(pid, "CapPrm") != 0)) {
            throw new IllegalStateException("the target node cannot apply the securebits of process " + pid);
        }
        return new MemberSettings(
                Integer.parseInt(ProcFs.status(pid, "Umask").orElseThrow(), 8),
                calls.call(Nr.PERSONALITY, CURRENT_PERSONALITY),
                oomAdjustment(pid),
                calls.call(Nr.PRCTL, PR_GET_DUMPABLE) == 1,
                option(calls, PR_GET_CHILD_SUBREAPER) != 0,
                ResourceLimits.all(pid),
                realTimer,
                ProcFs.statusMask(pid, "CapBnd"),
                process.threads().stream().map(tid -> readThread(process, tid)).toList(),
                NumaCalls.read(process));
    }

    static int oomAdjustment(int pid) {
        return Integer.parseInt(ProcFs.text(pid, "oom_score_adj").orElseThrow().strip());
    }

    private static boolean hasNoNewPrivileges(TracedProcess process, int tid) {
        return ProcFs.statusMask(process.hostTid(tid), "NoNewPrivs") != 0;
    }

    static void requireNoLandlockRules(TracedProcess process, int tid) {
        boolean hadCapabilities = !FileCalls.link(RUNTIME, "/proc/" + process.pid() + "/ns/user")
                .equals(FileCalls.link(RUNTIME, "/proc/self/ns/user"));
        if ((hasNoNewPrivileges(process, tid) || hadCapabilities) && LandlockProbe.hasRules(process, tid)) {
            throw new IllegalStateException(
                    "the target node cannot apply the Landlock rules of process " + process.pid());
        }
    }

    private static MemberSettings.OfThread readThread(TracedProcess process, int tid) {
        requireNoLandlockRules(process, tid);
        String line = ProcFs.text(process.hostTid(tid), "comm").orElseThrow();
        return new MemberSettings.OfThread(
                tid,
                line.substring(0, line.length() - 1),
                option(SystemCalls.in(process, tid), PR_GET_PDEATHSIG),
                capabilitiesOf(process.hostTid(tid)),
                hasNoNewPrivileges(process, tid));
    }

    /** Returns the signal that the first thread gets when its parent ends; 0 for none. */
    public static int parentDeathSignal(TracedProcess process) {
        return option(SystemCalls.in(process, process.leader()), PR_GET_PDEATHSIG);
    }

    private static byte[] capabilitiesOf(int localTid) {
        ByteBuffer sets = struct(CAPABILITY_BYTES);
        RUNTIME.require("capget", Nr.CAPGET, ints(LINUX_CAPABILITY_VERSION_3, localTid), sets);
        return head(sets, CAPABILITY_BYTES);
    }

    private static int option(SystemCalls calls, int option) {
        ByteBuffer value = ints(0);
        calls.require("prctl", Nr.PRCTL, option, value);
        return value.getInt(0);
    }

    /** Applies the settings that need capabilities. In a container, limits can no longer rise. */
    public static void prepare(Agent agent, MemberSettings settings) {
        agent.call(Nr.UMASK, settings.umask());
        adjustOomScore(agent, settings.oomAdjustment());
        List<Long> own = ResourceLimits.all(agent.localPid());
        for (int resource = 0;
                2 * resource < Math.min(own.size(), settings.limits().size());
                resource++) {
            long available = own.get(2 * resource + 1);
            long wanted = settings.limits().get(2 * resource + 1);
            if (Long.compareUnsigned(wanted, available) <= 0
                    || agent.call(Nr.SETRLIMIT, resource, longs(wanted, wanted)) != 0) {
                agent.call(Nr.SETRLIMIT, resource, longs(available, available));
            }
        }
        long surplus = ProcFs.statusMask(agent.localPid(), "CapBnd") & ~settings.boundingCapabilities();
        BitSet.valueOf(new long[] {surplus}).stream()
                .forEach(bit -> agent.require("PR_CAPBSET_DROP", Nr.PRCTL, PR_CAPBSET_DROP, bit));
    }

    static void adjustOomScore(Agent agent, int adjustment) {
        long file = agent.call(Nr.OPEN, "/proc/self/oom_score_adj", O_WRONLY);
        String value = Integer.toString(adjustment);
        agent.call(Nr.WRITE, file, value, value.length());
        agent.call(Nr.CLOSE, file);
    }

    /** Makes an agent of root a process of the user that can still choose thread ids. */
    public static void become(Agent agent, JobUser user) {
        agent.require("PR_SET_KEEPCAPS", Nr.PRCTL, PR_SET_KEEPCAPS, 1);
        agent.become(user);
        agent.require("PR_SET_KEEPCAPS", Nr.PRCTL, PR_SET_KEEPCAPS, 0);
        if (user.uid() != 0) {
            int restore = 1 << (CAP_CHECKPOINT_RESTORE - Integer.SIZE);
            agent.require("capset", Nr.CAPSET, ints(LINUX_CAPABILITY_VERSION_3, 0), ints(0, 0, 0, restore, restore, 0));
        }
    }

    /** Applies the rights and the settings of each thread. The process must have all its threads and mappings. */
    public static void completeThreads(TracedProcess process, MemberSettings settings, JobUser user) {
        for (MemberSettings.OfThread thread : settings.threads()) {
            SystemCalls calls = SystemCalls.in(process, thread.tid());
            byte[] sets = user.uid() == 0 ? capabilitiesOf(process.hostTid(thread.tid())) : new byte[CAPABILITY_BYTES];
            for (int i = 0; i < sets.length; i++) {
                sets[i] &= thread.capabilities()[i];
            }
            calls.require("dropping capabilities", Nr.CAPSET, ints(LINUX_CAPABILITY_VERSION_3, 0), sets);
            if (thread.noNewPrivileges()) {
                calls.require("PR_SET_NO_NEW_PRIVS", Nr.PRCTL, PR_SET_NO_NEW_PRIVS, 1);
            }
            calls.require("PR_SET_NAME", Nr.PRCTL, PR_SET_NAME, thread.name());
            calls.require("PR_SET_PDEATHSIG", Nr.PRCTL, PR_SET_PDEATHSIG, thread.parentDeathSignal());
            calls.call(Nr.PERSONALITY, settings.personality());
        }
        process.callOrThrow(process.leader(), "prctl", Nr.PRCTL, PR_SET_DUMPABLE, settings.dumpable() ? 1 : 0);
    }

    /**
     * Applies the other settings. The process must have all its descriptors, which may lie above its limit. The alarm
     * counts {@code pausedNanos} as passed.
     */
    public static void complete(TracedProcess process, MemberSettings settings, long pausedNanos) {
        Injection.Payload payload = process.injection().new Payload();
        List<Injection.Step> steps = new ArrayList<>();
        List<Long> own = ResourceLimits.all(process.pid());
        for (int i = 0; i < Math.min(own.size(), settings.limits().size()); i += 2) {
            long hard = lower(settings.limits().get(i + 1), own.get(i + 1));
            byte[] limit = head(longs(lower(settings.limits().get(i), hard), hard), 2 * Long.BYTES);
            steps.add(Injection.Step.of("setrlimit", Nr.SETRLIMIT, i / 2, payload.add(limit)));
        }
        steps.add(Injection.Step.of("prctl", Nr.PRCTL, PR_SET_CHILD_SUBREAPER, settings.reapsOrphans() ? 1 : 0));
        steps.add(Injection.Step.of(
                "setitimer", Nr.SETITIMER, 0, payload.add(TimerValues.after(settings.realTimer(), pausedNanos)), 0));
        steps.add(Injection.Step.tolerant("prctl", Nr.PRCTL, PR_TIMER_CREATE_RESTORE_IDS, 0));
        payload.write();
        process.batch(process.leader(), steps);
    }

    private static long lower(long a, long b) {
        return Long.compareUnsigned(a, b) < 0 ? a : b;
    }
}
