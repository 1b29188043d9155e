package org.fulcrum.runtime.home;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.FilePipe;
import org.jspecify.annotations.Nullable;

/**
 * Reads many bytes from a regular file, and passes them from the file's pages to the stream without copying. Another
 * process may change bytes before they arrive at the host. The result is then the same as after a change during a
 * normal read. Not thread-safe.
 */
final class LargeReads implements AutoCloseable {
    /**
     * Minimum size of a read without copying, in bytes. Fewer bytes are copied faster than their pages are passed on.
     */
    static final int MIN_BYTES = 16 << 10;

    private final ResultWriter results;
    private @Nullable FilePipe pipe;

    LargeReads(ResultWriter results) {
        this.results = results;
    }

    /**
     * Executes a READ or PREAD64, and sends the result. The caller must have started the result with
     * {@link ResultWriter#begin}.
     *
     * @return false if nothing was read; the call must then be executed with a normal read
     */
    boolean read(CallRequest call, int file) throws IOException {
        int length = call.length(0);
        if (length < MIN_BYTES) {
            return false;
        }
        FilePipe filePipe = pipe == null ? new FilePipe() : pipe;
        pipe = filePipe;
        if (length > filePipe.capacity()) {
            return false;
        }
        long got = call.nr() == Nr.READ ? filePipe.fill(file, length) : filePipe.fill(file, call.argument(3), length);
        if (got <= 0) {
            return false; // end of the file, or no support for splice(2): a normal read finds out
        }
        results.send(call.sequence(), filePipe, (int) got);
        return true;
    }

    @Override
    public void close() {
        if (pipe != null) {
            pipe.close();
            pipe = null;
        }
    }
}
