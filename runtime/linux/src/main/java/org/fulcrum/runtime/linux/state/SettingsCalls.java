package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTNEED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MCL_FUTURE;
import static org.fulcrum.runtime.abi.MapFlags.MCL_ONFAULT;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.Prctl.ARCH_GET_XCOMP_PERM;
import static org.fulcrum.runtime.abi.Prctl.ARCH_REQ_XCOMP_PERM;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.memory.ProtectionKeys;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessSettings.ProcessorTimer;
import org.fulcrum.runtime.platform.Vma;

/** Makes a stopped process read and set its {@link ProcessSettings}. Confined to the tracer thread. */
public final class SettingsCalls {
    /** ITIMER_VIRTUAL and ITIMER_PROF. */
    private static final List<Integer> TIMERS = List.of(1, 2);

    private static final int ITIMERVAL_BYTES = 32;
    private static final long SECOND_MICROS = 1_000_000;
    static final int XFEATURE_XTILEDATA = 18;

    private final TracedProcess process;

    public SettingsCalls(TracedProcess process) {
        this.process = process;
    }

    ProcessSettings read() {
        return new ProcessSettings(
                new ProtectionKeys(process).allocated(),
                futureLocks(),
                timers(),
                ProcFs.allowsHugePages(process.pid()),
                mayUseTiles());
    }

    private boolean mayUseTiles() {
        long at = process.injection().new Payload().reserve(Long.BYTES);
        if (Kernel.failed(process.call(process.leader(), Nr.ARCH_PRCTL, ARCH_GET_XCOMP_PERM, at))) {
            return false; // kernels before 5.16 do not support AMX
        }
        byte[] permitted = process.memory().read(process.pid(), at, Long.BYTES);
        return BitSet.valueOf(permitted).get(XFEATURE_XTILEDATA);
    }

    /** No call reports these flags. So the process maps a page, and checks whether it is locked and present. */
    private int futureLocks() {
        long page = process.call(
                process.leader(), Nr.MMAP, 0, PAGE_BYTES, Vma.READ | Vma.WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);
        if (Kernel.failed(page)) {
            return page == -Errno.EAGAIN ? MCL_FUTURE : 0; // EAGAIN: the page would exceed RLIMIT_MEMLOCK
        }
        long present = process.injection().new Payload().reserve(1);
        long[] results = process.batch(
                process.leader(),
                List.of(
                        Step.tolerant("mincore", Nr.MINCORE, page, PAGE_BYTES, present),
                        Step.tolerant("madvise", Nr.MADVISE, page, PAGE_BYTES, MADV_DONTNEED),
                        Step.tolerant("munmap", Nr.MUNMAP, page, PAGE_BYTES)));
        if (results[1] != -Errno.EINVAL) {
            return 0;
        }
        return (process.memory().read(process.pid(), present, 1)[0] & 1) == 0 ? MCL_FUTURE | MCL_ONFAULT : MCL_FUTURE;
    }

    private List<ProcessorTimer> timers() {
        int bytes = TIMERS.size() * ITIMERVAL_BYTES;
        long at = process.injection().new Payload().reserve(bytes);
        process.batch(
                process.leader(),
                TIMERS.stream()
                        .map(which -> Step.of(
                                "getitimer", Nr.GETITIMER, which, at + (long) TIMERS.indexOf(which) * ITIMERVAL_BYTES))
                        .toList());
        ByteBuffer times =
                ByteBuffer.wrap(process.memory().read(process.pid(), at, bytes)).order(ByteOrder.LITTLE_ENDIAN);
        List<ProcessorTimer> timers = new ArrayList<>();
        for (int which : TIMERS) {
            ProcessorTimer timer = new ProcessorTimer(which, micros(times), micros(times));
            if (timer.remainingMicros() > 0) {
                timers.add(timer);
            }
        }
        return timers;
    }

    private static long micros(ByteBuffer timeval) {
        return timeval.getLong() * SECOND_MICROS + timeval.getLong();
    }

    /**
     * Arms the timers, permits AMX, and sets the locking of new mappings. Must come last, so that timers and locks do
     * not apply to the work of the move. {@code MemoryLayout} restores the protection keys.
     *
     * @param tid a stopped thread whose registers may be overwritten
     */
    public void apply(int tid, ProcessSettings settings) {
        Injection.Payload payload = process.injection().new Payload();
        List<Step> steps = new ArrayList<>();
        if ((settings.futureLocks() & MCL_FUTURE) != 0) {
            steps.add(Step.tolerant("mlockall", Nr.MLOCKALL, settings.futureLocks() & (MCL_FUTURE | MCL_ONFAULT)));
        }
        if (settings.matrixTiles()) {
            steps.add(Step.tolerant("arch_prctl", Nr.ARCH_PRCTL, ARCH_REQ_XCOMP_PERM, XFEATURE_XTILEDATA));
        }
        for (ProcessorTimer timer : settings.processorTimers()) {
            ByteBuffer times = ByteBuffer.allocate(ITIMERVAL_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            for (long micros : new long[] {timer.intervalMicros(), timer.remainingMicros()}) {
                times.putLong(micros / SECOND_MICROS).putLong(micros % SECOND_MICROS);
            }
            steps.add(Step.tolerant("setitimer", Nr.SETITIMER, timer.which(), payload.add(times.array()), 0));
        }
        if (!steps.isEmpty()) {
            payload.write();
            process.batch(tid, steps);
        }
    }

    /** Returns the steps that disarm the timers of a deputy, which would otherwise count the deputy's own time. */
    public static List<Step> disarmSteps(Injection.Payload payload) {
        long disarmed = payload.reserve(ITIMERVAL_BYTES);
        return TIMERS.stream()
                .map(which -> Step.tolerant("setitimer", Nr.SETITIMER, which, disarmed, 0))
                .toList();
    }
}
