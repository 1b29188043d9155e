package org.fulcrum.runtime.linux.net;

import java.io.IOException;

/** Encrypts and decrypts the bytes of a {@link StreamSocket}. One thread may read while another writes. */
sealed interface EncryptionLayer permits TlsLayer, RecordLayer {
    /** Returns whether data can be read without the socket. poll(2) does not report such data. */
    boolean hasBufferedData() throws IOException;

    /** Reads data. Returns the number of bytes, 0 if there are none and {@code wait} is false, or -1 at the end. */
    int read(long address, int length, boolean wait) throws IOException;

    /** Writes all bytes. If {@code moreFollows} is true, the last records may wait for the next write. */
    void write(long address, long length, boolean moreFollows) throws IOException;

    /** Frees the pages of the buffer for reading, if it is empty. No thread may read meanwhile. */
    void shrinkInput();

    /** Frees the pages of the buffer for writing, if it is empty. No thread may write meanwhile. */
    void shrinkOutput();
}
