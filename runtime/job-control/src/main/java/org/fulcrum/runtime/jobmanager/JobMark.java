package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * The mark by which the first home recognizes the processes of a job. Thread-safe.
 *
 * <p>The mark is the timer slack of each thread (PR_SET_TIMERSLACK in prctl(2)). The kernel passes this value on
 * through fork, execve and setsid, whatever a program does to its environment. A mark is a little below the default of
 * 50 µs, so timers are no less exact. Reading and setting the slack of another process needs CAP_SYS_NICE.
 *
 * @param nanos the timer slack
 */
record JobMark(long nanos) {
    private static final long DEFAULT_NANOS = 50_000;
    private static final int COUNT = 10_000;
    private static final String FILE = "timerslack_ns";

    /** Returns the mark of a job. Marks are odd, because programs choose round values. */
    static JobMark ofJob(String id) {
        return new JobMark(DEFAULT_NANOS - 1 - 2L * Math.floorMod(id.hashCode(), COUNT));
    }

    /** Returns the slack of a process or thread, which may be the mark of no job. */
    static JobMark ofProcess(int pid) {
        return new JobMark(KernelText.number(ProcFs.text(pid, FILE).orElse("")).orElse(0));
    }

    /** Marks all threads of a process. A thread keeps a slack that its user has chosen. */
    void applyTo(int pid) {
        for (int tid : ProcFs.threads(pid)) {
            if (ofProcess(tid).isReplaceable()) {
                try {
                    Files.writeString(Path.of("/proc/" + tid, FILE), Long.toString(nanos), StandardOpenOption.WRITE);
                } catch (IOException ended) {
                    // an ended thread creates no more processes
                }
            }
        }
    }

    private boolean isReplaceable() {
        return nanos == DEFAULT_NANOS || nanos % 2 == 1 && nanos < DEFAULT_NANOS && nanos > DEFAULT_NANOS - 2 * COUNT;
    }
}
