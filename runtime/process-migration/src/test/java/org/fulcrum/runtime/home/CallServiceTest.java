package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.FileControl.SEEK_CUR;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.guest.marshal.RequestFrame;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.NoDeputy;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.net.MemoryChannel;
import org.fulcrum.runtime.linux.net.MemoryChannel.Frame;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends reads of a real file to the service, over a channel in memory. */
class CallServiceTest {
    private static final int BLOCK = 16 << 10;
    private static final int BLOCKS = 196;

    private final Deputy deputy = NoDeputy.ofThisProcess();
    private final MemoryChannel channel = new MemoryChannel();
    private final Epoll epoll = new Epoll();
    private final Path directory;
    private final FileHashes hashes;
    private final int fd;
    private DeputyState state;
    private CallService service;
    private long sequence;

    CallServiceTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        hashes = new FileHashes(directory);
        fd = Descriptors.openForReading(
                Files.write(directory.resolve("file"), new byte[BLOCKS * BLOCK]).toString());
        startRuntime();
    }

    private void startRuntime() throws IOException {
        state = NoDeputyState.of(deputy, directory, hashes);
        service = new CallService(state, channel, epoll, new AtomicLong(), -1);
    }

    private void stopRuntime() {
        service.close();
        state.close();
    }

    @AfterEach
    void close() {
        stopRuntime();
        Descriptors.close(fd);
        hashes.close();
        epoll.close();
        deputy.close();
    }

    /** Reads one block. Returns the number of blocks that the service has read ahead. */
    private int read(int nr, int block) throws IOException {
        RequestFrame request = new RequestFrame(deputy.mirrors().pid());
        request.begin(new long[] {fd, 0, BLOCK, (long) block * BLOCK, 0, 0});
        request.addScattered(1, new long[] {0, BLOCK}, BLOCK);
        request.addFlags(CallLayout.ACCEPTS_READ_AHEAD);
        channel.send(Frames.CALL, ++sequence, request.memory(), (int) request.finish(NoDeputy.MIRROR_TID, nr));
        service.handle(new CallRequest(channel.take().getFirst(), ParasiteLayout.SLOT_DATA_BYTES));
        List<Frame> frames = channel.take();
        assertEquals(BLOCK, frames.get(Math.min(1, frames.size() - 1)).payloadLong(0));
        return frames.stream()
                        .filter(frame -> frame.type() == Frames.READ_AHEAD)
                        .mapToInt(frame -> frame.length() - CallLayout.READ_AHEAD_HEAD_BYTES)
                        .sum()
                / BLOCK;
    }

    private long offset() {
        return Kernel.call(Nr.LSEEK, fd, 0, SEEK_CUR);
    }

    private void reportOffset(long number, long from, long to) throws IOException {
        service.advanceOffset(Frame.of(
                Frames.FILE_OFFSET,
                number,
                Wire.writer().putLong(fd).putLong(from).putLong(to).payload()));
    }

    @Test
    void readAheadGrowsToItsLimitAndEndsWithTheFile() throws IOException {
        List<Integer> amounts = new ArrayList<>();
        for (int block = 0; block < BLOCKS; block += 1 + amounts.getLast()) {
            amounts.add(read(Nr.PREAD64, block));
        }
        assertEquals(List.of(0, 0, 3, 7, 15, 31, 63, 64, 4), amounts);
    }

    @Test
    void nothingIsReadAheadBetweenOtherCalls() throws IOException {
        for (int block = 0; block < 10; block++, sequence++) {
            assertEquals(0, read(Nr.PREAD64, block));
        }
    }

    @Test
    void repeatedReadIsExecutedOnce() throws IOException {
        assertEquals(0, read(Nr.READ, 0));
        stopRuntime();
        startRuntime();
        sequence--;
        assertEquals(0, read(Nr.READ, 0));
        assertEquals(BLOCK, offset());
    }

    @Test
    void nextRuntimeIgnoresAnOffsetThatWasApplied() throws IOException {
        reportOffset(1, 0, BLOCK);
        assertEquals(BLOCK, offset());
        Kernel.call(Nr.LSEEK, fd, 0, SEEK_SET);
        stopRuntime();
        startRuntime();
        reportOffset(1, 0, BLOCK);
        assertEquals(0, offset());
    }

    @Test
    void offsetOfAnotherUserStays() throws IOException {
        Kernel.call(Nr.LSEEK, fd, 5, SEEK_SET);
        reportOffset(1, 0, BLOCK);
        assertEquals(5, offset());
    }
}
