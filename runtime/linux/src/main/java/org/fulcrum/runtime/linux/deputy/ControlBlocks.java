package org.fulcrum.runtime.linux.deputy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.Signals;

/**
 * The control blocks of a deputy's threads. The scratch region, the runtime's memory in the deputy, contains a slot for
 * each thread. Each slot begins with a control block. Through this block, the runtime controls the mirror or the signal
 * listener in the slot. Only one thread may use an instance.
 */
public final class ControlBlocks {
    private static final int CONTROL_BYTES = 120;
    private static final int CONTROL_SIGNALS = 8;
    private static final int CONTROL_STOP = 16;
    private static final int CONTROL_STARTED = 24;
    private static final int CONTROL_DONE = 32;
    static final int CONTROL_RESULT = 40;
    private static final int CONTROL_LOG = 48;
    static final int CONTROL_REQUESTED = 56;
    static final int CONTROL_REQUEST = 64;

    private final int pid;
    private final long scratch;
    private final RemoteMemory memory;

    /**
     * Descriptor number, in the deputy, of the socket that each slot's thread uses; -1 for slots that were never used.
     */
    private final int[] socketDescriptors;

    ControlBlocks(int pid, long scratch, int slots, RemoteMemory memory) {
        this.pid = pid;
        this.scratch = scratch;
        this.memory = memory;
        socketDescriptors = new int[slots];
        Arrays.fill(socketDescriptors, -1);
    }

    /** Returns the address of a slot's control block. */
    long address(int slot) {
        return scratch + ParasiteLayout.slotOffset(slot);
    }

    /**
     * Writes the control block of a slot.
     *
     * @param socket number of the thread's socket in the deputy
     * @param signals signals that the thread waits for if it is the signal listener; 0 for a mirror
     */
    void write(int slot, int socket, long signals) {
        ByteBuffer control = ByteBuffer.allocate(CONTROL_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        control.putLong(socket).putLong(signals).putLong(CONTROL_LOG, new SignalLog(memory, pid, scratch).address());
        memory.write(pid, address(slot), control.array());
        socketDescriptors[slot] = socket;
    }

    /** Contents of a control block. */
    record Control(int socket, long signals, long startedSequence, long doneSequence, long result) {}

    /** Reads the control block of a slot. */
    Control read(int slot) {
        ByteBuffer b =
                ByteBuffer.wrap(memory.read(pid, address(slot), CONTROL_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        return new Control(
                (int) b.getLong(0),
                b.getLong(8),
                b.getLong(CONTROL_STARTED),
                b.getLong(CONTROL_DONE),
                b.getLong(CONTROL_RESULT));
    }

    /** Changes the socket of the mirror in a slot. The record of the mirror's last call stays. */
    void writeSocket(int slot, int socket) {
        writeLong(address(slot), socket);
        socketDescriptors[slot] = socket;
    }

    /**
     * Changes the set of signals that the listener in a slot waits for. The listener reads this set again after each
     * signal, so this method sends it a cancel signal.
     */
    public void listenFor(int slot, int listenerTid, long signals) {
        writeLong(address(slot) + CONTROL_SIGNALS, signals);
        Signals.cancel(pid, listenerTid);
    }

    private void writeLong(long address, long value) {
        memory.write(
                pid,
                address,
                ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(value)
                        .array());
    }

    /** Asks the listener in a slot to end. */
    void stopListener(int slot) {
        writeLong(address(slot) + CONTROL_STOP, 1);
    }

    /**
     * Returns the number, in the deputy, of the socket that the thread in a slot uses; -1 if the slot was never used.
     */
    int socketDescriptor(int slot) {
        return socketDescriptors[slot];
    }
}
