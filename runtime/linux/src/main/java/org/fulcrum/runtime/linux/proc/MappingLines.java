package org.fulcrum.runtime.linux.proc;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Parses /proc/PID/maps and smaps. A move reads them in its pause, and smaps has 25 lines per mapping. So only the
 * needed lines become strings.
 */
public final class MappingLines {
    private static final int BUFFER_BYTES = 8 << 10;

    private static final String COPY_PATH = "/memfd:" + ProcFs.COPY_NAME;
    private static final String PROTECTION_KEY = "ProtectionKey:";
    private static final String FLAGS = "VmFlags:";

    private final List<Vma> mappings = new ArrayList<>();
    private final Map<String, Integer> bitsByLine = new HashMap<>();
    private byte[] buffer = new byte[BUFFER_BYTES];
    private boolean hasOwnPages;

    private MappingLines() {}

    /** Returns the mappings in one of the two files. They are sorted and do not overlap. */
    static List<Vma> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    static List<Vma> read(InputStream in) throws IOException {
        MappingLines lines = new MappingLines();
        int filled = 0;
        for (int got; (got = in.read(lines.buffer, filled, lines.buffer.length - filled)) > 0; ) {
            filled = lines.takeLines(filled + got);
        }
        return lines.mappings;
    }

    /** Parses the complete lines in the buffer, and returns the number of remaining bytes. */
    private int takeLines(int filled) {
        byte[] bytes = buffer;
        int start = 0;
        for (int at = 0; at < filled; at++) {
            if (bytes[at] == '\n') {
                take(start, at);
                start = at + 1;
            }
        }
        System.arraycopy(bytes, start, bytes, 0, filled - start);
        if (filled - start == bytes.length) {
            buffer = Arrays.copyOf(bytes, 2 * bytes.length);
        }
        return filled - start;
    }

    private void take(int start, int end) {
        if (!Character.isUpperCase(buffer[start])) { // lines that describe a mapping begin with a capital letter
            append(parse(text(start, end)));
        } else if (begins(start, end, FLAGS)) {
            Vma v = mappings.getLast(); // the flags are the last line of a mapping
            int unchanged = v.fileBacked() && !v.shared() && !hasOwnPages ? VmaFlag.UNCHANGED.bit() : 0;
            int bits = bitsByLine.computeIfAbsent(text(start + FLAGS.length(), end), VmaFlag::bits);
            mappings.set(mappings.size() - 1, v.withFlags(v.flags() | unchanged | bits));
            hasOwnPages = false;
        } else if (begins(start, end, "Anonymous:") || begins(start, end, "Swap:")) {
            hasOwnPages |= !begins(end - " 0 kB".length(), end, " 0 kB");
        } else if (begins(start, end, PROTECTION_KEY)) {
            int key =
                    Integer.parseInt(text(start + PROTECTION_KEY.length(), end).strip());
            mappings.set(mappings.size() - 1, mappings.getLast().withProtectionKey(key));
        }
    }

    /**
     * The kernel lists a running process in parts, so a mapping may have grown over those before it. The later line
     * counts.
     */
    private void append(Vma next) {
        while (!mappings.isEmpty() && Long.compareUnsigned(mappings.getLast().end(), next.start()) > 0) {
            Vma outdated = mappings.removeLast();
            if (outdated.start() < next.start()) {
                mappings.add(outdated.slice(outdated.start(), next.start()));
            }
        }
        mappings.add(next);
    }

    private boolean begins(int start, int end, String prefix) {
        int same = 0;
        while (same < prefix.length() && start + same < end && buffer[start + same] == prefix.charAt(same)) {
            same++;
        }
        return same == prefix.length();
    }

    private String text(int start, int end) {
        return new String(buffer, start, end - start, StandardCharsets.ISO_8859_1);
    }

    /** Parses a line of /proc/PID/maps. */
    public static Vma parse(String line) {
        int dash = line.indexOf('-');
        int access = line.indexOf(' ', dash) + 1;
        int offset = line.indexOf(' ', access) + 1;
        int device = line.indexOf(' ', offset) + 1;
        int inode = line.indexOf(' ', device) + 1;
        int inodeEnd = line.indexOf(' ', inode) < 0 ? line.length() : line.indexOf(' ', inode);
        int protection = (line.charAt(access) == 'r' ? Vma.READ : 0)
                | (line.charAt(access + 1) == 'w' ? Vma.WRITE : 0)
                | (line.charAt(access + 2) == 'x' ? Vma.EXEC : 0);
        return new Vma(
                Long.parseUnsignedLong(line, 0, dash, 16),
                Long.parseUnsignedLong(line, dash + 1, access - 1, 16),
                protection,
                line.charAt(access + 3) == 's',
                Long.parseUnsignedLong(line, offset, device - 1, 16),
                line.substring(device, inode - 1),
                Long.parseUnsignedLong(line, inode, inodeEnd, 10),
                originalPath(line.substring(inodeEnd).stripLeading()));
    }

    /** Gives a copy the path of its original. Moves then treat the copy like a file that was deleted on the host. */
    private static String originalPath(String path) {
        return path.startsWith(COPY_PATH) ? path.substring(COPY_PATH.length()) : path;
    }
}
