package org.fulcrum.runtime.platform;

/**
 * A POSIX timer that signals one specific thread (SIGEV_THREAD_ID of timer_create(2)).
 *
 * @param id its number in the process
 * @param clock id of the clock that it uses
 * @param signal the signal that it sends
 * @param value value that the signal carries, an integer or a pointer of the program
 * @param tid thread that receives the signal, by its thread id at home
 * @param intervalNanos time between two signals, in nanoseconds; 0 if the timer sends only one
 * @param remainingNanos time until the next signal, in nanoseconds; 0 if the timer is not armed
 */
public record ThreadTimer(int id, int clock, int signal, long value, int tid, long intervalNanos, long remainingNanos) {
    /** Value of {@code tid} for a timer that signals the whole process. Only moves of jobs carry such timers. */
    public static final int WHOLE_PROCESS = 0;

    /** Value of {@code tid} for a timer that sends no signal. Only moves of jobs carry such timers. */
    public static final int NOBODY = -1;
}
