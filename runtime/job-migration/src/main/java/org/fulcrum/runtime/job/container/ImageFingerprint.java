package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Identifies the build of an image without reading all of it. The start of a SIF file has the UUID of its build, and
 * the end of a SquashFS has the tables of its files. Callers also compare the modification time, which shows a write in
 * between.
 */
public final class ImageFingerprint {
    private static final int END_BYTES = 128 << 10;

    /** Reads each image once, however many containers use it. Serves one examination or one build. */
    public static final class Cache {
        private final Map<Integer, String> byFile = new HashMap<>();

        /** {@code file} is the index of the image among the job's files. */
        public String of(int file, int fd) {
            return byFile.computeIfAbsent(file, _ -> ImageFingerprint.of(fd));
        }
    }

    private ImageFingerprint() {}

    /** Reads a descriptor of the runtime. Returns an empty text for a negative one. */
    public static String of(int fd) {
        if (fd < 0) {
            return "";
        }
        long size = Kernel.check(Kernel.call(Nr.LSEEK, fd, 0, SEEK_END), "reading the size of an image");
        return size + " " + UUID.nameUUIDFromBytes(read(fd, 0, END_BYTES)) + " "
                + UUID.nameUUIDFromBytes(read(fd, Math.max(0, size - END_BYTES), END_BYTES));
    }

    static byte[] read(int fd, long offset, int maxBytes) {
        ByteBuffer bytes = struct(maxBytes);
        return head(bytes, RUNTIME.require("reading an image", Nr.PREAD64, fd, bytes, maxBytes, offset));
    }
}
