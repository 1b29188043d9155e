package org.fulcrum.runtime.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.fulcrum.runtime.abi.Nr;

/**
 * The cause for which a program must come home.
 *
 * @param kind decides how the home node reacts
 * @param text name of a call, or another description for people
 * @param descriptor descriptor of the call. The host knows only its number; the home node finds its file
 */
public record HomecomingCause(Kind kind, String text, OptionalInt descriptor) {
    /** The cause with which a stopping host sends its guests home. */
    public static final HomecomingCause HOST_STOPS =
            new HomecomingCause(Kind.HOST_STOPS, "the host is shutting down", OptionalInt.empty());

    /** Max number of characters of a path. Each report of a node contains the cause. */
    private static final int MAX_PATH_LENGTH = 200;

    /** The kinds of cause. */
    public enum Kind {
        /** The program needs something that only its home node can do. */
        PROGRAM(1),
        /** The host stops. The program must come home even if it has received SIGSTOP. */
        HOST_STOPS(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        /** Returns the number of this kind in a frame. */
        public int code() {
            return code;
        }

        /** Returns the kind with a number. Kinds of later releases count as {@link #PROGRAM}. */
        public static Kind of(int code) {
            return code == HOST_STOPS.code ? HOST_STOPS : PROGRAM;
        }
    }

    /** Returns the cause for a need of the program. */
    public static HomecomingCause of(String text) {
        return new HomecomingCause(Kind.PROGRAM, text, OptionalInt.empty());
    }

    /** Returns the cause for a call, with its descriptor if the call is known to have one. */
    public static HomecomingCause of(String name, int nr, long[] arguments) {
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
        return new HomecomingCause(Kind.PROGRAM, name, fd < 0 ? OptionalInt.empty() : OptionalInt.of(fd));
    }

    /** Returns the cause for a call with a file. A long path loses its beginning. */
    public static HomecomingCause of(String name, String path) {
        return of(name + " of " + shortened(path));
    }

    private static String shortened(String path) {
        return path.length() <= MAX_PATH_LENGTH ? path : "..." + path.substring(path.length() - MAX_PATH_LENGTH);
    }

    /** Returns the cause as text for people, with the file that the descriptor has in a process of this node. */
    public String describe(int pid) {
        if (descriptor.isEmpty()) {
            return text;
        }
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/" + pid + "/fd/" + descriptor.getAsInt()));
            return text + " of " + shortened(file.toString());
        } catch (IOException closed) {
            return text + " of descriptor " + descriptor.getAsInt();
        }
    }
}
