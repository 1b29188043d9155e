package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.SignalNumbers.SI_KERNEL;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_QUEUE;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_TIMER;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_TKILL;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads and changes a siginfo_t (sigaction(2)): 128 bytes, little-endian. */
public final class SignalInfo {
    /** Size of a siginfo_t. */
    public static final int BYTES = 128;

    private static final int ERRNO_OFFSET = 4;
    private static final int CODE_OFFSET = 8;
    private static final int MARK = 0x4655_0000;
    private static final int MARK_MASK = 0xffff_0000;
    private static final int TIMER_OFFSET = 16;
    private static final int OVERRUN_OFFSET = 20;

    private SignalInfo() {}

    /** Returns the signal number. */
    public static int signal(byte[] info) {
        return info[0];
    }

    /** Returns the reason why the signal was sent (si_code). */
    public static int code(byte[] info) {
        return info[8] & 0xff | (info[9] & 0xff) << 8 | (info[10] & 0xff) << 16 | info[11] << 24;
    }

    /**
     * Returns a copy of a siginfo that any thread of the process may queue. For other threads, the kernel accepts only
     * signals that claim to come from sigqueue(3) (kernel/signal.c, do_rt_sigqueueinfo). So the copy stores its true
     * code in si_errno, which Linux does not use. {@link #restoreCode} restores the code.
     */
    public static byte[] hideCode(byte[] info) {
        int code = code(info);
        if (code < 0 && code != SI_TKILL) {
            return info;
        }
        ByteBuffer copy = ByteBuffer.wrap(info.clone()).order(ByteOrder.LITTLE_ENDIAN);
        copy.putInt(ERRNO_OFFSET, MARK | code & ~MARK_MASK);
        copy.putInt(CODE_OFFSET, SI_QUEUE);
        return copy.array();
    }

    /** Returns the siginfo as it was before {@link #hideCode}. Other siginfos are returned unchanged. */
    public static byte[] restoreCode(byte[] info) {
        ByteBuffer copy = ByteBuffer.wrap(info.clone()).order(ByteOrder.LITTLE_ENDIAN);
        int errno = copy.getInt(ERRNO_OFFSET);
        if (copy.getInt(CODE_OFFSET) != SI_QUEUE || (errno & MARK_MASK) != MARK) {
            return info;
        }
        copy.putInt(CODE_OFFSET, (short) errno);
        copy.putInt(ERRNO_OFFSET, 0);
        return copy.array();
    }

    /** Returns whether the siginfo comes from {@link #hideCode}. */
    public static boolean hasHiddenCode(byte[] info) {
        return restoreCode(info) != info;
    }

    /**
     * Returns whether an instruction caused the signal. The signal then occurs again when the instruction is repeated.
     */
    public static boolean synchronousFault(byte[] info) {
        int signal = signal(info);
        int code = code(info);
        boolean kind = signal == 4 || signal == 5 || signal == 7 || signal == 8 || signal == 11;
        return kind && code > 0 && code <= SI_KERNEL;
    }

    /** Returns the number of the POSIX timer that sent the signal. -1 if no timer sent it. */
    public static int timerId(byte[] info) {
        return code(info) == SI_TIMER
                ? ByteBuffer.wrap(info).order(ByteOrder.LITTLE_ENDIAN).getInt(TIMER_OFFSET)
                : -1;
    }

    /** Returns how often the timer has expired again since it sent this signal. */
    public static int overrun(byte[] info) {
        return ByteBuffer.wrap(info).order(ByteOrder.LITTLE_ENDIAN).getInt(OVERRUN_OFFSET);
    }

    /** Returns a copy of a timer's signal with {@code times} as the number of further expirations. */
    static byte[] overrun(byte[] info, int times) {
        return ByteBuffer.wrap(info.clone())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(OVERRUN_OFFSET, times)
                .array();
    }

    /** Returns a copy of a timer's pending signal that also counts a later signal of the same timer. */
    public static byte[] mergeOverruns(byte[] pending, byte[] newer) {
        return overrun(pending, overrun(pending) + 1 + overrun(newer));
    }

    /** Returns whether a thread sent the signal to one specific thread (tgkill(2)). */
    public static boolean threadDirected(byte[] info) {
        return code(info) == SI_TKILL;
    }
}
