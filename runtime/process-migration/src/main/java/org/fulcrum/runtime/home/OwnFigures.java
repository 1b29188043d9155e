package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.ProcSelfFiles;

/**
 * Contents of files in /proc that a process reads about itself while it runs on a host (proc_pid_stat(5),
 * proc_pid_status(5)). Memory, threads and counters come from the body, which knows its processor time on all nodes.
 * Identity, start time and the usage of child processes come from the home node.
 */
final class OwnFigures {
    /**
     * Fields of stat that come from the home node. These are the parent, process group, session, terminal and its
     * foreground group, the times of children, the start time, and the exit signal.
     */
    private static final Set<Integer> HOME_STAT_FIELDS = Set.of(4, 5, 6, 7, 8, 16, 17, 22, 38);

    private static final int STAT_THREADS = 20;
    private static final int FIRST_FIELD = 3;
    private static final String THREADS = "Threads";
    private static final Set<String> BODY_STATUS_KEYS = Set.of(
            "State",
            "HugetlbPages",
            "SigPnd",
            "ShdPnd",
            "SigBlk",
            "SigIgn",
            "SigCgt",
            "Cpus_allowed",
            "Cpus_allowed_list",
            "voluntary_ctxt_switches",
            "nonvoluntary_ctxt_switches");

    private static final Pattern STAT_START = Pattern.compile("\\d+ \\(");
    private static final Pattern STATUS_START = Pattern.compile("Name:\t");
    private static final int PART_BYTES = 4096;

    /** Enough for the status of a process with the max number of groups. */
    private static final int MAX_BYTES = 1 << 20;

    private OwnFigures() {}

    /**
     * Returns the file contents that the process must see.
     *
     * @param path path of the deputy's file
     * @param fd a copy of the program's descriptor for that file
     * @param body contents of the body's file
     */
    static byte[] contents(String path, int fd, byte[] body) {
        String text = new String(body, StandardCharsets.ISO_8859_1);
        String whole = switch (ProcSelfFiles.name(path)) {
            case "stat" -> stat(text, read(fd, STAT_START));
            case "status" -> status(text, read(fd, STATUS_START));
            default -> text;
        };
        return whole.getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * A program with its own mounts can make the path lead to any file of root, so only its descriptor is used. That
     * descriptor can still be another file of /proc, which shows more to root. So the text must have the right start.
     */
    private static String read(int fd, Pattern start) {
        StringBuilder text = new StringBuilder();
        ByteBuffer part = struct(PART_BYTES);
        int bytes;
        do {
            bytes = RUNTIME.require("reading a file of /proc", Nr.PREAD64, fd, part, PART_BYTES, text.length());
            text.append(new String(head(part, bytes), StandardCharsets.ISO_8859_1));
        } while (bytes == PART_BYTES && text.length() < MAX_BYTES);
        if (!start.matcher(text).lookingAt()) {
            throw new KernelException("reading a file that is mounted on a file of /proc", Errno.EACCES);
        }
        return text.toString();
    }

    /** Combines the contents of stat from the body and the home node. */
    static String stat(String body, String home) {
        int begin = home.lastIndexOf(')') + 2;
        String[] homeWords = home.substring(begin).strip().split(" ");
        String[] words = body.substring(body.lastIndexOf(')') + 2).strip().split(" ");
        for (int field = FIRST_FIELD; field < words.length + FIRST_FIELD; field++) {
            int i = field - FIRST_FIELD;
            if (HOME_STAT_FIELDS.contains(field)) {
                words[i] = homeWords[i];
            } else if (field == STAT_THREADS) {
                words[i] = withoutCourier(words[i]);
            }
        }
        return home.substring(0, begin) + String.join(" ", words) + "\n";
    }

    /** Combines the contents of status from the body and the home node. */
    static String status(String body, String home) {
        Map<String, String> bodyLines = body.lines().collect(Collectors.toMap(OwnFigures::key, Function.identity()));
        return home.lines()
                .map(line -> isBodyKey(key(line)) ? bodyLines.getOrDefault(key(line), line) : line)
                .map(line -> key(line).equals(THREADS)
                        ? THREADS + ":\t"
                                + withoutCourier(
                                        bodyLines.getOrDefault(THREADS, line).substring(THREADS.length() + 1))
                        : line)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String key(String line) {
        return line.substring(0, Math.max(0, line.indexOf(':')));
    }

    private static boolean isBodyKey(String key) {
        return key.startsWith("Vm") || key.startsWith("Rss") || BODY_STATUS_KEYS.contains(key);
    }

    /** Subtracts 1 from a body's number of threads. One thread of the body, the courier, belongs to the runtime. */
    private static String withoutCourier(String threads) {
        return String.valueOf(Long.parseLong(threads.strip()) - 1);
    }
}
