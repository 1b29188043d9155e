package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.FileControl.F_GETFL;
import static org.fulcrum.runtime.abi.FileControl.KCMP_FILE;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;

/** An open file description of a job, with a copy of it in the runtime. */
final class Description {
    private final int index;
    private final int fd;
    private final String link;
    private final FileStatus status;
    private final int flags;
    private final List<Holder> holders = new ArrayList<>();

    /** A descriptor of a process. */
    record Holder(int pid, int number) {
        static List<Holder> allOf(int pid) {
            try {
                return ProcFs.numbersIn(Path.of("/proc/" + pid + "/fd")).stream()
                        .sorted()
                        .map(n -> new Holder(pid, n))
                        .toList();
            } catch (NoSuchFileException | AccessDeniedException ended) {
                return List.of();
            } catch (IOException e) {
                if (ProcFs.startTime(pid).isEmpty()) {
                    return List.of();
                }
                throw new UncheckedIOException(e);
            }
        }

        String path() {
            return "/proc/" + pid + "/fd/" + number;
        }

        /** Returns the content of the descriptor's link; empty if the descriptor is closed. */
        String link() {
            try {
                return Files.readSymbolicLink(Path.of(path())).toString();
            } catch (IOException closed) {
                return "";
            }
        }

        /** Returns the words of those lines of fdinfo that begin with a key, without the key. */
        List<List<String>> info(String key) {
            return ProcFs.text(pid, "fdinfo/" + number)
                    .orElse("")
                    .lines()
                    .filter(line -> line.startsWith(key + ":"))
                    .map(line ->
                            List.of(line.substring(key.length() + 1).strip().split("\\s+")))
                    .toList();
        }

        /** Returns a number of fdinfo; 0 if there is none. */
        long info(String key, int radix) {
            return info(key).stream()
                    .mapToLong(words -> new BigInteger(words.getFirst(), radix).longValue())
                    .findFirst()
                    .orElse(0);
        }

        boolean sharesFileWith(Holder other) {
            return Kernel.call(Nr.KCMP, pid, other.pid, KCMP_FILE, number, other.number, 0) == 0;
        }
    }

    Description(int index, int fd) {
        this.index = index;
        this.fd = fd;
        link = FileCalls.link(RUNTIME, "/proc/self/fd/" + fd);
        status = FileStatus.of(fd);
        flags = (int) Kernel.call(Nr.FCNTL, fd, F_GETFL);
    }

    int index() {
        return index;
    }

    /** Returns the runtime's descriptor. */
    int fd() {
        return fd;
    }

    /** Returns the path, or a name such as {@code pipe:[17]}. */
    String link() {
        return link;
    }

    FileStatus status() {
        return status;
    }

    int flags() {
        return flags;
    }

    /** Returns the job's descriptors for this description. The caller adds to this list. */
    List<Holder> holders() {
        return holders;
    }

    Holder first() {
        return holders.getFirst();
    }

    boolean reads() {
        return (flags & O_ACCMODE) != O_WRONLY;
    }

    boolean writes() {
        return (flags & O_ACCMODE) != O_RDONLY;
    }

    boolean isStandardStream() {
        return holders.stream().anyMatch(holder -> holder.number() <= 2);
    }
}
