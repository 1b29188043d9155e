package org.fulcrum.runtime.archive;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Converts records to JSON, compressed with gzip and written in Base64, and back. */
public final class PackedJson {

    /** Max size of unpacked JSON, bytes. */
    private static final int MAX_BYTES = 32 * 1024 * 1024;

    public static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private PackedJson() {}

    /** Returns a value as a packed text. */
    public static String pack(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Writer out = new OutputStreamWriter(new GZIPOutputStream(bytes), StandardCharsets.UTF_8)) {
            GSON.toJson(value, out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Returns the value in a packed text; empty if the text is damaged. */
    public static <T> Optional<T> unpack(String packed, Class<T> type) {
        try (InputStream in =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
            return parse(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8), type);
        } catch (IOException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** Returns the value in plain JSON; empty if the text is damaged, or if the record refuses its fields. */
    static <T> Optional<T> parse(String json, Class<T> type) {
        try {
            return Optional.ofNullable(GSON.fromJson(json, type));
        } catch (RuntimeException damaged) {
            return Optional.empty();
        }
    }

    /** Refuses a record whose JSON lacks a field. */
    static void requireFields(Object... fields) {
        Arrays.stream(fields).forEach(Objects::requireNonNull);
    }
}
