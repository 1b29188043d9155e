package org.fulcrum.runtime.move;

import java.io.IOException;
import java.util.Set;
import org.fulcrum.runtime.linux.ProcFs;
import org.fulcrum.runtime.linux.Scheduling;
import org.fulcrum.runtime.platform.ProcessImage;

/** Checks the image that a host sends. The home node stores this image, and applies it with root's rights. */
final class HostImage {
    private HostImage() {}

    /**
     * Refuses the image of another process. For a host of another site, replaces raised priorities by those of the
     * deputy's threads.
     *
     * @param before the image with which the process went to the host
     */
    static ProcessImage checked(ProcessImage image, ProcessImage before, boolean fromOtherSite) throws IOException {
        if (image.pid() != before.pid()
                || image.scratchBase() != before.scratchBase()
                || image.scratchSlots() != before.scratchSlots()) {
            throw new IOException("the image belongs to another process");
        }
        if (!fromOtherSite) {
            return image;
        }
        Set<Integer> deputyThreads = Set.copyOf(ProcFs.threads(image.pid()));
        return image.mapThreads(t -> t.withScheduling(
                Scheduling.limitedTo(deputyThreads.contains(t.tid()) ? t.tid() : image.pid(), t.scheduling())));
    }
}
