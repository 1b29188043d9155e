package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.FileControl.SEEK_CUR;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.StatLayout.STAT_BYTES;
import static org.fulcrum.runtime.abi.StatLayout.STAT_SIZE;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;

/**
 * Sends the next bytes of a file to the host if the program reads the file in order, with no other call in between
 * (decision 24). The amount equals the bytes of this series so far, so at most half of the sent bytes are wasted. Not
 * thread-safe: used only by the deputy's loop.
 */
final class ReadAhead {
    private static final int MIN_SERIES_READS = 3;

    /** The host answers reads from one frame while this node sends the next. A frame fills two encrypted records. */
    private static final int PART_BYTES = 120 << 10;

    private static final int DATA = FrameHeader.BYTES + CallLayout.READ_AHEAD_HEAD_BYTES;

    private final CallChannel channel;
    private final DeputyState state;
    private final BooleanSupplier mirrorsOnlyWait;
    private NativeMemory frame = new NativeMemory(STAT_BYTES);

    /** The last read, and the range of the file that was sent after its bytes. */
    private long lastSequence;

    private long lastFd;
    private long aheadStart;
    private long aheadEnd;
    private long unsentBytes;
    private long seriesBytes;

    /**
     * Creates the read-ahead for one channel.
     *
     * @param mirrorsOnlyWait tests that no other thread is in a call that may use the file
     */
    ReadAhead(CallChannel channel, DeputyState state, BooleanSupplier mirrorsOnlyWait) {
        this.channel = channel;
        this.state = state;
        this.mirrorsOnlyWait = mirrorsOnlyWait;
    }

    /** Notes a read of a regular file at a position. Returns how many bytes should be read ahead. */
    int plan(CallRequest call, long position) {
        int length = call.length(0);
        boolean continues = call.sequence() == lastSequence + 1
                && call.argument(0) == lastFd
                && position >= aheadStart
                && position <= aheadEnd;
        boolean usedAll = position + length > aheadEnd;
        seriesBytes = length + (continues ? position - aheadStart + (usedAll ? seriesBytes : 0) : 0);
        lastSequence = call.sequence();
        lastFd = call.argument(0);
        aheadStart = position + length;
        aheadEnd = aheadStart;
        boolean useful = length > 0
                && seriesBytes >= (long) MIN_SERIES_READS * length
                && call.hasBufferWith(CallLayout.ACCEPTS_READ_AHEAD);
        return useful
                        && mirrorsOnlyWait.getAsBoolean()
                        && (call.nr() == Nr.PREAD64 || state.privateOffsets().contains((int) lastFd))
                ? (int) Math.min(seriesBytes, CallLayout.MAX_READ_AHEAD_BYTES) / length * length
                : 0;
    }

    /**
     * Sends the first part of the planned bytes. Must run after the program's own read, so that they are not older than
     * its bytes. Reads nothing beyond the size of the file: a file such as trace_pipe has the size 0, and each read
     * consumes its bytes.
     */
    void sendFirst(CallRequest call, int file, int planned) throws IOException {
        if (Kernel.failed(Kernel.call(Nr.FSTAT, file, frame.address()))) {
            return;
        }
        long wanted = Math.min(planned, frame.getLong(STAT_SIZE) - aheadStart);
        if (wanted >= call.length(0)) {
            unsentBytes = wanted;
            sendPart(call, file);
        }
    }

    /** Sends the other parts. Must follow the result of the read. */
    void sendRest(CallRequest call, int file) throws IOException {
        while (unsentBytes > 0) {
            sendPart(call, file);
        }
    }

    private void sendPart(CallRequest call, int file) throws IOException {
        long wanted = Math.min(unsentBytes, PART_BYTES);
        if (DATA + wanted > frame.size()) {
            frame = frame.larger(DATA + wanted, 0);
        }
        long got = Math.max(0, Kernel.call(Nr.PREAD64, file, frame.at(DATA), wanted, aheadEnd));
        unsentBytes = got == wanted ? unsentBytes - got : 0;
        frame.putLong(FrameHeader.BYTES, call.nr());
        frame.putLong(FrameHeader.BYTES + Long.BYTES, call.argument(0));
        frame.putLong(FrameHeader.BYTES + 2 * Long.BYTES, aheadEnd);
        frame.putLong(FrameHeader.BYTES + 3 * Long.BYTES, unsentBytes);
        aheadEnd += got;
        channel.send(Frames.READ_AHEAD, call.sequence(), frame, CallLayout.READ_AHEAD_HEAD_BYTES + (int) got);
    }

    /** Applies a FILE_OFFSET frame once. If another process has moved the offset meanwhile, its offset stays. */
    void advanceOffset(ReceivedFrame report) throws IOException {
        if (report.sequence() <= state.store().lastOffsetReport()) {
            return;
        }
        long from = report.payloadLong(Long.BYTES);
        long to = report.payloadLong(2 * Long.BYTES);
        boolean advanced = state.descriptors()
                .test(
                        (int) report.payloadLong(0),
                        file -> Kernel.call(Nr.LSEEK, file, 0, SEEK_CUR) == from
                                && Kernel.call(Nr.LSEEK, file, to, SEEK_SET) == to);
        if (!advanced) {
            state.privateOffsets().markAllShared();
        }
        state.store().setLastOffsetReport(report.sequence());
    }

    /** Frees the memory of the last frame. */
    void shrinkBuffers() {
        frame = frame.shrunkTo(STAT_BYTES);
    }
}
