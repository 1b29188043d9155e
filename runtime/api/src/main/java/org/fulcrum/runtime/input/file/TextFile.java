package org.fulcrum.runtime.input.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** Reads text files as editors save them, and replaces them. */
public final class TextFile {
    private static final int MAX_BYTES = 1_000_000;

    private TextFile() {}

    /** Returns the text of a file of at most 1 MB. Reads no more than that, also from a device or a pipe. */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new FileSystemException(file.toString(), null, "it has more than 1 MB");
            }
            return decode(bytes);
        }
    }

    /** Returns why a file cannot be read or written, without its name and without the name of a Java class. */
    public static String cause(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException other ->
                Objects.requireNonNullElse(other.getReason(), "a part of the path is no directory");
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** Decodes UTF-8, UTF-16 with a byte order mark, or else Latin-1. Omits the mark. */
    public static String decode(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException notUtf8) {
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            return text.startsWith("\377\376") || text.startsWith("\376\377")
                    ? new String(bytes, StandardCharsets.UTF_16)
                    : text;
        }
    }

    /** Creates or replaces a file atomically. Preserves its owner, its mode, and symbolic links to the file. */
    public static void replace(Path file, String text) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path draft = Files.createDirectories(target.resolveSibling("")).resolve(target.getFileName() + ".new");
        try {
            if (Files.exists(target)) {
                Files.copy(target, draft, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            }
            Files.writeString(draft, text);
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }
}
