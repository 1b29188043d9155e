package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The block in a site's job_submit.lua that loads Fulcrum's plugin, and wraps the site's functions. */
final class LuaHook {
    private static final String BEGIN = "-- BEGIN fulcrum slurm enable";
    private static final String END = "-- END fulcrum slurm enable\n";

    /** Matches a word, or the start of a comment or a string. */
    private static final Pattern TOKEN = Pattern.compile(
            "(?:--)?\\[(=*)\\[|--[^\n]*|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|\\w+", Pattern.DOTALL);

    private LuaHook() {}

    /**
     * Returns the block. It has a checksum of the plugin, because Slurm reloads the plugin only if job_submit.lua
     * changes.
     */
    static String block(Path copy, String plugin, Optional<String> partition) throws IOException {
        try (InputStream template = Objects.requireNonNull(LuaHook.class.getResourceAsStream("hook.lua"))) {
            return new String(template.readAllBytes(), StandardCharsets.ISO_8859_1)
                    .replace("@CHECKSUM@", checksum(plugin).substring(0, 8))
                    .replace(
                            "@PARTITIONS@",
                            partition.map(name -> "{" + quoted(name) + "}").orElse("nil"))
                    .replace("@PLUGIN@", quoted(copy.toString()));
        }
    }

    static String checksum(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            quoted.append(
                    next >= ' ' && next != '"' && next != '\\'
                            ? Character.toString(next)
                            : String.format(Locale.ROOT, "\\%03d", Byte.toUnsignedInt(next)));
        }
        return quoted + "\"";
    }

    /**
     * Adds the block at the end. Lua allows nothing after a final {@code return}, which Slurm's example has, so the
     * block precedes that.
     */
    static String add(String script, String block) {
        int end = finalReturn(script).orElse(script.length());
        return script.substring(0, end) + "\n" + block + script.substring(end);
    }

    /** Returns the start of a {@code return} outside all blocks, with its indentation. */
    private static OptionalInt finalReturn(String script) {
        int depth = 0;
        Matcher token = TOKEN.matcher(script);
        for (int from = 0; token.find(from); ) {
            from = token.end();
            if (token.group(1) != null) {
                int close = script.indexOf("]" + token.group(1) + "]", from);
                from = close < 0 ? script.length() : close;
            } else if (depth == 0 && token.group().equals("return")) {
                int lineStart = script.lastIndexOf('\n', token.start()) + 1;
                return OptionalInt.of(script.substring(lineStart, token.start()).isBlank() ? lineStart : token.start());
            } else {
                depth += switch (token.group()) {
                    case "function", "do", "if", "repeat" -> 1;
                    case "end", "until" -> -1;
                    default -> 0;
                };
            }
        }
        return OptionalInt.empty();
    }

    /** Removes the block, if there is one. */
    static String remove(String script, Path file) throws IOException {
        int start = script.indexOf(BEGIN);
        int end = script.indexOf(END);
        if (start < 0 && end < 0) {
            return script;
        }
        if (start < 0 || end < start) {
            throw new IOException(
                    "Fulcrum's block in " + file + " lacks its first or last line; remove the rest of the block");
        }
        String head = script.substring(0, start);
        String tail = script.substring(end + END.length());
        // The line break in front of the block stays if it now separates two lines.
        boolean ownsBreak = head.endsWith("\n\n") || head.endsWith("\n") && tail.isEmpty();
        return remove(head.substring(0, head.length() - (ownsBreak ? 1 : 0)) + tail, file);
    }
}
