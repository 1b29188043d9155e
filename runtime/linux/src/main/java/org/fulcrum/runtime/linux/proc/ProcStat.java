package org.fulcrum.runtime.linux.proc;

import java.util.Optional;

/**
 * Fields of {@code /proc/PID/stat} that the runtime uses (proc(5)). Immutable.
 *
 * @param state one letter: R runs, S sleeps, D waits uninterruptibly, Z has ended …
 * @param cpuTicks user and system time so far, including that of ended threads, in clock ticks (1/100 s)
 * @param childTicks the same for children that have ended and were waited for
 * @param threads number of threads
 * @param startTicks start time, in clock ticks after boot
 * @param residentPages resident memory, in pages
 */
public record ProcStat(char state, long cpuTicks, long childTicks, int threads, long startTicks, long residentPages) {
    private static final int STATE = 0;
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_SYSTEM_TICKS = 14;
    private static final int THREADS = 17;
    private static final int START = 19;
    private static final int RESIDENT = 21;

    /** Reads the fields of a process. Empty if the process has ended. */
    public static Optional<ProcStat> of(int pid) {
        return ProcFs.text(pid, "stat").flatMap(ProcStat::parse);
    }

    /**
     * Parses the content of /proc/PID/stat. Empty if the text has another format. The command name may contain any
     * character, so it ends at the last ')'.
     */
    public static Optional<ProcStat> parse(String line) {
        int end = line.lastIndexOf(')');
        if (end < 0 || end + 2 >= line.length()) {
            return Optional.empty();
        }
        String[] fields = line.substring(end + 2).trim().split(" ", RESIDENT + 2);
        if (fields.length <= RESIDENT || fields[STATE].length() != 1) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ProcStat(
                    fields[STATE].charAt(0),
                    Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]),
                    Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_SYSTEM_TICKS]),
                    Integer.parseInt(fields[THREADS]),
                    Long.parseLong(fields[START]),
                    Long.parseLong(fields[RESIDENT].trim())));
        } catch (NumberFormatException notANumber) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the process runs, wants to run, or waits uninterruptibly. The kernel's load average counts these
     * states.
     */
    public boolean isRunnable() {
        return state == 'R' || state == 'D';
    }
}
