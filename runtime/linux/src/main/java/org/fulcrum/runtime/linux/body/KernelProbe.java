package org.fulcrum.runtime.linux.body;

import static org.fulcrum.runtime.abi.Prctl.PR_SET_NO_NEW_PRIVS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SeccompFilter;
import org.fulcrum.runtime.linux.deputy.DeputyMemory;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.pages.TrackingProbe;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.ThreadTimers;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.KernelFeature;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries each feature of the kernel once. The kernel's version is not enough: distributions add features to older
 * versions, and containers forbid some features. Thread-safe.
 */
public final class KernelProbe {
    private static final Logger LOG = LoggerFactory.getLogger(KernelProbe.class);
    private static final int SET_MODE_FILTER = 1;
    private static final int NEW_LISTENER = 1 << 3;
    private static final int TSYNC = 1;
    private static final int TSYNC_ESRCH = 1 << 4;
    private static final int WAIT_KILLABLE_RECV = 1 << 5;
    private static final String NETWORK_STEP = "new network namespace";
    private static final int PROBE_PID = 4711;

    private KernelProbe() {}

    /**
     * Tries every feature that is not hidden, and stores the result in {@link KernelFeatures}.
     *
     * @param hidden features that count as missing
     * @param vesselProgram the program that creates the empty process for a body, with its own namespaces
     * @return the missing and hidden features, in the order of the enumeration
     */
    public static List<KernelFeature> probe(Set<KernelFeature> hidden, Path vesselProgram) {
        EnumSet<KernelFeature> missing = EnumSet.noneOf(KernelFeature.class);
        missing.addAll(hidden);
        Optional<String> vesselFailure = tryVessel(vesselProgram);
        Arrays.stream(KernelFeature.values())
                .filter(f -> !hidden.contains(f) && !works(f, hidden, vesselFailure))
                .forEach(missing::add);
        KernelFeatures.setLacking(missing);
        return KernelFeatures.lacking();
    }

    private static boolean works(KernelFeature feature, Set<KernelFeature> hidden, Optional<String> vesselFailure) {
        return switch (feature) {
            case PIDFD_GETFD -> copiesDescriptors();
            case USER_NOTIFICATION -> supportsFlags(TSYNC | TSYNC_ESRCH | NEW_LISTENER);
            case WAIT_KILLABLE -> supportsFlags(WAIT_KILLABLE_RECV | NEW_LISTENER);
            case NAMESPACES ->
                vesselFailure.filter(cause -> !cause.contains(NETWORK_STEP)).isEmpty();
            case NETWORK_NAMESPACES ->
                vesselFailure.filter(cause -> cause.contains(NETWORK_STEP)).isEmpty();
            case SYNC_WAKE_UP -> runOnNewThread(KernelProbe::supportsSyncWakeUp);
            case LISTENER_END -> SeccompListener.reportsEnd();
            case PAGEMAP_SCAN -> PageScan.isSupported();
            case WRITE_TRACKING ->
                !hidden.contains(KernelFeature.WRITE_PROTECTION)
                                && works(KernelFeature.WRITE_PROTECTION, hidden, vesselFailure)
                        || TrackingProbe.hasSoftDirtyBits();
            case WRITE_PROTECTION -> !hidden.contains(KernelFeature.PAGEMAP_SCAN) && TrackingProbe.hasProtection();
            case VDSO -> !HomeVdso.localImage().functions().isEmpty();
            case TIMER_NUMBERS -> ThreadTimers.acceptsRequestedNumbers();
            case FREE_LOCKED -> DeputyMemory.canFreeLockedPages();
            case MSEAL -> Kernel.call(Nr.MSEAL, 0, 0, 0) == 0; // seals nothing
        };
    }

    private static boolean copiesDescriptors() {
        int pidfd = (int) Kernel.call(Nr.PIDFD_OPEN, ProcessHandle.current().pid(), 0);
        if (Kernel.failed(pidfd)) {
            return false;
        }
        int copy = Descriptors.copyFromProcess(pidfd, pidfd);
        Descriptors.close(pidfd);
        if (!Kernel.failed(copy)) {
            Descriptors.close(copy);
        }
        return !Kernel.failed(copy);
    }

    /**
     * Returns whether the kernel knows these seccomp flags. The call passes no filter. The kernel checks the flags
     * first, so EFAULT means that it accepted them (seccomp(2)).
     */
    private static boolean supportsFlags(int flags) {
        return Kernel.call(Nr.SECCOMP, SET_MODE_FILTER, flags, 0) == -Errno.EFAULT;
    }

    /** Returns why no empty body can be created. */
    private static Optional<String> tryVessel(Path program) {
        HostUser user = new HostUser(id("Uid"), id("Gid"));
        try (Vessel vessel =
                Vessel.start(program, new Vessel.BodySpec(PROBE_PID, user.uid(), user.gid(), 0, 0, user, List.of()))) {
            return Optional.of("it has no process").filter(_ -> vessel.body() == 0);
        } catch (IOException | RuntimeException failed) {
            LOG.warn(LogEvent.NODE_LIMITED, "creating an empty body failed: {}", failed.getMessage());
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    private static int id(String field) {
        return ProcFs.realId((int) ProcessHandle.current().pid(), field).orElse(0);
    }

    /**
     * Returns whether the kernel supports synchronous wake-up of a seccomp listener. The test needs a listener, and a
     * listener needs a filter. The filter allows all calls, and stays until the thread ends.
     */
    private static boolean supportsSyncWakeUp() {
        if (Kernel.failed(Kernel.call(Nr.PRCTL, PR_SET_NO_NEW_PRIVS, 1))) {
            return false;
        }
        byte[] program = SeccompFilter.allowingAll();
        NativeMemory code = new NativeMemory(program.length);
        code.put(0, program, 0, program.length);
        NativeMemory header = new NativeMemory(16);
        header.putShort(0, (short) (program.length / SeccompFilter.INSTRUCTION_BYTES));
        header.putLong(8, code.address());
        int fd = (int) Kernel.call(Nr.SECCOMP, SET_MODE_FILTER, NEW_LISTENER, header.address());
        if (Kernel.failed(fd)) {
            return false;
        }
        boolean supported = SeccompListener.enableSyncWakeUp(fd);
        Descriptors.close(fd);
        return supported;
    }

    /** Runs a test on a separate thread, which ends after the test. */
    private static boolean runOnNewThread(BooleanSupplier test) {
        boolean[] result = new boolean[1];
        Thread thread = Thread.ofPlatform().daemon().name("kernel probe").start(() -> result[0] = test.getAsBoolean());
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return result[0];
    }
}
