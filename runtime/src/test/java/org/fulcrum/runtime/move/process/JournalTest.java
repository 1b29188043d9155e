package org.fulcrum.runtime.move.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.core.residency.Takeover;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.Wire;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a runtime can read the journal of an earlier runtime, even from release 0.0. */
class JournalTest {
    private static final int PID = 4711;

    /** Size of the fields that only version 3 has: two lengths and a 64-bit number for the thread, and the clock. */
    private static final int VERSION_3_BYTES = 24;

    @TempDir
    private Path directory;

    private static byte[] encodeImage() {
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

    /** Encodes an entry. The fields have the order of version 2, which release 0.0 writes. */
    private static byte[] encodeEntry(int version, byte[] image) {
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
        Journal.Entry previous = read(encodeEntry(2, Arrays.copyOf(current, current.length - VERSION_3_BYTES)));
        assertEquals(123, previous.startTicks());
        assertEquals(7, previous.epoch());
        assertArrayEquals(current, ImageCodec.journalImage(previous.image()));
        assertEquals(
                previous.image().tids(), read(encodeEntry(3, current)).image().tids());
    }
}
