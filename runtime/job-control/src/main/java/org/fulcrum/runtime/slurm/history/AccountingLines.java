package org.fulcrum.runtime.slurm.history;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.fulcrum.runtime.input.InvalidLineException;

/** Splits a saved output into lines. It may be compressed with gzip, and have a byte order mark or CRLF. */
final class AccountingLines {
    private static final int MAX_LINE_CHARS = 1 << 20;
    private static final int GZIP = 0x1f8b;

    private final Reader in;
    private final char[] buffer = new char[1 << 16];
    private int position;
    private int length;
    private int number;

    AccountingLines(InputStream source) throws IOException {
        InputStream bytes = new BufferedInputStream(source);
        if (firstBytes(bytes) == GZIP) {
            bytes = new BufferedInputStream(new GZIPInputStream(bytes, 1 << 16));
        }
        int mark = firstBytes(bytes);
        in = new InputStreamReader(
                bytes, mark == 0xfffe || mark == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }

    private static int firstBytes(InputStream bytes) throws IOException {
        bytes.mark(2);
        int first = bytes.read();
        int second = bytes.read();
        bytes.reset();
        return first << 8 | second;
    }

    /** Returns the number of the latest line, counted from 1. */
    int number() {
        return number;
    }

    /** Returns the next line; empty at the end. */
    Optional<String> next() throws IOException, InvalidLineException {
        StringBuilder line = new StringBuilder();
        number++;
        while (position < length || fill()) {
            int start = position;
            while (position < length && buffer[position] != '\n') {
                position++;
            }
            if (line.append(buffer, start, position - start).length() > MAX_LINE_CHARS) {
                throw new InvalidLineException(number, "the line has more than 1 MiB, so this is no output of sacct");
            }
            if (position < length) {
                position++;
                return Optional.of(withoutMarks(line));
            }
        }
        return line.isEmpty() ? Optional.empty() : Optional.of(withoutMarks(line));
    }

    private boolean fill() throws IOException {
        position = 0;
        length = in.read(buffer);
        return length > 0;
    }

    private static String withoutMarks(StringBuilder line) {
        int start = !line.isEmpty() && line.charAt(0) == '\uFEFF' ? 1 : 0;
        int end = line.length() - (!line.isEmpty() && line.charAt(line.length() - 1) == '\r' ? 1 : 0);
        return line.substring(start, end);
    }
}
