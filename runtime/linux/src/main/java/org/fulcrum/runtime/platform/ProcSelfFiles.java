package org.fulcrum.runtime.platform;

import java.util.Set;

/**
 * Files of /proc that would describe the deputy instead of the program if they were read at home. The program's memory,
 * command line, counters and thread states are in the body. The deputy's list of descriptors also contains descriptors
 * that the program does not have. All other files of /proc/self are correct at home: thread names, environment, single
 * descriptors, directories, ids, limits, mounts and namespaces (proc(5)).
 */
public final class ProcSelfFiles {
    /** Max length of the path of a file that describes the deputy, in bytes. */
    public static final int MAX_PATH_BYTES = 64;

    private static final String TASK = "task";

    /** Files about the process that programs read occasionally. The host provides their content. */
    private static final Set<String> PROVIDED_BY_HOST = Set.of("cmdline", "schedstat", "stat", "statm", "status");

    /** Files about the process that only the program itself can read. The program returns home to read them. */
    private static final Set<String> READ_AT_HOME = Set.of(
            "clear_refs",
            "fd",
            "fdinfo",
            "maps",
            "mem",
            "numa_maps",
            "pagemap",
            "sched",
            "smaps",
            "smaps_rollup",
            "stack",
            "syscall",
            "wchan");

    private ProcSelfFiles() {}

    /**
     * Returns whether a path names a file that would describe the deputy instead of the program.
     *
     * @param pid process id at home
     */
    public static boolean describesDeputy(String path, int pid) {
        if (!path.startsWith("/proc/")) {
            return path.equals("/dev/fd") || path.equals("/dev/fd/"); // a link to /proc/self/fd
        }
        String[] names = path.split("/+");
        boolean own = names.length > 3
                && (names[2].equals("self") || names[2].equals("thread-self") || names[2].equals("" + pid));
        boolean thread = own && names.length == 6 && names[3].equals(TASK);
        String name = names[names.length - 1];
        return own && (names.length == 4 || thread) && (PROVIDED_BY_HOST.contains(name) || READ_AT_HOME.contains(name));
    }

    /** Returns whether the host provides the content of a file that would otherwise describe the deputy. */
    public static boolean isProvidedByHost(String path) {
        return PROVIDED_BY_HOST.contains(name(path));
    }

    /** Returns whether a file that describes the deputy is its memory. */
    public static boolean isMemory(String path) {
        return name(path).equals("mem");
    }

    /** Returns the thread id in the path of a file below /proc/PID/task. 0 if the file describes the whole process. */
    public static int tid(String path) {
        String[] names = path.split("/");
        return names.length == 6 ? Integer.parseInt(names[4]) : 0;
    }

    /** Returns the last name in a path. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
