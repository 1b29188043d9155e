package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/** Reads files in /proc/PID (proc(5)). Thread-safe. */
public final class ProcFs {
    /** Clock ticks per second (USER_HZ). Every x86-64 kernel has this value (time(7)). */
    public static final int TICKS_PER_SECOND = 100;

    /** Mark of kernel threads in the flags field of /proc/PID/stat (linux/sched.h). */
    private static final long PF_KTHREAD = 0x0020_0000;

    /** Marks of a thread that is ending, in the same field. */
    private static final long PF_EXITING = 0x4;

    private static final long PF_SIGNALED = 0x400;

    /**
     * Beginning of the name of a file in memory that is a copy of a home node's file. The path of that file follows.
     */
    public static final String COPY_NAME = "fulcrum-copy:";

    /** Pids that are used again during a search could form a circle. */
    private static final int MAX_DEPTH = 100_000;

    private ProcFs() {}

    static Path path(int pid, String name) {
        return Path.of("/proc", Integer.toString(pid), name);
    }

    /** Returns a file of /proc/PID as text, one character per byte. Empty if the process has ended. */
    public static Optional<String> text(int pid, String name) {
        byte[] small = KernelFiles.bytes(path(pid, name));
        if (small.length > 0 && small.length < KernelFiles.MAX_BYTES) {
            return Optional.of(new String(small, StandardCharsets.ISO_8859_1));
        }
        try {
            return Optional.of(Files.readString(path(pid, name), StandardCharsets.ISO_8859_1));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /**
     * Returns the file for an absolute path from /proc, which has one character per byte. Only a URI gives Java these
     * bytes unchanged in every locale.
     */
    public static Path file(String path) {
        StringBuilder uri = new StringBuilder(path.startsWith("/") ? "file://" : "file:///");
        for (byte b : path.getBytes(StandardCharsets.ISO_8859_1)) {
            if (b == '/') {
                uri.append('/');
            } else {
                uri.append('%').append(HexFormat.of().toHexDigits(b));
            }
        }
        return Path.of(URI.create(uri.toString()));
    }

    /**
     * Returns the number of reads and writes of a process and its ended children; 0 if the kernel does not count them.
     */
    public static long readsAndWrites(int pid) {
        String io = text(pid, "io").orElse("");
        return KernelText.field(io, "syscr:").orElse(0)
                + KernelText.field(io, "syscw:").orElse(0);
    }

    /**
     * Returns whether a process has waited for a child. Even the shortest child has page faults, which its parent
     * inherits.
     */
    public static boolean hadChildren(int pid) {
        try {
            return !stat(pid)[8].equals("0");
        } catch (IOException gone) {
            return false;
        }
    }

    /** Returns a file of /proc/PID as bytes. */
    public static byte[] bytes(int pid, String name) throws IOException {
        return Files.readAllBytes(path(pid, name));
    }

    /** Returns the mappings of a process, sorted by address. */
    public static List<Vma> mappings(int pid) throws IOException {
        return MappingLines.read(path(pid, "maps"));
    }

    /** Returns the mapping that contains an address. Reads only the lines up to this mapping. */
    public static Optional<Vma> mappingAt(int pid, long address) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(path(pid, "maps"), StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (Long.parseUnsignedLong(line, line.indexOf('-') + 1, line.indexOf(' '), 16) > address) {
                    return Optional.of(MappingLines.parse(line)).filter(v -> v.start() <= address);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the mappings of a process with their {@link VmaFlag}s. The kernel examines every present page for this
     * (smaps). That takes about 1 % of the time needed to send those pages.
     */
    public static List<Vma> mappingsWithFlags(int pid) throws IOException {
        return MappingLines.read(path(pid, "smaps"));
    }

    /** Returns the thread ids of a process, ascending. Empty if the process has ended. */
    public static Set<Integer> threads(int pid) {
        try {
            return new TreeSet<>(numbersIn(path(pid, "task")));
        } catch (IOException gone) {
            return new TreeSet<>();
        }
    }

    /** Returns the numbers among the names in a directory of /proc. */
    public static List<Integer> numbersIn(Path directory) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (Character.isDigit(name.charAt(0))) {
                    numbers.add(Integer.valueOf(name));
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return numbers;
    }

    /** Returns one value of /proc/PID/status, without its name. Empty if there is no such value. */
    public static Optional<String> status(int pid, String key) {
        return text(pid, "status").flatMap(status -> statusValue(status, key));
    }

    private static Optional<String> statusValue(String status, String key) {
        return KernelText.value(status, key + ":").map(String::strip);
    }

    /** Returns whether the kernel may give a process transparent huge pages (PR_SET_THP_DISABLE). */
    public static boolean allowsHugePages(int pid) {
        return !status(pid, "THP_enabled").equals(Optional.of("0"));
    }

    /** Returns a value of /proc/PID/status that is a hexadecimal mask. 0 if there is no such value. */
    public static long statusMask(int pid, String key) {
        return statusMasks(pid, key)[0];
    }

    /** Returns several masks as {@link #statusMask} does, but reads the file only once. */
    public static long[] statusMasks(int pid, String... keys) {
        String status = text(pid, "status").orElse("");
        return Arrays.stream(keys)
                .mapToLong(key -> statusValue(status, key)
                        .map(v -> Long.parseUnsignedLong(v, 16))
                        .orElse(0L))
                .toArray();
    }

    /**
     * Returns the mask of signals that are pending for a thread or for its whole process. 0 if the thread has ended.
     */
    public static long pendingSignalMask(int tid) {
        long[] masks = statusMasks(tid, "SigPnd", "ShdPnd");
        return masks[0] | masks[1];
    }

    /** Returns the words of /proc/PID/stat after the command name. Word 0 is the state, field 3 in proc(5). */
    public static String[] stat(int pid) throws IOException {
        String line = Files.readString(path(pid, "stat"), StandardCharsets.ISO_8859_1);
        return line.substring(line.lastIndexOf(')') + 2).split(" ");
    }

    /** Returns when a process started, in clock ticks since boot. Empty if the process has ended. */
    public static Optional<Long> startTime(int pid) {
        try {
            return Optional.of(Long.parseLong(stat(pid)[19]));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** Returns whether the process with this start time has a living thread. Its first thread may have ended. */
    public static boolean isAlive(int pid, long startTicks) {
        return ProcStat.of(pid)
                .filter(stat -> stat.startTicks() == startTicks
                        && (!hasEnded(stat.state())
                                || stat.threads() > 1 && threads(pid).stream().anyMatch(ProcFs::continues)))
                .isPresent();
    }

    /** Returns whether the process with this start time still has its first thread. Only then can it move. */
    public static boolean hasFirstThread(int pid, long startTicks) {
        return ProcStat.of(pid)
                .filter(stat -> stat.startTicks() == startTicks && !hasEnded(stat.state()))
                .isPresent();
    }

    private static boolean hasEnded(char state) {
        return state == 'Z' || state == 'X';
    }

    /** When a process ends, each of its threads gets SIGKILL, and then takes a moment to disappear. */
    private static boolean continues(int tid) {
        try {
            boolean isKilled = (pendingSignalMask(tid) & Signals.bit(SIGKILL)) != 0;
            return !isKilled && (Long.parseLong(stat(tid)[6]) & (PF_EXITING | PF_SIGNALED)) == 0;
        } catch (IOException gone) {
            return false;
        }
    }

    /** Returns whether a process is a kernel thread. False if the process has ended. */
    public static boolean isKernelThread(int pid) {
        try {
            return (Long.parseLong(stat(pid)[6]) & PF_KTHREAD) != 0;
        } catch (IOException gone) {
            return false;
        }
    }

    /** Returns the path of the file that a process executes. Empty if the process has ended. */
    public static Optional<String> executable(int pid) {
        try {
            return Optional.of(Files.readSymbolicLink(path(pid, "exe")).toString());
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /**
     * Returns the CPU time that a process has used, in clock ticks ({@value #TICKS_PER_SECOND} per second). 0 if the
     * process has ended.
     */
    public static long cpuTicks(int pid) {
        try {
            String[] words = stat(pid);
            return Long.parseLong(words[11]) + Long.parseLong(words[12]);
        } catch (IOException gone) {
            return 0;
        }
    }

    /** Returns the memory of a process that no file backs, in bytes. 0 if the process has ended. */
    public static long privateBytes(int pid) {
        String status = KernelFiles.read(path(pid, "status"));
        return Stream.of("RssAnon:", "RssShmem:", "VmSwap:")
                .mapToLong(key -> KernelText.sizeBytes(status, key).orElse(0))
                .sum();
    }

    /**
     * Returns whether a thread has begun to exit, or has ended. The first process of a PID namespace can stay in its
     * exit without becoming a zombie, until its other threads have been reaped.
     */
    public static boolean isExiting(int tid) {
        try {
            return (Long.parseLong(stat(tid)[6]) & PF_EXITING) != 0;
        } catch (IOException gone) {
            return true;
        }
    }

    /** Returns the state letter of a process, for example R for running. Empty if the process has ended. */
    public static Optional<Character> state(int pid) {
        try {
            return Optional.of(stat(pid)[0].charAt(0));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** Returns the real user id ("Uid") or group id ("Gid") of a process. Empty if the process has ended. */
    public static Optional<Integer> realId(int pid, String key) {
        return status(pid, key).map(ids -> Integer.valueOf(ids.split("\\s+", 2)[0]));
    }

    /**
     * Returns the parent of a process. Empty if the process has ended, or if its parent is not visible on this node.
     */
    public static Optional<Integer> parent(int pid) {
        return status(pid, "PPid").map(Integer::valueOf).filter(parent -> parent > 0);
    }

    /** Returns the environment with which a process started. Empty if the process has ended. */
    public static Map<String, String> environment(int pid) {
        return text(pid, "environ").map(ProcFs::parseEnvironment).orElse(Map.of());
    }

    /**
     * Parses the text of /proc/PID/environ. If a name occurs several times, its first value is used, as in getenv(3).
     */
    public static Map<String, String> parseEnvironment(String environ) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String word : environ.split("\0", -1)) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return variables;
    }

    /**
     * Returns the pids of the children of all threads of a process. Empty if the process has ended or has no children.
     */
    public static List<Integer> children(int pid) {
        List<Integer> children = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                children.addAll(childrenOf(thread));
            }
        } catch (IOException | DirectoryIteratorException gone) {
            return List.copyOf(children);
        }
        return List.copyOf(children);
    }

    /** Returns the children that a process may have adopted. This runtime adopts none, and has many threads to read. */
    public static List<Integer> possibleOrphansOf(int reaper) {
        return reaper != 1 && reaper == ProcessHandle.current().pid() ? List.of() : children(reaper);
    }

    private static List<Integer> childrenOf(Path thread) {
        try {
            String text = Files.readString(thread.resolve("children"));
            return text.isBlank()
                    ? List.of()
                    : Arrays.stream(text.strip().split(" "))
                            .map(Integer::valueOf)
                            .toList();
        } catch (IOException gone) {
            return List.of();
        }
    }

    /** Returns a process and its ancestors. */
    public static List<Integer> withAncestors(int pid) {
        return Stream.iterate(pid, next -> next > 0, next -> parent(next).orElse(0))
                .toList();
    }

    /** Sorts processes, so that each one comes after its ancestors. */
    public static List<Integer> parentsFirst(Set<Integer> pids) {
        return generations(pids).stream().flatMap(List::stream).toList();
    }

    /** Groups processes by the number of their ancestors, fewest first. Each group is sorted. */
    public static List<List<Integer>> generations(Set<Integer> pids) {
        Map<Integer, Integer> parents = new HashMap<>();
        Function<Integer, Long> depth = pid -> Stream.iterate(
                        pid,
                        next -> next > 0,
                        next -> parents.computeIfAbsent(next, _ -> parent(next).orElse(0)))
                .limit(MAX_DEPTH)
                .count();
        return List.copyOf(pids.stream()
                .sorted()
                .collect(Collectors.groupingBy(depth, TreeMap::new, Collectors.toList()))
                .values());
    }

    /** Identifies this boot of the machine or of the container. */
    public static String currentBoot() {
        return KernelFiles.read(Path.of("/proc/sys/kernel/random/boot_id")).strip() + "/"
                + startTime(1).orElse(0L);
    }
}
