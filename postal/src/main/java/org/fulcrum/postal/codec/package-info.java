/**
 * Frames: the binary format of messages between nodes. A frame is a header of 16 bytes ({@link FrameHeader}) and a
 * payload. The header contains the length of the payload. All numbers are little-endian, as C programs on x86-64 store
 * them. {@code runtime/cluster/protocols.md} describes the layout, and the tests compare it with stored example bytes.
 *
 * <p>Code that reads from a socket decodes the header first, and only then allocates memory for the payload. Decoding
 * rejects a length above the reader's limit. Errors in received bytes are reported as a {@link FrameException} that
 * names the {@linkplain FrameException.Problem problem}. No class here allocates more memory than the bytes that have
 * already arrived.
 *
 * <p>No class here does I/O. {@link FrameHeader} is immutable. A {@link FrameWriter} or {@link FrameReader} belongs to
 * one thread at a time.
 */
@NullMarked
package org.fulcrum.postal.codec;

import org.jspecify.annotations.NullMarked;
