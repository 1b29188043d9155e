package org.fulcrum.runtime.home;

import java.io.IOException;
import java.util.Objects;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.home.ResultStore.CallState;
import org.fulcrum.runtime.home.ResultStore.Place;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.net.FilePipe;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;

/**
 * Builds the results of calls, one after another, and sends them. Each result is built in the {@link ResultStore}, in
 * the place of its thread. Not thread-safe.
 */
final class ResultWriter {
    private static final int FLAGS = FrameHeader.BYTES + 8;

    private final CallChannel channel;
    private final Mirrors mirrors;
    private final ResultStore store;
    private final Readiness readiness;
    private final SignalfdSignals signalfdSignals;
    private final Place placeWithoutMirror = new Place();
    private Place place = placeWithoutMirror;
    private long offset;
    private int outCount;

    ResultWriter(CallChannel channel, DeputyState state) {
        this.channel = channel;
        mirrors = state.deputy().mirrors();
        store = state.store();
        readiness = state.readiness();
        signalfdSignals = state.signalfdSignals();
    }

    /** Returns the stored information about a call that the host has sent. */
    CallState stateOf(CallRequest call) {
        return place(call.tid()).stateOf(call.sequence());
    }

    /**
     * Sends a stored result again. For a poll, removes the flag {@link CallLayout#QUIET}, because the descriptors are
     * no longer watched.
     */
    void repeat(CallRequest call) throws IOException {
        readiness.endChange(call.sequence());
        boolean unusedReported = reportOutdatedPolls();
        Place stored = place(call.tid());
        stored.frame().putInt(FLAGS, stored.frame().getInt(FLAGS) & ~CallLayout.QUIET);
        channel.send(Frames.CALL_RESULT, call.sequence(), stored.frame(), stored.length());
    }

    private Place place(int tid) {
        Mirror mirror = mirrors.of(tid);
        return mirror == null ? placeWithoutMirror : store.placeOf(mirror.slot());
    }

    /** Starts the result of a call, and marks the call as begun. */
    void begin(CallRequest call) {
        begin(call, 0);
    }

    /**
     * Starts the result of a call, and marks the call as begun. If this runtime dies, the next runtime can use the
     * position to find out whether the call was executed.
     *
     * @param position file position before the call; for a write to anything but a file, the number of bytes written so
     *     far
     */
    void begin(CallRequest call, long position) {
        resume(call);
        place.begin(call.sequence(), position);
    }

    /** Notes that the call that was just begun has not been executed. */
    void abandon() {
        place.abandon();
    }

    /** Stores how many bytes of the write that was just begun have been written. */
    void setWritten(long bytes) {
        place.setWritten(bytes);
    }

    /** Returns the stored file position of an interrupted call, or the number of bytes that the call has written. */
    long positionBefore(CallRequest call) {
        return place(call.tid()).position();
    }

    /** Starts to build a result in the place of the calling thread. Does not change the stored state of the call. */
    void resume(CallRequest call) {
        place = place(call.tid());
        offset = FrameHeader.BYTES + CallLayout.RESULT_HEAD_BYTES;
        outCount = 0;
    }

    /** Adds an output buffer. Returns the address to which its bytes must be written. */
    long addOut(int length) {
        NativeMemory frame = place.frame();
        Objects.checkFromIndexSize(offset + CallLayout.OUT_HEAD_BYTES, /* size= */ length, /* length= */ frame.size());
        frame.putLong(offset, length);
        long bytes = frame.at(offset + CallLayout.OUT_HEAD_BYTES);
        offset += CallLayout.OUT_HEAD_BYTES + CallLayout.padded(length);
        outCount++;
        return bytes;
    }

    /** Adds an output buffer with the given bytes. */
    void addOut(NativeMemory bytes, int length) {
        place.frame().copyFrom(offset + CallLayout.OUT_HEAD_BYTES, bytes.address(), length);
        addOut(length);
    }

    /**
     * Shortens the output buffer that was added last.
     *
     * @param from current length in bytes
     * @param to new length in bytes
     */
    void trimLast(int from, int to) {
        offset -= CallLayout.padded(from) - CallLayout.padded(to);
        place.frame().putLong(offset - CallLayout.padded(to) - CallLayout.OUT_HEAD_BYTES, to);
    }

    /**
     * Informs the host if polls that found nothing ready may now have a result. Must run before frames about later
     * events are sent. Returns whether the host was informed.
     */
    boolean reportOutdatedPolls() throws IOException {
        boolean outdated = readiness.takeOutdated();
        if (outdated) {
            channel.send(Frames.POLLS_OUTDATED, 0, new byte[0]);
        }
        return outdated;
    }

    /**
     * Relays all pending signals before the result that was just begun. The result may contain data from other
     * processes, and signals that they sent earlier must arrive first.
     */
    void relaySignalsFirst() {
        signalfdSignals.relayPending();
    }

    /**
     * Sends the information that the host must receive before the result. Returns whether the host was informed that
     * polls may now have a result.
     */
    private boolean sendBeforeResult(long sequence) throws IOException {
        readiness.endChange(sequence);
        signalfdSignals.refreshMasks(channel);
        return reportOutdatedPolls();
    }

    /** Sends the result that was just built. */
    void send(long sequence, long result, int flags) throws IOException {
        NativeMemory frame = place.frame();
        frame.putLong(FrameHeader.BYTES, result);
        frame.putLong(FLAGS, flags | (long) outCount << 32);
        int length = (int) (offset - FrameHeader.BYTES);
        place.markDone(length);
        if (sendBeforeResult(sequence)) {
            // No descriptor is watched any more, so the host must not answer this poll itself.
            frame.putInt(FLAGS, flags & ~CallLayout.QUIET);
        }
        channel.send(Frames.CALL_RESULT, sequence, frame, length);
    }

    /**
     * Sends the result of a file read whose bytes are in a pipe. The bytes are not stored. If the result is needed
     * again, they are read again, starting at {@link #positionBefore}.
     */
    void send(long sequence, FilePipe pipe, int bytes) throws IOException {
        NativeMemory frame = place.frame();
        frame.putLong(FrameHeader.BYTES, bytes);
        frame.putLong(FLAGS, CallLayout.FILLS_BUFFERS | 1L << 32);
        frame.putLong(FrameHeader.BYTES + CallLayout.RESULT_HEAD_BYTES, bytes);
        place.markDoneInFile(bytes);
        boolean unusedReported = sendBeforeResult(sequence);
        int head = CallLayout.RESULT_HEAD_BYTES + CallLayout.OUT_HEAD_BYTES;
        channel.send(Frames.CALL_RESULT, sequence, frame, head, pipe, bytes);
    }

    /** Returns the number of bytes that a call has read, if these bytes were not stored. */
    int bytesReadFromFile(CallRequest call) {
        return place(call.tid()).length();
    }

    /** Sends a result without output buffers. */
    void send(CallRequest call, long result) throws IOException {
        begin(call);
        send(call.sequence(), result, 0);
    }
}
