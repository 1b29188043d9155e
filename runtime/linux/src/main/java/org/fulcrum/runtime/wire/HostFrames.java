package org.fulcrum.runtime.wire;

import java.io.IOException;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.PageRuns;

/** Decodes the data from a host whose layout depends on the version of the protocol. Thread-safe. */
public interface HostFrames {
    /** The layouts of this release. */
    HostFrames CURRENT = new HostFrames() {
        @Override
        public CapturedProcess image(FrameReader payload) throws FrameException {
            return ImageCodec.capturedProcess(payload);
        }

        @Override
        public PageRound pageRound(StreamSocket socket, PageRuns announced) throws IOException {
            return PageRound.read(socket);
        }

        @Override
        public HomecomingCause homecomingCause(FrameReader payload) throws FrameException {
            return Wire.homecomingCause(payload);
        }
    };

    /** Returns the layouts of a host that has reported this version in REATTACHED. */
    static HostFrames of(int protocol) {
        return protocol <= Release01Frames.PROTOCOL ? new Release01Frames() : CURRENT;
    }

    /** Decodes the payload of IMAGE. */
    CapturedProcess image(FrameReader payload) throws FrameException;

    /** Returns the next round on a connection for pages. {@code announced} is the list of pages in the image. */
    PageRound pageRound(StreamSocket socket, PageRuns announced) throws IOException;

    /** Decodes the payload of NEED_HOME. */
    HomecomingCause homecomingCause(FrameReader payload) throws FrameException;
}
