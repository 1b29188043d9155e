package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.Prctl.CAP_SYS_RESOURCE;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;

import java.nio.file.Path;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Limits that the kernel sets for this runtime and its processes. Thread-safe. */
public final class RuntimeLimits {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final long DEFAULT_MAX_MAPPINGS = 65_530;

    /** Divisor for the part of the descriptors that stays free for the programs that are already here: 1/16. */
    private static final int SPARE_DIVISOR = 16;

    private RuntimeLimits() {}

    /** Returns whether the runtime may raise the hard limits of a process. */
    public static boolean mayRaiseHardLimits() {
        return (ProcFs.statusMask(PID, "CapEff") & 1L << CAP_SYS_RESOURCE) != 0;
    }

    /** Returns the max number of mappings of a process on this node. */
    public static long maxMappings() {
        return KernelText.number(KernelFiles.read(Path.of("/proc/sys/vm/max_map_count")))
                .orElse(DEFAULT_MAX_MAPPINGS);
    }

    /** Returns the max number of descriptors of the runtime. */
    public static long maxDescriptors() {
        return ResourceLimits.soft(PID, RLIMIT_NOFILE);
    }

    /** Returns whether the runtime can open this many descriptors for one more program. */
    public static boolean canOpen(int descriptors) {
        long limit = maxDescriptors();
        long maxOpen = limit - limit / SPARE_DIVISOR - descriptors;
        // Counting takes milliseconds on a full node. The size of the table is an upper bound.
        return ProcFs.status(PID, "FDSize").map(Long::parseLong).orElse(0L) <= maxOpen
                || RuntimeSockets.allDescriptors(PID).length <= maxOpen;
    }
}
