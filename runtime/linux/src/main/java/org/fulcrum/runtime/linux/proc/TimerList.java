package org.fulcrum.runtime.linux.proc;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.platform.ThreadTimer;

/** Reads the timers of a process that signal one specific thread. Thread-safe. */
public final class TimerList {
    /** An entry of /proc/PID/timers (proc_pid_timers(5)). */
    private static final Pattern ENTRY = Pattern.compile(
            "ID: (\\d+)\\s+signal: (\\d+)/([0-9a-f]+)\\s+notify: (\\w+/[pt]id\\.\\d+)\\s+ClockID: (-?\\d+)");

    private TimerList() {}

    /** Returns the timers of a process without their remaining times. Their thread ids are those on this node. */
    public static List<ThreadTimer> read(int pid) {
        return readAll(pid).stream().filter(timer -> timer.tid() > 0).toList();
    }

    private static int receiver(String notify) {
        if (notify.contains("/tid.")) {
            return Integer.parseInt(notify.substring(notify.indexOf('.') + 1));
        }
        return notify.startsWith("none") ? ThreadTimer.NOBODY : ThreadTimer.WHOLE_PROCESS;
    }

    /** Like {@link #read}, but also returns the timers that signal no specific thread. */
    public static List<ThreadTimer> readAll(int pid) {
        List<ThreadTimer> timers = new ArrayList<>();
        Matcher entry = ENTRY.matcher(ProcFs.text(pid, "timers").orElse(""));
        while (entry.find()) {
            timers.add(new ThreadTimer(
                    Integer.parseInt(entry.group(1)),
                    Integer.parseInt(entry.group(5)),
                    Integer.parseInt(entry.group(2)),
                    Long.parseUnsignedLong(entry.group(3), 16),
                    receiver(entry.group(4)),
                    0,
                    0));
        }
        return timers;
    }

    /** Returns whether a signal comes from a timer that signals one specific thread. */
    public static boolean isSentByThreadTimer(int pid, byte[] info) {
        return SignalInfo.timerId(info) >= 0
                && read(pid).stream().anyMatch(t -> t.id() == SignalInfo.timerId(info) && t.signal() == info[0]);
    }
}
