package org.fulcrum.runtime.linux.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/** A channel that only stores its frames. */
public final class MemoryChannel implements CallChannel {
    private final List<Frame> frames = new ArrayList<>();

    /** A frame with its own memory. */
    public record Frame(int type, long sequence, NativeMemory memory) implements ReceivedFrame {
        /** Returns a frame with a copy of the payload. */
        public static Frame of(int type, long sequence, byte[] payload) {
            NativeMemory memory = new NativeMemory(payload.length);
            memory.put(0, payload, 0, payload.length);
            return new Frame(type, sequence, memory);
        }

        @Override
        public int length() {
            return (int) memory.size();
        }

        @Override
        public long payloadAddress() {
            return memory.address();
        }

        @Override
        public long payloadLong(int offset) {
            return memory.getLong(offset);
        }

        @Override
        public byte[] payload() {
            return memory.get(0, length());
        }
    }

    /** Returns the frames that were sent since the last call. */
    public synchronized List<Frame> take() {
        List<Frame> taken = List.copyOf(frames);
        frames.clear();
        return taken;
    }

    @Override
    public synchronized void send(int type, long sequence, byte[] payload) {
        frames.add(Frame.of(type, sequence, payload));
    }

    @Override
    public void send(int type, long sequence, NativeMemory memory, int length) {
        send(type, sequence, memory.get(FrameHeader.BYTES, length));
    }

    @Override
    public synchronized void send(int type, long sequence, NativeMemory memory, int head, FilePipe pipe, int bytes)
            throws IOException {
        NativeMemory payload = new NativeMemory(head + CallLayout.padded(bytes));
        payload.copyFrom(0, memory.at(FrameHeader.BYTES), head);
        assertEquals(bytes, pipe.read(payload.at(head), bytes));
        frames.add(new Frame(type, sequence, payload));
    }
}
