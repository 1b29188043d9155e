package org.fulcrum.runtime.linux.proc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Waiting times of the threads of a process, as the scheduler records them (/proc/PID/task/TID/sched). For a program at
 * home, the runtime has no other source for the start of a wait. Kernels without CONFIG_SCHED_DEBUG do not report the
 * times. Each waiting time is then 0.
 */
public final class SleepTimes {
    /**
     * Name of the field with the time at which a thread last ran, in milliseconds of its processor's clock. These
     * clocks leave out the time of interrupts and the time taken by a hypervisor (kernel/sched/core.c,
     * update_rq_clock_task). So the clocks of two processors drift apart.
     */
    private static final String LAST_RAN = "se.exec_start";

    /**
     * Index of the processor on which a thread last ran, in the words of /proc/PID/task/TID/stat after the command
     * name.
     */
    private static final int PROCESSOR_FIELD = 36;

    /** Name of the field that counts how often a thread stopped running because it had to wait. */
    private static final String WAITS = "nr_voluntary_switches";

    private static final double MILLI_NANOS = 1e6;

    /** Replaces the number of waits if the start of a wait is known from a forwarded call. */
    private static final long FROM_FORWARDED_CALL = -1;

    private record Sleep(long waits, long startNanos) {}

    /** Time at which a thread last ran, in nanoseconds of its processor's clock. */
    private record LastRun(int tid, int processor, long nanos, long waits) {}

    /** No waiting times: each thread counts as not waiting. */
    public static final SleepTimes NONE = new SleepTimes(0);

    private final int pid;
    private final Map<Integer, Sleep> sleeps = new HashMap<>();
    private final List<LastRun> runs = new ArrayList<>();

    private SleepTimes(int pid) {
        this.pid = pid;
    }

    /** Reads the waiting times of all threads of a running process. */
    public static SleepTimes of(int pid) {
        SleepTimes times = new SleepTimes(pid);
        for (int tid : ProcFs.threads(pid)) {
            times.lastRun(tid).ifPresent(times.runs::add);
        }
        return times;
    }

    /** Few moves need the clocks. A later reading can only make a wait seem shorter. */
    private void convertRuns() {
        if (runs.isEmpty()) {
            return;
        }
        Map<Integer, Long> clocks = clocks(runs.stream().map(LastRun::processor).collect(Collectors.toSet()));
        for (LastRun run : runs) {
            Long clock = clocks.get(run.processor());
            if (clock != null) {
                sleeps.putIfAbsent(run.tid(), new Sleep(run.waits(), clock + run.nanos()));
            }
        }
        runs.clear();
    }

    private Optional<LastRun> lastRun(int tid) {
        int processor = processor(tid);
        String text = sched(tid);
        Optional<Double> ran = value(text, LAST_RAN);
        Optional<Double> waits = value(text, WAITS);
        return ran.isPresent() && waits.isPresent() && processor(tid) == processor
                ? Optional.of(new LastRun(
                        tid,
                        processor,
                        (long) (ran.get() * MILLI_NANOS),
                        waits.get().longValue()))
                : Optional.empty(); // the thread is running
    }

    private int processor(int tid) {
        String text = ProcFs.text(pid, "task/" + tid + "/stat").orElse("");
        int at = text.lastIndexOf(')') + 1;
        for (int field = 0; field < PROCESSOR_FIELD && at > 0; field++) {
            at = text.indexOf(' ', at + 1);
        }
        int end = at > 0 ? text.indexOf(' ', at + 1) : -1;
        return end > 0 ? Integer.parseInt(text, at + 1, end, 10) : -1;
    }

    /**
     * Returns {@link System#nanoTime} minus the clock of each processor, in nanoseconds. A thread runs on each
     * processor in turn to read its clock.
     */
    private static Map<Integer, Long> clocks(Set<Integer> processors) {
        Map<Integer, Long> clocks = new ConcurrentHashMap<>();
        Thread reader = Thread.ofPlatform()
                .name("clocks")
                .start(() -> processors.forEach(processor -> {
                    if (Scheduling.bindToProcessor(processor)) {
                        currentClockMillis()
                                .ifPresent(
                                        ran -> clocks.put(processor, System.nanoTime() - (long) (ran * MILLI_NANOS)));
                    }
                }));
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return clocks;
    }

    /** Returns when the calling thread last ran, in milliseconds. This is the current time of its processor's clock. */
    private static Optional<Double> currentClockMillis() {
        try {
            return value(Files.readString(Path.of("/proc/thread-self/sched")), LAST_RAN);
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /**
     * Records that a thread has been waiting since {@code nanos}, a {@link System#nanoTime}. The runtime knows this
     * time for forwarded calls.
     */
    public void setWaitStart(int tid, long nanos) {
        sleeps.put(tid, new Sleep(FROM_FORWARDED_CALL, nanos));
    }

    private String sched(int tid) {
        return ProcFs.text(pid, "task/" + tid + "/sched").orElse("");
    }

    /**
     * Returns how long a thread had been waiting when it was stopped, in nanoseconds. 0 if it has run since
     * {@link #of}.
     *
     * @param timeoutNanos timeout of the interrupted call, in nanoseconds
     */
    public long waitedNanos(int tid, long timeoutNanos) {
        convertRuns();
        Sleep sleep = sleeps.get(tid);
        if (sleep == null) {
            return 0;
        }
        long waited = Math.max(0, System.nanoTime() - sleep.startNanos());
        return sleep.waits() == FROM_FORWARDED_CALL || waited < timeoutNanos && isSameWait(tid, sleep) ? waited : 0;
    }

    /**
     * Returns whether a thread has stayed in the same wait since {@link #of}. The stop itself counts as one more wait.
     * The count is the same if the thread finished that wait and was stopped at the very beginning of the next. But
     * then the timeout of such a wait has expired, and {@link #waitedNanos} returns 0.
     */
    private boolean isSameWait(int tid, Sleep sleep) {
        return value(sched(tid), WAITS)
                .filter(waits -> waits <= sleep.waits() + 1)
                .isPresent();
    }

    /** Returns a value in the text of a sched file. Empty if there is no such value. */
    static Optional<Double> value(String text, String key) {
        return KernelText.value(text, key).map(rest -> Double.valueOf(rest.substring(rest.indexOf(':') + 1)));
    }
}
