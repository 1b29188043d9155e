package org.fulcrum.runtime.job;

import static org.fulcrum.runtime.abi.FileControl.KCMP_FILE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;

/** A descriptor of a process. */
public record Holder(int pid, int number) {
    public static List<Holder> allOf(int pid) {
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

    public String path() {
        return "/proc/" + pid + "/fd/" + number;
    }

    /** Returns the content of the descriptor's link; empty if the descriptor is closed. */
    public String link() {
        try {
            return Files.readSymbolicLink(Path.of(path())).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    /** Returns the words of those lines of fdinfo that begin with a key, without the key. */
    public List<List<String>> info(String key) {
        return ProcFs.text(pid, "fdinfo/" + number)
                .orElse("")
                .lines()
                .filter(line -> line.startsWith(key + ":"))
                .map(line -> List.of(line.substring(key.length() + 1).strip().split("\\s+")))
                .toList();
    }

    /** Returns a number of fdinfo; 0 if there is none. */
    public long info(String key, int radix) {
        return info(key).stream()
                .mapToLong(words -> new BigInteger(words.getFirst(), radix).longValue())
                .findFirst()
                .orElse(0);
    }

    public boolean sharesFileWith(Holder other) {
        return Kernel.call(Nr.KCMP, pid, other.pid, KCMP_FILE, number, other.number, 0) == 0;
    }
}
