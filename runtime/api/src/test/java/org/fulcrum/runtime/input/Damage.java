package org.fulcrum.runtime.input;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.file.TextFile;

/** Damages valid input for the property-based tests of all readers, and checks how a reader answers. */
public final class Damage {
    /** The number of damaged inputs per reader. */
    public static final int TRIES = 100;

    private static final int MAX_MESSAGE_CHARS = 2_000;
    private static final int OVERSIZED_BYTES = 300_000;

    /** A reader whose work grows with the square of its input exceeds these limits. */
    private static final Duration MAX_TIME = Duration.ofSeconds(30);

    private static final long MAX_FIXED_BYTES = 500_000_000;

    /** Includes garbage, such as an exception for each line of one byte. */
    private static final long MAX_ALLOCATED_PER_BYTE = 10_000;

    private static final Pattern JAVA_WORDS =
            Pattern.compile("\\w(Exception|Error)\\b|\\b(java|org|com|sun)\\.[a-z]+\\.|For input string|: null$");
    private static final List<String> TOKENS = List.of(
            "\0",
            "\r",
            "\n",
            "\t",
            " ",
            "\\",
            "\\\n",
            "\\u12",
            "\"",
            "#",
            "=",
            ":",
            ",",
            ".",
            "..",
            "-",
            "[",
            "]",
            "{",
            "}",
            "*",
            "/",
            "%",
            "%FF",
            "\uFEFF",
            "ü",
            "0",
            "9",
            "-1",
            "1e999",
            "NaN",
            "null",
            "99999999999999999999",
            "[1-99999999]",
            "x");

    private Damage() {}

    /** Reads an input. It may refuse the input with an exception. */
    public interface Reader<T> {
        void read(T input) throws Exception;
    }

    /** Gives a reader a damaged text. The reader must accept the valid one. */
    public static void ofText(String valid, long seed, Class<? extends Exception> refusal, Reader<String> reader)
            throws Exception {
        reader.read(valid);
        String damaged = TextFile.decode(damaged(valid.getBytes(StandardCharsets.UTF_8), seed));
        check(damaged, damaged.length(), refusal, reader);
    }

    /** Gives a reader a private file with damaged content, in a directory of its own. */
    public static void ofFile(
            String name, byte[] valid, long seed, Class<? extends Exception> refusal, Reader<Path> reader)
            throws Exception {
        Path directory = Files.createTempDirectory("damage");
        Path file = directory.resolve(name);
        try {
            Files.createDirectories(file.resolveSibling(""));
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            reader.read(Files.write(file, valid));
            check(Files.write(file, damaged(valid, seed)), Files.size(file), refusal, reader);
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path each : files.toList().reversed()) {
                    Files.delete(each);
                }
            }
        }
    }

    /** Gives a reader a file with a damaged text. */
    public static void ofFile(
            String name, String valid, long seed, Class<? extends Exception> refusal, Reader<Path> reader)
            throws Exception {
        ofFile(name, valid.getBytes(StandardCharsets.UTF_8), seed, refusal, reader);
    }

    /** Fails unless an error is short and names no Java class. */
    public static void assertClear(String message) {
        String start = PlainText.shortened(message, MAX_MESSAGE_CHARS);
        assertTrue(
                !message.isBlank()
                        && message.length() < MAX_MESSAGE_CHARS
                        && !JAVA_WORDS.matcher(message).find(),
                start);
    }

    /** The refusal of a reader that skips damaged parts, and throws nothing. */
    public static final class Never extends Exception {
        private static final long serialVersionUID = 1;
    }

    private static <T> void check(T input, long bytes, Class<? extends Exception> refusal, Reader<T> reader) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertTimeoutPreemptively(MAX_TIME, () -> {
            long before = threads.getCurrentThreadAllocatedBytes();
            try {
                reader.read(input);
            } catch (Exception refused) {
                if (!refusal.isInstance(refused)) {
                    throw refused;
                }
                assertClear(String.valueOf(refused.getMessage()));
            }
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    allocated < MAX_FIXED_BYTES + MAX_ALLOCATED_PER_BYTE * bytes,
                    () -> "the reader has allocated " + allocated + " bytes");
        });
    }

    private static byte[] damaged(byte[] valid, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        StringBuilder text = new StringBuilder(new String(valid, StandardCharsets.ISO_8859_1));
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int start = random.nextInt(text.length() + 1);
            int end = Math.min(text.length(), start + random.nextInt(1, 12));
            switch (random.nextInt(6)) {
                case 0 -> text.setLength(start);
                case 1 -> text.delete(start, end);
                case 2 -> text.insert(random.nextInt(text.length() + 1), text.substring(start, end));
                case 3 -> text.replace(start, Math.min(end, start + 1), String.valueOf((char) random.nextInt(256)));
                case 4 -> text.replace(start, end, token(random));
                default -> text.insert(start, token(random));
            }
        }
        if (random.nextInt(15) == 0) {
            String part = random.nextInt(4) == 0 && !text.isEmpty() ? text.toString() : token(random);
            text.insert(
                    random.nextInt(text.length() + 1),
                    part.repeat((random.nextInt(5) == 0 ? 4 : 1) * OVERSIZED_BYTES / part.length()));
        }
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String token(SplittableRandom random) {
        return new String(
                TOKENS.get(random.nextInt(TOKENS.size())).getBytes(StandardCharsets.UTF_8),
                StandardCharsets.ISO_8859_1);
    }
}
