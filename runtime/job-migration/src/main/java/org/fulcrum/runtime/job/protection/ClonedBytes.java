package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Reads the old content that the guard has saved as a reflink (native-btl/guard/clones.c). */
final class ClonedBytes {
    private static final int BLOCK_BYTES = 64 << 10;

    private ClonedBytes() {}

    /** Passes a {@code CLONED} record to a reader, as the {@code BYTES} records that it stands for. */
    static void forEach(UserAgent agent, String savedDirectory, UndoRecord cloned, UndoLog.Reader reader)
            throws IOException {
        if (cloned.data().length != 2 * Long.BYTES) {
            throw damaged(savedDirectory);
        }
        ByteBuffer data = ByteBuffer.wrap(cloned.data()).order(ByteOrder.LITTLE_ENDIAN);
        String path = savedDirectory + "/" + data.getLong();
        long total = data.getLong();
        NativeMemory block = new NativeMemory(BLOCK_BYTES);
        int fd = agent.open(path, O_NOFOLLOW | O_NONBLOCK);
        try {
            for (long done = 0; done < total; done += BLOCK_BYTES) {
                int bytes = (int) Math.min(BLOCK_BYTES, total - done);
                if (Kernel.check(Kernel.call(Nr.PREAD64, fd, block.address(), bytes, done), "reading " + path)
                        != bytes) {
                    throw damaged(path);
                }
                reader.accept(cloned.asBytes(cloned.number() + done, block.get(0, bytes)));
            }
        } finally {
            Descriptors.close(fd);
        }
    }

    private static JobRefused damaged(String path) {
        return new JobRefused(Obstacle.STORAGE, path + " is damaged");
    }
}
