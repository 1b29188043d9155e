package org.fulcrum.runtime.guest.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.net.MemoryChannel;
import org.fulcrum.runtime.linux.net.MemoryChannel.Frame;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadAheadBufferTest {
    private static final int FD = 3;
    private static final long CALL = 7;
    private static final long POSITION = 1000;

    private final AtomicLong clock = new AtomicLong();
    private final ReadAheadBuffer buffer = new ReadAheadBuffer(clock::get);
    private final MemoryChannel channel = new MemoryChannel();
    private final NativeMemory word = new NativeMemory(Long.BYTES);

    /** Lets the words 1, 2 and 3 arrive. */
    private void receiveBytes(int nr) throws IOException {
        buffer.beforeCall(CALL, channel);
        receivePart(nr, 0, 1, 2, 3);
    }

    private void receivePart(int nr, long followingWords, long... words) throws IOException {
        FrameWriter writer =
                Wire.writer().putLong(nr).putLong(FD).putLong(POSITION).putLong(followingWords * Long.BYTES);
        for (long next : words) {
            writer.putLong(next);
        }
        buffer.noteFrame(Frame.of(Frames.READ_AHEAD, CALL, writer.payload()));
    }

    /** Lets the word 1 arrive, and starts a read of the second word, which is only announced. */
    private FutureTask<Long> waitingRead() throws IOException {
        buffer.beforeCall(CALL, channel);
        receivePart(Nr.READ, 2, 1);
        receive(Frames.CALL_RESULT, CALL);
        assertEquals(1, read());
        FutureTask<Long> second = new FutureTask<>(this::read);
        Thread reader = Thread.ofPlatform().daemon().start(second);
        while (reader.isAlive() && reader.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return second;
    }

    private void receive(int type, long sequence) throws IOException {
        buffer.noteFrame(Frame.of(type, sequence, new byte[0]));
    }

    private void fill(int nr) throws IOException {
        receiveBytes(nr);
        receive(Frames.CALL_RESULT, CALL);
    }

    /** Returns the word that was read, or 0 if the call must be forwarded. */
    private long read(int nr, int fd, long position) {
        boolean answered = buffer.read(nr, new long[] {fd, 0, Long.BYTES, position}, (_, from, length) -> {
            word.copyFrom(0, from, length);
            return 0;
        });
        return answered ? word.getLong(0) : 0;
    }

    private long read() {
        return read(Nr.READ, FD, 0);
    }

    private static List<Long> reportedOffsets(MemoryChannel sent) {
        return sent.take().stream()
                .map(frame -> frame.payloadLong(2 * Long.BYTES))
                .toList();
    }

    @Test
    void bytesAreReadInOrderAfterTheResult() throws IOException {
        receiveBytes(Nr.READ);
        assertEquals(0, read());
        receive(Frames.CALL_RESULT, CALL);
        assertEquals(0, read(Nr.READ, FD + 1, 0));
        assertFalse(buffer.read(Nr.READ, new long[] {FD, 0, 1}, (_, _, _) -> -Errno.EFAULT));
        assertEquals(List.of(1L, 2L, 3L, 0L), List.of(read(), read(), read(), read()));
    }

    @ParameterizedTest
    @ValueSource(ints = {Frames.SIGNAL, Frames.CALL_RESULT, Frames.POLLS_OUTDATED, Frames.STOP})
    void anyOtherFrameDropsTheBytes(int type) throws IOException {
        fill(Nr.READ);
        assertEquals(1, read());
        receive(type, CALL - 1);
        assertEquals(0, read());
    }

    @Test
    void callOfAnotherThreadDropsTheBytesBeforeTheirResult() throws IOException {
        receiveBytes(Nr.READ);
        buffer.beforeCall(CALL + 1, channel);
        receive(Frames.CALL_RESULT, CALL);
        assertEquals(0, read());
    }

    @Test
    void bytesExpire() throws IOException {
        fill(Nr.READ);
        clock.set(ReadAheadBuffer.LIFETIME_NANOS);
        assertEquals(1, read());
        clock.incrementAndGet();
        assertEquals(0, read());
    }

    @Test
    void offsetIsReportedOnceOnEachChannel() throws IOException {
        fill(Nr.READ);
        assertEquals(1, read());
        buffer.beforeCall(CALL + 1, channel);
        assertEquals(0, read());
        buffer.end(channel);
        assertEquals(List.of(POSITION + Long.BYTES), reportedOffsets(channel));
        MemoryChannel afterReconnect = new MemoryChannel();
        buffer.beforeCall(CALL + 1, afterReconnect);
        assertEquals(List.of(POSITION + Long.BYTES), reportedOffsets(afterReconnect));
    }

    @Test
    void preadGetsOnlyTheNextBytesAndMovesNoOffset() throws IOException {
        fill(Nr.PREAD64);
        assertEquals(0, read());
        assertEquals(1, read(Nr.PREAD64, FD, POSITION));
        assertEquals(0, read(Nr.PREAD64, FD, POSITION));
        buffer.end(channel);
        assertEquals(List.of(), channel.take());
    }

    @Test
    void readWaitsForAnnouncedBytesButNotBeyondAShortenedFile() throws Exception {
        FutureTask<Long> second = waitingRead();
        receivePart(Nr.READ, 0, 2);
        assertEquals(List.of(2L, 0L), List.of(second.get(), read()));
    }

    @Test
    void signalEndsTheWaitAndLaterPartsStayDropped() throws Exception {
        FutureTask<Long> second = waitingRead();
        receive(Frames.SIGNAL, 1);
        receivePart(Nr.READ, 0, 2, 3);
        assertEquals(List.of(0L, 0L), List.of(second.get(), read()));
    }

    @Test
    void waitEndsWhenTheBytesExpire() throws Exception {
        FutureTask<Long> second = waitingRead();
        clock.addAndGet(ReadAheadBuffer.LIFETIME_NANOS + 1);
        assertEquals(0, second.get());
    }

    @Test
    void newHomeNodeGetsNoReportOfAnOffsetThatItHasAlready() throws IOException {
        fill(Nr.READ);
        assertEquals(1, read());
        buffer.end(channel);
        buffer.forgetOffset();
        MemoryChannel newHome = new MemoryChannel();
        buffer.beforeCall(CALL + 1, newHome);
        assertEquals(List.of(), reportedOffsets(newHome));
        assertEquals(0, read());
    }
}
