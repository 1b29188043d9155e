package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.Rlimit.RUSAGE_THREAD;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.ProcessorClock;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.jspecify.annotations.Nullable;

/**
 * Answers calls with which a program asks for its own resource usage. These are clock_gettime(2) with a CPU-time clock,
 * getrusage(2), and the program's own part of times(2). The {@link NotificationLoop} reads the clocks. All other calls
 * are answered on the tracer thread. The clocks and getrusage arrive here only if they bypass the C library, which
 * calls code in the body instead (decision 18).
 */
final class UsageCalls implements CallHandler {
    private static final int CLOCK_PROCESS = 2;
    private static final int CLOCK_THREAD = 3;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long TICK_MICROS = 10_000;

    /** Time for which the answer to times(2) is used again. Its fields count ticks, which are twice as long. */
    private static final long TIMES_VALID_NANOS = 5_000_000;

    /** Parts of a negative clock number, which identifies the clock of one process or thread (linux/posix-timers.h). */
    private static final int ID_SHIFT = 3;

    private static final int THREAD_BIT = 4;
    private static final int KIND_MASK = 3;

    private final BodyContext context;
    private final ThreadIds threads;
    private final Body body;
    private final Notifications notifications;
    private final BodyUsage usage;
    private final Writer clockWriter = new Writer();
    private final Writer usageWriter = new Writer();
    private volatile @Nullable Times lastTimes;
    private volatile long lastWaitNanos = System.nanoTime();

    /**
     * An answer to times(2).
     *
     * @param askedNanos when the call was sent to the home node
     * @param fields the fields of struct tms
     */
    private record Times(long askedNanos, long ticks, List<Long> fields) {}

    UsageCalls(BodyContext context, BodyUsage usage) {
        this.context = context;
        threads = context.threads();
        body = context.body();
        notifications = context.notifications();
        this.usage = usage;
    }

    /**
     * Writer of numbers into the body's memory. Only one thread may use an instance. Methods return 0 or a negative
     * errno.
     */
    private final class Writer {
        private final RemoteMemory memory = new RemoteMemory();
        private final NativeMemory struct = new NativeMemory(ResourceUsage.RUSAGE_BYTES);

        long writeLongs(long address, List<Long> values) {
            for (int i = 0; i < values.size(); i++) {
                struct.putLong((long) i * Long.BYTES, values.get(i));
            }
            return write(address, values.size() * Long.BYTES);
        }

        long writeUsage(long address, ResourceUsage used) {
            used.write(struct.buffer());
            return write(address, ResourceUsage.RUSAGE_BYTES);
        }

        private long write(long address, int bytes) {
            return memory.writeFrom(body.localPid(), address, struct.address(), bytes) == 0 ? 0 : -Errno.EFAULT;
        }
    }

    /**
     * Returns whether the vdso may make a call. Such a call must be answered even while the body is being stopped for a
     * move, because the thread must leave the vdso before the move.
     */
    static boolean isMadeByVdso(int nr) {
        return nr == Nr.CLOCK_GETTIME || nr == Nr.CLOCK_GETRES;
    }

    @Override
    public boolean onCall(BodyCall call) {
        return switch (call.nr()) {
            case Nr.CLOCK_GETTIME -> tryAnswerClock(call.notification(), call.hostTid(), call.arguments());
            case Nr.TIMES -> tryRepeatTimes(call.notification(), call.arguments()[0]);
            case Nr.GETRUSAGE -> {
                answerUsage(call.notification(), call.hostTid(), call.arguments());
                yield true;
            }
            default -> false;
        };
    }

    private boolean tryRepeatTimes(long id, long address) {
        Times last = lastTimes;
        if (last == null
                || last.askedNanos() - lastWaitNanos <= 0
                || System.nanoTime() - last.askedNanos() > TIMES_VALID_NANOS) {
            return false;
        }
        answerTimes(id, address, last, clockWriter);
        return true;
    }

    private boolean tryAnswerClock(long id, int hostTid, long[] arguments) {
        int clock = (int) arguments[0];
        boolean named = clock < 0;
        boolean thread = named ? (clock & THREAD_BIT) != 0 : clock == CLOCK_THREAD;
        int clockId = named ? ~(clock >> ID_SHIFT) : 0;
        int homeTid = clockId == 0 ? threads.homeTidOf(hostTid) : clockId;
        ProcessorClock processorClock =
                named ? ProcessorClock.ofCode(clock & KIND_MASK).orElse(null) : ProcessorClock.EXACT;
        boolean isOwnClock = named ? threads.hostTidOf(homeTid) != 0 : thread || clock == CLOCK_PROCESS;
        if (processorClock == null || !isOwnClock) {
            return false; // other processes and the clocks of devices are at home
        }
        long nanos = thread
                ? usage.threadNanos(processorClock, homeTid)
                : usage.processNanos(processorClock, clockWriter.struct);
        notifications.answer(
                id, clockWriter.writeLongs(arguments[1], List.of(nanos / SECOND_NANOS, nanos % SECOND_NANOS)));
        return true;
    }

    /** Answers getrusage(2) for the process or the calling thread. */
    private void answerUsage(long id, int hostTid, long[] arguments) {
        int homeTid = threads.homeTidOf(hostTid);
        boolean thread = (int) arguments[0] == RUSAGE_THREAD;
        long address = arguments[1];
        context.answerOnTracer(
                hostTid,
                id,
                () -> notifications.answer(
                        id,
                        usageWriter.writeUsage(address, thread ? usage.threadUsage(homeTid) : usage.processUsage())));
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) throws IOException {
        if (call.nr() == Nr.WAIT4 || call.nr() == Nr.WAITID) {
            lastWaitNanos = System.nanoTime(); // the wait may have added the times of a child
        } else if (call.nr() == Nr.TIMES && result.value() >= 0) {
            completeTimes(call, result.value(), result.firstBuffer());
            return true;
        }
        return false;
    }

    /**
     * Completes the answer to times(2) after the home node's answer has arrived. The home node knows the usage of child
     * processes and the elapsed ticks. This node knows the usage of the process itself.
     *
     * @param ticks result of the call on the home node
     * @param struct the home node's struct tms; empty if the program has asked only for the ticks
     */
    private void completeTimes(PendingCall call, long ticks, byte[] struct) {
        if (struct.length == 0) {
            notifications.answer(call.notification(), ticks);
            return;
        }
        LongBuffer atHome =
                ByteBuffer.wrap(struct).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer();
        body.tracer().post(() -> {
            ResourceUsage used = usage.processUsage();
            List<Long> fields = List.of(
                    used.userMicros() / TICK_MICROS, used.systemMicros() / TICK_MICROS, atHome.get(2), atHome.get(3));
            Times times = new Times(call.sentNanos(), ticks, fields);
            lastTimes = times;
            answerTimes(call.notification(), call.arguments()[0], times, usageWriter);
        });
    }

    private void answerTimes(long id, long address, Times times, Writer writer) {
        long written = address == 0 ? 0 : writer.writeLongs(address, times.fields());
        notifications.answer(id, written < 0 ? written : times.ticks());
    }
}
