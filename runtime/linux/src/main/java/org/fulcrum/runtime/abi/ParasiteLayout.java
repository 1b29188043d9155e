package org.fulcrum.runtime.abi;

/**
 * Layout of the scratch region: memory that a move maps into a process. This class also contains the offsets of the
 * parasite's code in this region. The parasite is code that the runtime copies into a process
 * (native-btl/launcher/parasite.h).
 *
 * <pre>
 * +0          code, one page, not writable
 * +4 KiB      batch area: a list of calls and the data to which they point
 * +2 MiB      slots of 2 MiB each: control block, stack and data of one mirror thread per slot
 * </pre>
 */
public final class ParasiteLayout {
    /** First address that is tried for a new scratch region. */
    public static final long FIRST_BASE = 0x100_0000_0000L;

    /** Distance between the addresses that are tried for a new scratch region, in bytes. */
    public static final long BASE_STEP = 0x10_0000_0000L;

    /** Size of the code page, in bytes. */
    public static final int CODE_BYTES = 0x1000;

    /** Size of the area before the first slot of the scratch region, in bytes. */
    public static final long HEAD_BYTES = 0x20_0000;

    /** Size of a slot of the scratch region, in bytes. */
    public static final long SLOT_BYTES = 0x20_0000;

    /** Offset of the data area in a slot. */
    public static final long SLOT_DATA = 0x1_0000;

    /** Size of the data area in a slot, in bytes. This limits the data of one forwarded call. */
    public static final int SLOT_DATA_BYTES = (int) (SLOT_BYTES - SLOT_DATA);

    /** Number of free slots for threads that the program creates while it is away. */
    public static final int SPARE_SLOTS = 62;

    /**
     * Number of slots in a body. A body has no mirrors, but its host uses the slot for clone calls and a few signals.
     */
    public static final int BODY_SLOTS = 1;

    /**
     * Offset of the injection point: code with which a tracer makes a thread execute a single system call. The code is
     * a syscall instruction, and then a loop in which the thread waits for the tracer.
     */
    public static final int INJECTION_POINT = 0x00;

    /** Offset of the waiting loop in the injection point. */
    public static final int WAITING_LOOP = 2;

    /**
     * Size of the injection point, in bytes. It needs no other code and no stack, so it can be copied to any free
     * place.
     */
    public static final int INJECTION_POINT_BYTES = 0x40;

    /** Offset of the code that executes a list of calls and then stops at an int3. */
    public static final int BATCH = 0x40;

    /** Offset of the main loop of a mirror thread. */
    public static final int SERVE = 0x60;

    /** Offset of the main loop of the signal listener, a thread of the deputy. */
    public static final int LISTEN = 0x80;

    /** Offset of the handler of the signal that cancels a blocked call. */
    public static final int WAKE = 0xa0;

    /** Offset of the code to which signal handlers of the parasite return. */
    public static final int RESTORE = 0xc0;

    /** Offset of the handler of SIGTRAP. It runs if the tracer has ended before the end of a batch. */
    public static final int TRAP = 0xe0;

    /** Offset of the code that completes an interrupted call. It needs no other code and is copied into the program. */
    public static final int FINISH = 0x100;

    /** Size of the code at {@link #FINISH}, in bytes. */
    public static final int FINISH_BYTES = 0x80;

    /** Offset in the code at {@link #FINISH} of the instruction after the poll. */
    public static final int FINISH_AFTER_POLL = 7;

    /** Offset in the code at {@link #FINISH} of the instruction after the call that is completed. */
    public static final int FINISH_AFTER_CALL = 42;

    /** Number of the pseudo call that makes a mirror start a thread. */
    public static final long SPAWN = -1;

    /** Number of the pseudo call with which a batch puts signals back into a signal queue of the kernel. */
    public static final int REQUEUE = -2;

    /** Number of the pseudo call with which a batch executes a tile instruction of AMX. */
    public static final int USE_TILES = -3;

    /**
     * Size of the head of the data for {@link #REQUEUE}, in bytes. The first three fields are thread id, set of signal
     * numbers, and max number of signals. The last three are whether newer signals were removed, number of signals, and
     * number of signals already queued. The siginfos of the signals follow.
     */
    public static final int QUEUE_HEAD_BYTES = 48;

    /** Size of a request to a mirror, in bytes: call number, six arguments, sequence number. */
    public static final int REQUEST_BYTES = 64;

    /** Size of the reply of a mirror, in bytes: result, sequence number. */
    public static final int REPLY_BYTES = 16;

    /** Size of a step in a batch, in bytes: call number, six arguments, whether the call may fail, result. */
    public static final int STEP_BYTES = 72;

    /** Size of the head of a batch, in bytes: number of steps, number of steps done. */
    public static final int BATCH_HEAD_BYTES = 16;

    /** Size of the memory for steps in the batch area, in bytes. */
    public static final int STEP_AREA_BYTES = 0x8_0000;

    /** Max number of steps per batch. */
    public static final int MAX_STEPS = (STEP_AREA_BYTES - BATCH_HEAD_BYTES) / STEP_BYTES;

    /** Offset of the batch area. */
    public static final long BATCH_AREA = CODE_BYTES;

    /** Offset of the payload area, which contains the data to which batched calls point. */
    public static final long PAYLOAD_AREA = BATCH_AREA + STEP_AREA_BYTES;

    /** Size of the payload area, in bytes. */
    public static final int PAYLOAD_BYTES = 0x10_0000;

    /**
     * Offset of the program's own action for SIGTRAP, a kernel sigaction. It is saved there while the parasite's
     * handler is installed.
     */
    public static final long SAVED_TRAP_ACTION = PAYLOAD_AREA + PAYLOAD_BYTES;

    /**
     * Offset of the signal log. It contains the signals that the listener has taken and the body has not received yet.
     */
    public static final long SIGNAL_LOG = SAVED_TRAP_ACTION + 0x1000;

    /**
     * Size of the head of the signal log, in bytes: sequence number of the latest signal that the listener has taken,
     * sequence number of the latest signal that the body has received.
     */
    public static final int SIGNAL_LOG_HEAD_BYTES = 16;

    /** Number of records in the signal log. */
    public static final int SIGNAL_LOG_RECORDS = 32;

    /**
     * Size of a record in the signal log, in bytes: sequence number of the signal in the log, siginfo. The listener
     * sends the signal in the same format.
     */
    public static final int SIGNAL_RECORD_BYTES = 136;

    /** Offset of the stack for threads that execute a batch. The stack grows down from here. */
    public static final long BATCH_STACK = HEAD_BYTES - 64;

    private ParasiteLayout() {}

    /** Returns the size of a scratch region with {@code slots} slots, in bytes. */
    public static long regionBytes(int slots) {
        return HEAD_BYTES + slots * SLOT_BYTES;
    }

    /** Returns the offset of a slot in the scratch region. */
    public static long slotOffset(int index) {
        return HEAD_BYTES + index * SLOT_BYTES;
    }

    /** Returns the offset of the top of a slot's stack. */
    public static long slotStackTop(int index) {
        return slotOffset(index) + SLOT_DATA - 64;
    }
}
