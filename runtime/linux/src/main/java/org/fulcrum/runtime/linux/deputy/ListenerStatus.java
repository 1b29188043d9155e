package org.fulcrum.runtime.linux.deputy;

import java.nio.charset.StandardCharsets;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Shows which signals are pending for a whole deputy, and whether its signal listener is running. All readings use one
 * open file, which takes a third of the time of opening the file for each reading. Confined to one thread.
 */
public final class ListenerStatus implements AutoCloseable {
    private static final int TEXT_BYTES = 4096;
    private static final long STATE = 0x093a_6574_6174_53L; // "State:" and a tab, little-endian
    private static final long SIGNALS = 0x3a64_6e50_6468_53L; // "ShdPnd:"
    private static final long KEY_MASK = 0xff_ffff_ffff_ffffL;
    private static final int STATE_AT = 7;
    private static final int SIGNALS_AT = 8;
    private static final int DIGITS = 16;
    private static final int HEXADECIMAL = 16;

    /** Covers the tid, the name and the state at the start of the file stat. */
    private static final int STAT_HEAD_BYTES = 32;

    private final NativeMemory text = new NativeMemory(TEXT_BYTES + Long.BYTES);
    private final int file;
    private final int statFile;
    private boolean running;
    private long pendingSignalMask;

    /**
     * Opens the status file of a signal listener.
     *
     * @param tid thread id of the listener
     */
    public ListenerStatus(int tid) {
        file = Descriptors.openForReading("/proc/" + tid + "/status");
        statFile = Descriptors.openForReading("/proc/" + tid + "/task/" + tid + "/stat");
    }

    /**
     * Returns whether the listener sleeps now. It has then taken all signals that it can take, because the sender of a
     * signal wakes it. This test is much cheaper than {@link #read}.
     */
    public boolean isAsleep() {
        long length = Kernel.call(Nr.PREAD64, statFile, text.address(), STAT_HEAD_BYTES, 0);
        String head = new String(text.get(0, (int) Math.max(0, length)), StandardCharsets.ISO_8859_1);
        return head.startsWith(") S", head.lastIndexOf(')'));
    }

    /**
     * Reads the current status. If the thread is gone, {@link #running()} returns false and
     * {@link #pendingSignalMask()} returns 0.
     */
    public void read() {
        running = false;
        pendingSignalMask = 0;
        long length = Kernel.call(Nr.PREAD64, file, text.address(), TEXT_BYTES, 0);
        for (int at = 0; at + SIGNALS_AT + DIGITS <= length; at++) {
            long key = text.getLong(at) & KEY_MASK;
            if (key == STATE) {
                running = text.getByte(at + STATE_AT) == 'R';
            } else if (key == SIGNALS) {
                for (int i = 0; i < DIGITS; i++) {
                    pendingSignalMask =
                            pendingSignalMask << 4 | Character.digit(text.getByte(at + SIGNALS_AT + i), HEXADECIMAL);
                }
                return;
            }
        }
    }

    /** Returns whether the listener was running or ready to run at the last reading. */
    public boolean running() {
        return running;
    }

    /** Returns the signals that were pending at the last reading. Bit N-1 stands for signal N. */
    public long pendingSignalMask() {
        return pendingSignalMask;
    }

    @Override
    public void close() {
        Descriptors.close(file);
        Descriptors.close(statFile);
    }
}
