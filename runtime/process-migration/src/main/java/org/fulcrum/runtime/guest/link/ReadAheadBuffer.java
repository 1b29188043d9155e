package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that the home node has read ahead in one file (decision 24). The program may read them until it could have
 * learned that the file has changed: until its next forwarded call, until the next frame from home, and for 20 ms at
 * most. The file's offset at home advances only when this node reports it. Thread-safe.
 */
public final class ReadAheadBuffer {
    static final long LIFETIME_NANOS = 20_000_000;

    private final LongSupplier clock;
    private NativeMemory bytes = new NativeMemory(0);

    /** Sequence numbers of the call that was sent last, and of the read that the bytes follow. */
    private long lastCall;

    private long readCall;
    private int nr;
    private int fd;
    private long position;

    /** Number of bytes that have arrived or are announced, and that are not dropped. */
    private int length;

    private int arrived;
    private int consumed;
    private boolean readable;
    private long expiryNanos;
    private @Nullable CallChannel reportedOn;

    /** Writes bytes into the program's memory. */
    public interface Destination {
        /** Returns 0 or a negative errno. */
        long write(long address, long from, long length);
    }

    /** Creates an empty buffer. The clock counts nanoseconds. */
    ReadAheadBuffer(LongSupplier clock) {
        this.clock = clock;
    }

    /** Must get each frame from the home node, before the frame has any effect on the program. */
    synchronized void noteFrame(ReceivedFrame frame) throws IOException {
        boolean concernsLastCall = frame.sequence() == lastCall;
        if (frame.type() == Frames.READ_AHEAD && concernsLastCall) {
            store(frame);
        } else if (frame.type() == Frames.CALL_RESULT && concernsLastCall && lastCall == readCall) {
            readable = true;
        } else {
            dropUnread();
        }
    }

    private void store(ReceivedFrame frame) throws IOException {
        int partBytes = frame.length() - CallLayout.READ_AHEAD_HEAD_BYTES;
        int announced = partBytes + Math.clamp(frame.payloadLong(3 * Long.BYTES), 0, CallLayout.MAX_READ_AHEAD_BYTES);
        if (frame.sequence() != readCall || !readable) {
            begin(frame, announced);
        }
        length = Math.min(length, arrived + announced); // the file may have become shorter
        int count = Math.min(partBytes, length - arrived);
        if (count > 0) {
            bytes.copyFrom(arrived, frame.payloadAddress() + CallLayout.READ_AHEAD_HEAD_BYTES, count);
            arrived += count;
        }
        notifyAll();
    }

    private void begin(ReceivedFrame frame, int announced) throws IOException {
        nr = (int) frame.payloadLong(0);
        fd = (int) frame.payloadLong(Long.BYTES);
        position = frame.payloadLong(2 * Long.BYTES);
        length = Math.min(announced, CallLayout.MAX_READ_AHEAD_BYTES);
        if (length > bytes.size()) {
            bytes = bytes.larger(length, 0);
        }
        readCall = frame.sequence();
        arrived = 0;
        consumed = 0;
        readable = false;
        reportedOn = null;
        expiryNanos = clock.getAsLong() + LIFETIME_NANOS;
    }

    private void dropUnread() {
        length = consumed;
        notifyAll();
    }

    /** Returns how many bytes the program can still get from this buffer. */
    public synchronized int unreadBytes() {
        return readable && length > consumed && !hasExpired() ? length - consumed : 0;
    }

    /** Returns whether the last bytes arrived more than 20 ms ago. */
    synchronized boolean hasExpired() {
        return clock.getAsLong() - expiryNanos > 0;
    }

    /**
     * Executes a read(2) or pread(2) if all its bytes are the next ones in this buffer. Returns whether it has. Waits
     * for announced bytes until they expire.
     */
    public synchronized boolean read(int callNr, long[] arguments, Destination destination) {
        long wanted = arguments[2];
        boolean isNext =
                callNr == nr && (int) arguments[0] == fd && (nr == Nr.READ || arguments[3] == position + consumed);
        if (!isNext
                || wanted <= 0
                || !awaitBytes(wanted)
                || destination.write(arguments[1], bytes.at(consumed), wanted) < 0) {
            return false;
        }
        consumed += (int) wanted;
        return true;
    }

    private synchronized boolean awaitBytes(long wanted) {
        try {
            while (wanted <= unreadBytes()) {
                if (consumed + wanted <= arrived) {
                    return true;
                }
                TimeUnit.NANOSECONDS.timedWait(this, expiryNanos - clock.getAsLong());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Must precede each call that is sent over a channel. */
    void beforeCall(long sequence, CallChannel channel) throws IOException {
        synchronized (this) {
            lastCall = sequence;
        }
        end(channel);
    }

    /**
     * Drops the unread bytes, and reports the offset unless this channel has carried the report. Sends without the
     * lock, because the reader of the stream must not wait for the socket. The home node ignores repeated reports.
     */
    void end(CallChannel channel) throws IOException {
        long sequence;
        byte[] report;
        synchronized (this) {
            dropUnread();
            if (consumed == 0 || nr != Nr.READ || channel.equals(reportedOn)) {
                return;
            }
            sequence = readCall;
            report = Wire.writer()
                    .putLong(fd)
                    .putLong(position)
                    .putLong(position + consumed)
                    .payload();
        }
        channel.send(Frames.FILE_OFFSET, sequence, report);
        synchronized (this) {
            if (sequence == readCall) {
                reportedOn = channel;
            }
        }
    }

    /** Ends the repeated reports of the offset. A new home node has got that offset with the file. */
    synchronized void forgetOffset() {
        consumed = 0;
        dropUnread();
    }

    /** Frees the memory of bytes that have expired. */
    synchronized void shrink() {
        if (hasExpired()) {
            dropUnread();
            bytes = bytes.shrunkTo(0);
        }
    }
}
