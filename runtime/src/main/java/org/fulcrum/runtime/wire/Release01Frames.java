package org.fulcrum.runtime.wire;

import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;

/** The adapter for a host of release 0.1. Such a host can still send a program to its upgraded home node. */
final class Release01Frames implements HostFrames {
    /** Version of the protocol in release 0.1, whose REATTACHED contains no version. */
    static final int PROTOCOL = NodeRelease.V0_1.maxProtocol();

    @Override
    public CapturedProcess image(FrameReader r) throws FrameException {
        ProcessUsage usage = ImageFields.processUsage(r);
        CapturedProcess state = UntaggedImage.read(r, true);
        ProcessImage image = state.image()
                .withTimers(ImageFields.timers(r))
                .withOpenMemory(ImageFields.allOpenMemory(r))
                .withSettings(ImageFields.settings(r));
        r.requireEnd();
        return new CapturedProcess(image, state.pageRuns(), state.wholeMappings(), usage);
    }

    /** Release 0.1 sends all pages in the order of the image's list, without a header. */
    @Override
    public PageRound pageRound(StreamSocket socket, PageRuns announced) {
        return new PageRound(announced, true);
    }
}
