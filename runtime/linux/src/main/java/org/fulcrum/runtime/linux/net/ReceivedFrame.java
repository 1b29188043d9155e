package org.fulcrum.runtime.linux.net;

import java.io.IOException;

/** A frame that has arrived. It is valid until its connection receives the next frame. */
public interface ReceivedFrame {
    /** Returns the type of the frame. */
    int type();

    /** Returns the sequence number of the frame. */
    long sequence();

    /** Returns the size of the payload, in bytes. */
    int length();

    /** Returns the address of the payload. */
    long payloadAddress();

    /** Returns 64 bits of the payload, from an offset on. Throws an exception if the payload is too short. */
    long payloadLong(int offset) throws IOException;

    /** Returns a copy of the payload. */
    byte[] payload();
}
