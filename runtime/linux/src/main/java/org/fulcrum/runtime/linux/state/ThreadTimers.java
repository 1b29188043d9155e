package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_BOOTTIME;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_BOOTTIME_ALARM;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_REALTIME;
import static org.fulcrum.runtime.abi.ClockFlags.CLOCK_REALTIME_ALARM;
import static org.fulcrum.runtime.abi.ClockFlags.SIGEV_NONE;
import static org.fulcrum.runtime.abi.ClockFlags.SIGEV_THREAD_ID;
import static org.fulcrum.runtime.abi.ClockFlags.TIMER_ABSTIME;
import static org.fulcrum.runtime.abi.Prctl.PR_TIMER_CREATE_RESTORE_IDS;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGEV_SIGNAL;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.TimerList;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadTimer;

/**
 * POSIX timers of a stopped process that signal one specific thread. They run on the node where the thread runs.
 * Meanwhile the deputy keeps disarmed timers with the same numbers, so that these numbers stay in use at home. Confined
 * to the tracer thread.
 */
public final class ThreadTimers {
    private static final int RESTORE_IDS_ON = 1;
    private static final int RESTORE_IDS_GET = 2;

    /** Max timer number that can be reached by creating all timers with lower numbers. That takes about 0.1 s. */
    private static final int MAX_COUNTED_ID = 100_000;

    private static final int SIGEVENT_BYTES = 64;
    private static final int ITIMERSPEC_BYTES = 32;
    private static final int TIMESPEC_BYTES = 16;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final TracedProcess process;

    public ThreadTimers(TracedProcess process) {
        this.process = process;
    }

    /** Returns whether this kernel can create a timer with a requested number. */
    public static boolean acceptsRequestedNumbers() {
        return !Kernel.failed(Kernel.call(Nr.PRCTL, PR_TIMER_CREATE_RESTORE_IDS, RESTORE_IDS_GET, 0, 0, 0, 0));
    }

    /** Returns the timers whose threads exist, sorted by number. */
    private List<ThreadTimer> withExistingThreads() {
        return TimerList.read(process.pid()).stream()
                .filter(t -> process.homeTid(t.tid()) != 0)
                .sorted(Comparator.comparingInt(ThreadTimer::id))
                .toList();
    }

    /** Returns all timers with their remaining times. */
    List<ThreadTimer> read() {
        return withTimes(withExistingThreads());
    }

    /** Like {@link #read}, but also returns the timers that signal no specific thread. */
    public List<ThreadTimer> readAll() {
        return withTimes(TimerList.readAll(process.pid()).stream()
                .filter(t -> t.tid() <= 0 || process.homeTid(t.tid()) != 0)
                .sorted(Comparator.comparingInt(ThreadTimer::id))
                .toList());
    }

    private List<ThreadTimer> withTimes(List<ThreadTimer> timers) {
        List<ThreadTimer> read = new ArrayList<>();
        for (ThreadTimer t : timers) {
            Injection.Payload payload = process.injection().new Payload();
            long at = payload.reserve(ITIMERSPEC_BYTES);
            payload.write();
            process.callOrThrow(process.leader(), "reading a timer", Nr.TIMER_GETTIME, t.id(), at);
            ByteBuffer times = read(at, ITIMERSPEC_BYTES);
            long interval = nanos(times);
            long left = nanos(times);
            read.add(new ThreadTimer(
                    t.id(),
                    t.clock(),
                    t.signal(),
                    t.value(),
                    t.tid() > 0 ? process.homeTid(t.tid()) : t.tid(),
                    interval,
                    left));
        }
        return read;
    }

    /** Creates the timers of an image and starts them. */
    public void rebuild(ProcessImage image) {
        image.timers().forEach(t -> create(process.leader(), t));
        start(image);
    }

