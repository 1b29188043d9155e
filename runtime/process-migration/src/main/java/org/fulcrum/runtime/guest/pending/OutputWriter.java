package org.fulcrum.runtime.guest.pending;

import java.util.Arrays;
import org.fulcrum.runtime.guest.marshal.OutBuffers;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Writes the output buffers of calls into a body's memory. Writes no bytes that the kernel has left alone, because
 * other threads may use them during the call. Not thread-safe: used only by the thread that reads the stream.
 */
public final class OutputWriter {
    private final ProgramMemory memory;
    private final PollAnswers pollAnswers;
    private NativeMemory received = new NativeMemory(256);

    /**
     * Creates a writer for one body.
     *
     * @param bodyPid pid of the body on this node
     */
    public OutputWriter(int bodyPid) {
        memory = new ProgramMemory(bodyPid);
        pollAnswers = new PollAnswers(memory);
    }

    /**
     * Writes one output buffer of a call. Returns 0 or a negative errno.
     *
     * @param from address of the bytes that the home node has sent
     */
    public long write(PendingCall call, int buffer, long from, int length) {
        OutBuffers.Target target = call.outs().target(buffer);
        long[] pieces = target.pieces();
        if (PollAnswers.isPollArray(call.nr(), buffer) && call.arguments()[0] != 0) {
            return pollAnswers.write(pieces[0], from, length);
        }
        byte[] sent = target.sent();
        long failed = sent == null
                ? writeScattered(pieces, from, length)
                : writeChanges(pieces[0], sent, from, Math.min(length, sent.length));
        return target.optional() ? 0 : failed;
    }

    /** Writes the bytes from the first to the last one that the call has changed, and copies them to {@code sent}. */
    private long writeChanges(long address, byte[] sent, long from, int length) {
        if (length > received.size()) {
            received = received.larger(length, 0);
        }
        received.copyFrom(0, from, length);
        byte[] bytes = received.get(0, length);
        int first = Arrays.mismatch(sent, 0, length, bytes, 0, length);
        if (first < 0) {
            return 0;
        }
        int end = length;
        while (sent[end - 1] == bytes[end - 1]) {
            end--;
        }
        System.arraycopy(bytes, first, sent, first, end - first);
        return memory.write(address + first, from + first, end - first);
    }

    private long writeScattered(long[] pieces, long from, long length) {
        long done = 0;
        for (int i = 0; i + 1 < pieces.length && done < length; i += 2) {
            long bytes = Math.min(pieces[i + 1], length - done);
            long failed = bytes == 0 || pieces[i] == 0 ? 0 : memory.write(pieces[i], from + done, bytes);
            if (failed < 0) {
                return failed;
            }
            done += bytes;
        }
        return 0;
    }
}
