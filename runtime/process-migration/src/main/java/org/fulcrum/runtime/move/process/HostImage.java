package org.fulcrum.runtime.move.process;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.platform.ProcessImage;

/** Checks the image that a host sends. The home node stores this image, and applies it with root's rights. */
final class HostImage {
    private HostImage() {}

    /**
     * Refuses the image of another process. For a host of another site, replaces raised priorities by those of the
     * deputy's threads.
     *
     * @param pid pid of the deputy
     * @param before the image with which the process went to the host
     */
    static ProcessImage checked(int pid, ProcessImage image, ProcessImage before, boolean fromOtherSite)
            throws IOException {
        if (image.pid() != before.pid()
                || image.scratchBase() != before.scratchBase()
                || image.scratchSlots() != before.scratchSlots()) {
            throw new IOException("the image belongs to another process");
        }
        if (!fromOtherSite) {
            return image;
        }
        Map<Integer, Integer> localTids = new HashMap<>();
        ProcFs.threads(pid).forEach(localTid -> localTids.put(PidNamespace.innerId(localTid), localTid));
        return image.mapThreads(
                t -> t.withScheduling(Scheduling.limitedTo(localTids.getOrDefault(t.tid(), pid), t.scheduling())));
    }
}