    /**
     * Creates a timer with the number that it has at home, but does not arm it.
     *
     * @param maker thread that creates the timer
     */
    public void create(int maker, ThreadTimer timer) {
        Injection.Payload payload = process.injection().new Payload();
        long event = payload.add(ByteBuffer.allocate(SIGEVENT_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(timer.value())
                .putInt(timer.signal())
                .putInt(
                        switch (timer.tid()) {
                            case ThreadTimer.WHOLE_PROCESS -> SIGEV_SIGNAL;
                            case ThreadTimer.NOBODY -> SIGEV_NONE;
                            default -> SIGEV_THREAD_ID;
                        })
                .putInt(timer.tid())
                .array());
        long number = payload.add(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(timer.id())
                .array());
        payload.write();
        if (KernelFeatures.has(KernelFeature.TIMER_NUMBERS)) {
            process.callOrThrow(
                    maker, "PR_TIMER_CREATE_RESTORE_IDS", Nr.PRCTL, PR_TIMER_CREATE_RESTORE_IDS, RESTORE_IDS_ON);
        }
        Step creation = Step.of("timer_create", Nr.TIMER_CREATE, hostClock(timer.clock()), event, number);
        process.batch(maker, List.of(creation));
        int createdId = read(number, Integer.BYTES).getInt();
        if (createdId == timer.id()) {
            return;
        }
        process.batch(maker, List.of(delete(createdId)));
        if (createdId > timer.id() || timer.id() > MAX_COUNTED_ID) {
            throw new KernelException(
                    "creating timer " + timer.id() + " of process " + process.leader()
                            + ": the kernel has assigned number " + createdId,
                    Errno.EAGAIN);
        }
        advanceNumber(maker, creation, createdId + 1, timer.id());
        process.batch(maker, List.of(creation));
    }

    /**
     * Returns the clock to use on a host. A guest may not wake a sleeping computer, so clocks with that ability are
     * replaced by the same clocks without it.
     */
    private static int hostClock(int clock) {
        return switch (clock) {
            case CLOCK_REALTIME_ALARM -> CLOCK_REALTIME;
            case CLOCK_BOOTTIME_ALARM -> CLOCK_BOOTTIME;
            default -> clock;
        };
    }

    /**
     * Creates and deletes timers until the next timer gets the wanted number. The kernel increases the number by 1 per
     * timer.
     */
    private void advanceNumber(int maker, Step creation, int first, int wanted) {
        for (int from = first; from < wanted; from += ParasiteLayout.MAX_STEPS / 2) {
            List<Step> steps = new ArrayList<>();
            for (int id = from; id < Math.min(wanted, from + ParasiteLayout.MAX_STEPS / 2); id++) {
                steps.add(creation);
                steps.add(delete(id));
            }
            process.batch(maker, steps);
        }
    }

    private static Step delete(int id) {
        return Step.of("timer_delete", Nr.TIMER_DELETE, id);
    }

    /**
     * Starts the timers of an image, which the process already has. The time since the capture counts as passed. If
     * signals were due in that time, the kernel reports them as overruns.
     */
    public void start(ProcessImage image) {
        List<ThreadTimer> armed =
                image.timers().stream().filter(t -> t.remainingNanos() != 0).toList();
        if (armed.isEmpty()) {
            return;
        }
        long passed = image.clockNanos() == 0 ? 0 : InterruptedWaits.clockNanos(process) - image.clockNanos();
        for (ThreadTimer t : armed) {
            Injection.Payload payload = process.injection().new Payload();
            long now = payload.reserve(TIMESPEC_BYTES);
            payload.write();
            process.callOrThrow(process.leader(), "reading a clock", Nr.CLOCK_GETTIME, t.clock(), now);
            long due = nanos(read(now, TIMESPEC_BYTES)) + t.remainingNanos() - passed;
            set(t.id(), TIMER_ABSTIME, t.intervalNanos(), Math.max(1, due));
        }
    }

    /**
     * Disarms the timers of a process that becomes a deputy. Also removes the signals that they have sent since they
     * were read.
     */
    public void disarm() {
        for (ThreadTimer t : withExistingThreads()) {
            set(t.id(), 0, 0, 0);
            int tid = process.homeTid(t.tid());
            process.ptrace().pendingSignals(t.tid(), false).stream()
                    .filter(info -> SignalInfo.timerId(info) == t.id())
                    .forEach(info -> SignalRemoval.removeSignal(process, tid, Signals.bit(SignalInfo.signal(info))));
        }
    }

    private void set(int id, int flags, long intervalNanos, long valueNanos) {
        Injection.Payload payload = process.injection().new Payload();
        long times = payload.add(ByteBuffer.allocate(ITIMERSPEC_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(intervalNanos / SECOND_NANOS)
                .putLong(intervalNanos % SECOND_NANOS)
                .putLong(valueNanos / SECOND_NANOS)
                .putLong(valueNanos % SECOND_NANOS)
                .array());
        payload.write();
        process.callOrThrow(process.leader(), "setting a timer", Nr.TIMER_SETTIME, id, flags, times, 0);
    }

    private ByteBuffer read(long address, int bytes) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), address, bytes))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long nanos(ByteBuffer time) {
        return time.getLong() * SECOND_NANOS + time.getLong();
    }
}
