package org.fulcrum.runtime.linux.deputy;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.platform.Vma;

/** Reads the outline of a program on its home node, without stopping it. Thread-safe. */
public final class Outlines {
    private Outlines() {}

    /** Returns the outline of a process that runs at home. */
    public static ProcessOutline atHome(int pid) throws IOException {
        List<Vma> mappings = ProcFs.mappings(pid);
        List<Integer> tids = PidNamespace.innerIds(pid, ProcFs.threads(pid));
        return new ProcessOutline(
                Parasite.findBase(mappings, ParasiteLayout.regionBytes(slotsFor(tids.size()))), mappings, tids);
    }

    /** Returns the outline of a program that has arrived on its host with this image. */
    public static ProcessOutline away(DeputyParking.Deputy deputy, ProcessImage arrived) {
        int pid = deputy.mirrors().pid();
        Set<Integer> tids = ProcFs.threads(pid);
        tids.remove(deputy.listenerTid());
        return new ProcessOutline(arrived.scratchBase(), arrived.mappings(), PidNamespace.innerIds(pid, tids));
    }

    /** Returns the number of slots in the scratch region of a process that leaves its home node. */
    static int slotsFor(int threads) {
        return 2 * threads + ParasiteLayout.SPARE_SLOTS;
    }
}
