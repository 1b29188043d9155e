package org.fulcrum.runtime.member.access;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;

/** Reads the lines of a file from the last to the first, with little memory. A line above 64 KiB comes in pieces. */
final class ReverseLines implements Closeable {
    private static final int BLOCK_BYTES = 1 << 16;

    private final RandomAccessFile file;
    private final Deque<String> lines = new ArrayDeque<>();

    /** The bytes before this position are not read yet. */
    private long end;

    ReverseLines(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "r");
        end = file.length();
    }

    boolean hasNext() throws IOException {
        while (lines.isEmpty() && end > 0) {
            readBlock();
        }
        return !lines.isEmpty();
    }

    String next() {
        return lines.removeLast();
    }

    private void readBlock() throws IOException {
        byte[] block = new byte[(int) Math.min(BLOCK_BYTES, end)];
        long start = end - block.length;
        file.seek(start);
        file.readFully(block);
        // The first line of the block may begin earlier, so it is left for the next block.
        int skipped = start == 0
                ? 0
                : 1
                        + IntStream.range(0, block.length - 1)
                                .filter(i -> block[i] == '\n')
                                .findFirst()
                                .orElse(-1);
        new String(block, skipped, block.length - skipped, StandardCharsets.UTF_8)
                .lines()
                .forEach(lines::add);
        end = start + skipped;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
