package org.fulcrum.runtime.home;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Stores the last result of each thread of a deputy in a file. The frames with results are built in this file. A later
 * runtime that takes over the deputy can thus find out whether a call was executed although the host never received the
 * result. Each call costs only a few memory writes. Not thread-safe: used only by the deputy's loop.
 *
 * <pre>
 * The file has one place of {@value #PLACE_BYTES} bytes per mirror, in the order of the mirrors' slots:
 *    0 sequence number of the call, i64
 *    8 state, i64: 0 none, 1 begun, 2 done, 3 done, but the bytes are only in the file that was read
 *   16 payload size of the result's frame in bytes, i64; in state 3, the number of bytes read
 *   24 i64: file position before the call, for calls that change the position or read many bytes;
 *      for a write to anything but a file, the number of bytes written so far
 *   32 i64, only in the first place: sequence number of the last FILE_OFFSET frame that was applied, or 0
 *   40 i64, only in the first place: 1 if the program may share open files in a way that no search finds
 *   64 frame of the result
 * </pre>
 */
public final class ResultStore implements AutoCloseable {
    static final long PLACE_BYTES = ParasiteLayout.SLOT_BYTES + 0x1_0000;

    private static final int SMALL_RESULT_BYTES = 16 << 10;
    private static final int SEQUENCE = 0;
    private static final int STATE = 8;
    private static final int LENGTH = 16;
    private static final int POSITION = 24;
    private static final int OFFSET_REPORT = 32;
    private static final int HIDDEN_SHARING = 40;
    private static final int FRAME = 64;
    private static final int BEGUN = 1;
    private static final int DONE = 2;
    private static final int DONE_IN_FILE = 3;

    private final Arena arena = Arena.ofShared();
    private final NativeMemory file;
    private final Place[] places;

    /** Information about a call that the host has sent. */
    enum CallState {
        /** The call is unknown. */
        NEW,
        /** The call was begun, but no result is stored. The runtime must find out whether the call was executed. */
        BEGUN,
        /** The result of the call is stored. */
        DONE,
        /** The call has read bytes from a file. Only the file position and the number of bytes are stored. */
        DONE_IN_FILE
    }

    /** The last result of one thread. */
    static final class Place {
        private final NativeMemory head;
        private final NativeMemory frame;
        private long usedBytes;

        private Place(NativeMemory memory) {
            head = memory.part(0, FRAME);
            frame = memory.part(FRAME, memory.size() - FRAME);
        }

        /** Creates a place outside the file, for a call whose thread has no mirror. */
        Place() {
            this(new NativeMemory(FRAME + 4096));
        }

        NativeMemory frame() {
            return frame;
        }

        /**
         * Marks a call as begun. The order of the writes matters: a begun call must never appear with the position of
         * the previous call.
         */
        void begin(long sequence, long position) {
            head.putLong(STATE, 0);
            head.putLong(POSITION, position);
            head.putLong(SEQUENCE, sequence);
            head.putLong(STATE, BEGUN);
        }

        void abandon() {
            head.putLong(STATE, 0);
        }

        void setWritten(long bytes) {
            head.putLong(POSITION, bytes);
        }

        long position() {
            return head.getLong(POSITION);
        }

        private void shrink() {
            long keptBytes = head.getLong(STATE) == DONE ? length() : 0;
            if (usedBytes > keptBytes + SMALL_RESULT_BYTES) {
                frame.removeFrom(keptBytes + FrameHeader.BYTES);
                usedBytes = keptBytes;
            }
        }

        void markDone(int payloadBytes) {
            usedBytes = Math.max(usedBytes, payloadBytes);
            head.putLong(LENGTH, payloadBytes);
            head.putLong(STATE, DONE);
        }

        void markDoneInFile(int bytes) {
            head.putLong(LENGTH, bytes);
            head.putLong(STATE, DONE_IN_FILE);
        }

        int length() {
            return (int) head.getLong(LENGTH);
        }

        CallState stateOf(long sequence) {
            if (head.getLong(SEQUENCE) != sequence || head.getLong(STATE) == 0) {
                return CallState.NEW;
            }
            return switch ((int) head.getLong(STATE)) {
                case DONE -> CallState.DONE;
                case DONE_IN_FILE -> CallState.DONE_IN_FILE;
                default -> CallState.BEGUN;
            };
        }
    }

    /**
     * Opens the store in a file, which is created if it does not exist.
     *
     * @param path path of the file
     * @param slots number of slots of the deputy
     */
    public ResultStore(Path path, int slots) throws IOException {
        file = NativeMemory.ofFile(path, slots * PLACE_BYTES, arena);
        places = new Place[slots];
    }

    /** Returns the place for the thread whose mirror uses a slot. */
    Place placeOf(int slot) {
        Place place = places[slot];
        if (place == null) {
            place = new Place(file.part(slot * PLACE_BYTES, PLACE_BYTES));
            places[slot] = place;
        }
        return place;
    }

    /** Returns the sequence number of the last FILE_OFFSET frame that any runtime has applied, or 0. */
    long lastOffsetReport() {
        return file.getLong(OFFSET_REPORT);
    }

    void setLastOffsetReport(long sequence) {
        file.putLong(OFFSET_REPORT, sequence);
    }

    /** Returns whether the program may share open files in a way that no search finds. */
    boolean hasHiddenSharing() {
        return file.getLong(HIDDEN_SHARING) != 0;
    }

    void noteHiddenSharing() {
        file.putLong(HIDDEN_SHARING, 1);
    }

    /** Frees the pages of earlier large results. The stored results stay. No result may be under construction. */
    void shrink() {
        for (Place place : places) {
            if (place != null) {
                place.shrink();
            }
        }
    }

    /** Closes the file. */
    @Override
    public void close() {
        arena.close();
    }
}
