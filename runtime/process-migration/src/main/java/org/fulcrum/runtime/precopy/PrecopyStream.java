package org.fulcrum.runtime.precopy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.wire.AreaFields;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.Wire;

/** The source's end of one connection for pre-copied pages. Used by one thread at a time, except {@link #close}. */
final class PrecopyStream implements AutoCloseable {
    /** Max content of one frame. A frame of this size stays in the processor's cache. */
    static final int MAX_CONTENT_BYTES = 256 << 10;

    private static final int TIMEOUT_MILLIS = 15_000;

    /** The target frees and maps memory before it answers {@link PrecopyFrames#AREAS}. */
    private static final int AREAS_TIMEOUT_MILLIS = 60_000;

    private static final int MAX_RANGES = (int) (MAX_CONTENT_BYTES / PAGE_BYTES);

    private final FrameStream stream;
    private final NativeMemory frame =
            new NativeMemory(FrameHeader.BYTES + MAX_CONTENT_BYTES + (MAX_RANGES + 1L) * PrecopyFrames.RANGE_BYTES);

    PrecopyStream(FrameStream stream) throws IOException {
        this.stream = stream;
        stream.socket().timeout(TIMEOUT_MILLIS);
        stream.socket().peerTimeout(TIMEOUT_MILLIS);
    }

    /** Announces the next round of a process. Returns false if the target cannot store its pages. */
    boolean announce(int id, AreaPages existing) throws IOException {
        stream.send(
                PrecopyFrames.AREAS,
                id,
                AreaFields.write(new FrameWriter(ImageCodec.MAX_BYTES), existing)
                        .payload());
        stream.socket().timeout(AREAS_TIMEOUT_MILLIS);
        boolean isAccepted = awaitAnswer() == PrecopyFrames.DONE;
        stream.socket().timeout(TIMEOUT_MILLIS);
        return isAccepted;
    }

    /** Reads and sends ranges. {@code unread} receives those that the process has unmapped meanwhile. */
    void send(TrackedMemory process, List<PageRun> ranges, Consumer<PageRun> unread) throws IOException {
        List<PageRun> read = new ArrayList<>();
        long at = FrameHeader.BYTES;
        for (PageRun range : ranges) {
            long bytes = process.read(range.start(), frame.at(at), range.length());
            if (bytes > 0) {
                read.add(new PageRun(range.start(), range.start() + bytes));
            }
            if (bytes < range.length()) {
                unread.accept(new PageRun(range.start() + bytes, range.end()));
            }
            at += bytes;
        }
        for (PageRun range : read) {
            frame.putLong(at, range.start());
            frame.putLong(at + Long.BYTES, range.length());
            at += PrecopyFrames.RANGE_BYTES;
        }
        frame.putLong(at, read.size());
        int length = (int) (at + Long.BYTES - FrameHeader.BYTES);
        Bandwidth.OF_NODE.await(length);
        try {
            stream.send(PrecopyFrames.PAGES, process.id(), frame, length);
        } catch (IOException e) {
            throw withCauseOfTarget(e);
        }
    }

    private IOException withCauseOfTarget(IOException failure) {
        try {
            return stream.receiveNow() && stream.type() == PrecopyFrames.FAILED
                    ? new IOException(Wire.text(stream.payload()), failure)
                    : failure;
        } catch (IOException noCause) {
            return failure;
        }
    }

    /** Waits until the target has stored all pages of this connection. */
    void flush() throws IOException {
        stream.send(PrecopyFrames.FLUSH, 0, new byte[0]);
        awaitAnswer();
    }

    private int awaitAnswer() throws IOException {
        stream.receive();
        if (stream.type() == PrecopyFrames.FAILED) {
            throw new IOException(Wire.text(stream.payload()));
        }
        return stream.type();
    }

    @Override
    public void close() {
        stream.close();
    }
}
