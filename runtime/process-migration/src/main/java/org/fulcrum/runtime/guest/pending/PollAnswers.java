package org.fulcrum.runtime.guest.pending;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Writes the results of poll(2) and ppoll(2) into the body's memory. Like the kernel, writes only the reported events
 * of each array element. The reason is that other threads may change the requested events at the same time, for the
 * next call. Not thread-safe: used only by the thread that reads the stream.
 */
final class PollAnswers {
    private static final int POLLFD_BYTES = 8;
    private static final int REVENTS = 6;

    private final ProgramMemory memory;
    private final NativeMemory eventsField = new NativeMemory(Short.BYTES);
    private NativeMemory currentArray = new NativeMemory(64L * POLLFD_BYTES);
    private NativeMemory newArray = new NativeMemory(64L * POLLFD_BYTES);

    PollAnswers(ProgramMemory memory) {
        this.memory = memory;
    }

    /** Returns whether an output buffer of a call is an array of struct pollfd. */
    static boolean isPollArray(int nr, int buffer) {
        return buffer == 0 && (nr == Nr.POLL || nr == Nr.PPOLL);
    }

    /** Writes the reported events into the body's array. Returns 0 or a negative errno. */
    long write(long array, long from, int length) {
        if (length > currentArray.size()) {
            currentArray = currentArray.larger(length, 0);
            newArray = newArray.larger(length, 0);
        }
        long failed = memory.read(array, currentArray.address(), length);
        newArray.copyFrom(0, from, length);
        for (int at = REVENTS; at < length && failed == 0; at += POLLFD_BYTES) {
            if (currentArray.getShort(at) != newArray.getShort(at)) {
                eventsField.putShort(0, newArray.getShort(at));
                failed = memory.write(array + at, eventsField.address(), Short.BYTES);
            }
        }
        return failed;
    }
}
