package org.fulcrum.runtime.wire;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;

/** The adapter for a host of release 0.1. Such a host can still send a program to its upgraded home node. */
final class Release01Frames implements HostFrames {
    /** Version of the protocol in release 0.1, whose REATTACHED contains no version. */
    static final int PROTOCOL = NodeRelease.V0_1.maxProtocol();

    private static final String HOST_STOPS = "the host is shutting down";
    private static final Pattern WITH_DESCRIPTOR = Pattern.compile("(\\w+) of descriptor (\\d{1,9})");

    @Override
    public CapturedProcess image(FrameReader r) throws FrameException {
        ProcessUsage usage = ImageFields.processUsage(r);
        CapturedProcess state = UntaggedImage.read(r, true);
        ProcessImage image = state.image()
                .withTimers(ImageFields.timers(r))
                .withOpenMemory(ImageFields.allOpenMemory(r))
                .withSettings(ImageFields.settings(r));
        r.requireEnd();
        return new CapturedProcess(image, state.pageRuns(), state.wholeMappings(), usage, AreaPages.NONE);
    }

    /** Release 0.1 sends all pages in the order of the image's list, without a header. */
    @Override
    public PageRound pageRound(StreamSocket socket, PageRuns announced) {
        return new PageRound(announced, true);
    }

    /** Release 0.1 sends only a text. */
    @Override
    public HomecomingCause homecomingCause(FrameReader payload) throws FrameException {
        String text = payload.string(Wire.MAX_TEXT_BYTES);
        Matcher call = WITH_DESCRIPTOR.matcher(text);
        if (call.matches()) {
            return new HomecomingCause(
                    HomecomingCause.Kind.PROGRAM, call.group(1), OptionalInt.of(Integer.parseInt(call.group(2))));
        }
        return text.equals(HOST_STOPS) ? HomecomingCause.HOST_STOPS : HomecomingCause.of(text);
    }
}
