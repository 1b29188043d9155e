package org.fulcrum.runtime.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;

/**
 * Describes a call for which a program comes home. The host knows only the number of a descriptor, so the home node
 * replaces this number with the file.
 */
public final class HomecomingCause {
    private static final Pattern WITH_DESCRIPTOR = Pattern.compile("(\\w+ of )descriptor (\\d+)");

    /** Max number of characters of a path. Each report of a node contains the cause. */
    private static final int MAX_PATH_LENGTH = 200;

    private HomecomingCause() {}

    /** Returns the name of a call, with its descriptor if the call is known to have one. */
    public static String of(String name, int nr, long[] arguments) {
        int fd = (int)
                switch (nr) {
                    case Nr.MMAP -> arguments[4];
                    case Nr.IOCTL,
                            Nr.FCNTL,
                            Nr.READ,
                            Nr.WRITE,
                            Nr.PREAD64,
                            Nr.PWRITE64,
                            Nr.READV,
                            Nr.WRITEV,
                            Nr.PREADV,
                            Nr.PWRITEV,
                            Nr.PREADV2,
                            Nr.PWRITEV2,
                            Nr.LSEEK,
                            Nr.FTRUNCATE,
                            Nr.FALLOCATE,
                            Nr.CLOSE -> arguments[0];
                    default -> -1;
                };
        return fd < 0 ? name : name + " of descriptor " + fd;
    }

    /** Returns the name of a call with its file. A long path loses its beginning. */
    public static String of(String name, String path) {
        return name + " of " + shortened(path);
    }

    private static String shortened(String path) {
        return path.length() <= MAX_PATH_LENGTH ? path : "..." + path.substring(path.length() - MAX_PATH_LENGTH);
    }

    /** Replaces the descriptor in a cause with its file in a process of this node. */
    public static String withFile(String cause, int pid) {
        Matcher call = WITH_DESCRIPTOR.matcher(cause);
        try {
            return call.matches()
                    ? call.group(1)
                            + shortened(Files.readSymbolicLink(Path.of("/proc/" + pid + "/fd/" + call.group(2)))
                                    .toString())
                    : cause;
        } catch (IOException closed) {
            return cause;
        }
    }
}
