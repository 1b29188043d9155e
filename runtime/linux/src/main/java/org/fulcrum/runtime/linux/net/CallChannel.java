package org.fulcrum.runtime.linux.net;

import java.io.IOException;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Sends forwarded calls, their results and signals to the other node, in order. Implementations are thread-safe. */
public interface CallChannel {
    /** Sends a frame. */
    void send(int type, long sequence, byte[] payload) throws IOException;

    /**
     * Sends a frame from {@code memory}. The payload is at offset {@value FrameHeader#BYTES}; this method may overwrite
     * the bytes before it.
     */
    void send(int type, long sequence, NativeMemory memory, int length) throws IOException;

    /**
     * Sends a frame whose payload comes from memory and from a pipe. The payload starts with {@code head} bytes of
     * {@code memory}, from offset {@value FrameHeader#BYTES} on. Then follow {@code bytes} bytes of the pipe, padded
     * with zeros to a multiple of 8.
     */
    void send(int type, long sequence, NativeMemory memory, int head, FilePipe pipe, int bytes) throws IOException;
}
