package org.fulcrum.runtime.move.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.Takeover;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.Wire;
import org.fulcrum.testing.Release02State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a runtime can read the journal of an earlier runtime, even from release 0.0. */
class JournalTest {
    private static final int PID = 4711;

    /** Size of the fields that only version 3 has: two lengths and a 64-bit number for the thread, and the clock. */
    private static final int VERSION_3_BYTES = 24;

    @TempDir
    private Path directory;

    static byte[] encodeImage() {
        ThreadImage thread = new ThreadImage(
                PID,
                new Registers(new long[Registers.COUNT]),
                new byte[8],
                5,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                ThreadScheduling.NONE);
        ProcessImage image = new ProcessImage(
                PID, 1L << 40, 64, List.of(thread), List.of(), new byte[0], List.of(), new byte[0], List.of(), "x");
        return ImageCodec.journalImage(image);
    }

    /** Encodes the same image as {@link #encodeImage} in version 2, which has no sections. */
    static byte[] encodeUntaggedImage() {
        FrameWriter w = Wire.writer().putInt(PID).putLong(1L << 40).putInt(64);
        w.putInt(1).putInt(PID); // one thread
        for (int i = 0; i < Registers.COUNT; i++) {
            w.putLong(0);
        }
        w.putBytes(new byte[8]).putLong(5); // extended state, signal mask
        w.putLong(0).putInt(0).putLong(0); // rseq
        w.putLong(0).putLong(0).putLong(0); // robust list, address of the tid
        w.putLong(0).putInt(0).putLong(0).putInt(0); // alternate stack, pending signals
        w.putInt(0).putInt(0).putInt(0).putInt(0).putInt(0); // mappings, actions, bounds, auxv, signals
        return w.putString("x").putInt(0).putInt(0).payload(); // name, pages, whole mappings
    }

    /** Encodes an entry. The fields have the order of version 2, which release 0.0 writes. */
    static byte[] encodeEntry(int version, byte[] image) {
        return Wire.writer()
                .putU8(version)
                .putU8(Takeover.Entry.FROZEN.code())
                .putInt(PID)
                .putLong(123)
                .putInt(1000)
                .putInt(100)
                .putLong(7)
                .putString("")
                .putBytes(image)
                .putBoolean(false)
                .payload();
    }

    @Test
    void journalOfRelease02Opens(@TempDir Path run) throws IOException {
        Path unusedCopy = Release02State.copy("journal", run);

        Journal.Entry entry = new Journal(run).read(165);

        assertEquals(Set.of(165), entry.image().tids());
        assertNotEquals("n1", entry.node("n1"));
    }

    private Journal.Entry read(byte[] entry) throws IOException {
        Journal journal = new Journal(directory);
        Files.write(directory.resolve("journal").resolve("" + PID), entry);
        List<Journal.Entry> entries = journal.read();
        assertEquals(1, entries.size());
        return entries.getFirst();
    }

    @Test
    void entryOfRelease0_0IsReadCompletely() throws IOException {
        byte[] current = encodeImage();
        Journal.Entry previous = read(encodeEntry(2, encodeUntaggedImage()));
        assertEquals(123, previous.startTicks());
        assertEquals(7, previous.epoch());
        assertArrayEquals(current, ImageCodec.journalImage(previous.image()));
        assertEquals(
                previous.image().tids(), read(encodeEntry(4, current)).image().tids());
    }

    @Test
    void entryOfRelease0_1IsReadAndWrittenAgainInTheCurrentVersion() throws IOException {
        byte[] earlier = encodeUntaggedImage();
        ByteBuffer image = ByteBuffer.allocate(earlier.length + VERSION_3_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        image.put(earlier).putInt(0).putInt(0).putLong(50_000).putLong(77);
        Journal.Entry entry = read(encodeEntry(3, image.array()));

        Journal journal = new Journal(directory);
        ManagedProcess process = new ManagedProcess(new ProcessKey("n1", PID), entry, ProcessTerms.DEFAULT);
        journal.crashRecord(process, entry.epoch()).saveUndo(entry.image());

        assertEquals(4, Files.readAllBytes(directory.resolve("journal/" + PID))[0]);
        ProcessImage stored = journal.read(PID).image();
        assertEquals(5, stored.threads().getFirst().signalMask());
        assertEquals(50_000, stored.threads().getFirst().scheduling().timerSlackNanos());
        assertEquals(77, stored.clockNanos());
    }
}
