package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;

/** A file of a rollback with short entries of text. Its user can replace it by anything, so reading has limits. */
record EntryFile(UserAgent agent, String path) {
    /** Also the max length of an entry. */
    private static final int PART_BYTES = 16 << 10;

    /** Passes on the entries that are not empty. A missing file has none. */
    void read(char separator, long maxBytes, Consumer<String> reader) {
        FileStatus status = FileStatus.lookUp(agent, path).orElse(null);
        if (status == null) {
            return;
        }
        requireValid(status.type() == S_IFREG && status.size() <= maxBytes);
        int fd = open(O_RDONLY);
        try {
            StringBuilder entry = new StringBuilder();
            ByteBuffer part = struct(PART_BYTES);
            int bytes = 1;
            for (long done = 0; done < status.size() && bytes > 0; done += bytes) {
                bytes = agent.require("reading " + path, Nr.READ, fd, part, PART_BYTES);
                for (byte next : head(part, bytes)) {
                    if (next == separator) {
                        passOn(entry, reader);
                    } else {
                        requireValid(entry.append((char) (next & 0xff)).length() <= PART_BYTES);
                    }
                }
            }
            passOn(entry, reader);
        } finally {
            agent.call(Nr.CLOSE, fd);
        }
    }

    private static void passOn(StringBuilder entry, Consumer<String> reader) {
        if (!entry.isEmpty()) {
            reader.accept(entry.toString());
            entry.setLength(0);
        }
    }

    void requireValid(boolean isValid) {
        if (!isValid) {
            throw new IllegalStateException(path + " is damaged: it is too large, or is not a regular file");
        }
    }

    /** Returns a descriptor of the agent. */
    int open(int flags) {
        return agent.require("opening " + path, Nr.OPEN, path, flags | O_NOFOLLOW | O_NONBLOCK, 0600);
    }

    /** Writes to a descriptor from {@link #open}. */
    void writeTo(int fd, String text) {
        for (int done = 0; done < text.length(); done += PART_BYTES) {
            String part = text.substring(done, Math.min(text.length(), done + PART_BYTES));
            if (agent.require("writing " + path, Nr.WRITE, fd, part, part.length()) < part.length()) {
                throw new KernelException("writing " + path, Errno.ENOSPC);
            }
        }
    }

    /** Creates the file if necessary, and waits for the disk. {@code flag} is O_APPEND or O_TRUNC. */
    void write(String text, int flag) {
        int fd = open(O_WRONLY | O_CREAT | flag);
        try {
            writeTo(fd, text);
            agent.require("writing " + path, Nr.FDATASYNC, fd);
        } finally {
            agent.call(Nr.CLOSE, fd);
        }
    }
}
