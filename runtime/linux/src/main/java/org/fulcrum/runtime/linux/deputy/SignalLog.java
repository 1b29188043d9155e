package org.fulcrum.runtime.linux.deputy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Ptrace;

/**
 * Signals that a deputy's listener thread has taken from the queue and the body has not received yet (struct
 * parasite_log). The log is in the deputy's memory, so it survives the end of this runtime. Each thread needs its own
 * instance.
 */
public final class SignalLog {
    private static final int CONFIRMED_OFFSET = 8;

    private final RemoteMemory memory;
    private final int pid;
    private final long address;

    /** Opens the log of a process. The log is in the scratch region, the runtime's memory in the process. */
    SignalLog(RemoteMemory memory, int pid, long scratch) {
        this.memory = memory;
        this.pid = pid;
        address = scratch + ParasiteLayout.SIGNAL_LOG;
    }

    /**
     * A signal in the log.
     *
     * @param number its sequence number in this deputy; the first signal has number 1
     * @param info its siginfo, 128 bytes
     */
    public record LoggedSignal(long number, byte[] info) {
        /** Parses a signal in the format in which the listener thread writes it. */
        public static LoggedSignal of(byte[] bytes) {
            ByteBuffer b = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            return new LoggedSignal(
                    b.getLong(0), Arrays.copyOfRange(bytes, Long.BYTES, Long.BYTES + Ptrace.SIGINFO_BYTES));
        }

        private boolean isComplete(long expected) {
            return number == expected && SignalInfo.signal(info) != 0;
        }
    }

    /** Returns the address of the signal log, which the listener thread needs. */
    long address() {
        return address;
    }

    /** Records that the body has received all signals up to {@code number}. */
    public void confirm(long number) {
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        memory.write(pid, address + CONFIRMED_OFFSET, value.putLong(number).array());
    }

    /** Returns the signals that the body has not confirmed, oldest first. */
    public List<LoggedSignal> unconfirmed() {
        ByteBuffer head = longs(address, ParasiteLayout.SIGNAL_LOG_HEAD_BYTES);
        long taken = head.getLong(0);
        long confirmed = head.getLong(CONFIRMED_OFFSET);
        if (taken < confirmed || taken - confirmed > ParasiteLayout.SIGNAL_LOG_RECORDS) {
            throw new IllegalStateException("the signal log of process %d is damaged: %d signals logged, %d confirmed"
                    .formatted(pid, taken, confirmed));
        }
        List<LoggedSignal> unconfirmed = new ArrayList<>();
        for (long number = confirmed + 1; number <= taken; number++) {
            unconfirmed.add(record(number));
        }
        return unconfirmed;
    }

    /** Returns whether the listener has taken a signal after {@code number} that the body has not confirmed. */
    public boolean hasUnconfirmedAfter(long number) {
        ByteBuffer head = longs(address, ParasiteLayout.SIGNAL_LOG_HEAD_BYTES);
        long taken = head.getLong(0);
        return taken > Math.max(number, head.getLong(CONFIRMED_OFFSET))
                || record(taken + 1).isComplete(taken + 1);
    }

    /** Adds 1 to the number of logged signals, if the listener ended after logging a signal but before counting it. */
    void countLastSignal() {
        long next = longs(address, Long.BYTES).getLong(0) + 1;
        if (record(next).isComplete(next)) {
            ByteBuffer value = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            memory.write(pid, address, value.putLong(next).array());
        }
    }

    private LoggedSignal record(long number) {
        long at = address
                + ParasiteLayout.SIGNAL_LOG_HEAD_BYTES
                + number % ParasiteLayout.SIGNAL_LOG_RECORDS * ParasiteLayout.SIGNAL_RECORD_BYTES;
        return LoggedSignal.of(memory.read(pid, at, ParasiteLayout.SIGNAL_RECORD_BYTES));
    }

    private ByteBuffer longs(long at, int bytes) {
        return ByteBuffer.wrap(memory.read(pid, at, bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }
}
