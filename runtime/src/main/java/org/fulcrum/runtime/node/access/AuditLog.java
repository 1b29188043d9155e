package org.fulcrum.runtime.node.access;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line of JSON per order and per refusal. Each line goes to a file that only the node's user can read, and to the
 * node's log, which systemd passes to journald. A full file becomes {@code FILE.1}; eight such files are kept.
 */
public final class AuditLog {
    /** Max number of events that {@link #latest} returns. */
    public static final int MAX_EVENTS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int VERSION = 1;
    private static final long FILE_BYTES = 16L * 1024 * 1024;
    private static final int OLD_FILES = 8;
    private static final int MAX_TEXT_CHARS = 400;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT);

    /** Earlier releases have appended an event to a line that was cut off. */
    private static final Pattern EVENT_START = Pattern.compile("(?=\\{\"version\":\\d+,\"time\":\")");

    /** Events, and the number of damaged lines among them. */
    public record Excerpt(List<JsonObject> events, int damagedLines) {}

    private final Path file;
    private final long maxBytes;

    /**
     * The end of a request.
     *
     * @param result {@code done}, {@code failed}, or {@code denied} for a lack of permission
     */
    record Outcome(String result, String code, String message) {
        static final Outcome DONE = new Outcome("done", "", "");
    }

    AuditLog(Path file, long maxBytes) {
        this.file = file.toAbsolutePath();
        this.maxBytes = maxBytes;
    }

    /** Returns the log in a file. The file is created with the first event. */
    public static AuditLog in(Path file) {
        return new AuditLog(file, FILE_BYTES);
    }

    synchronized void add(
            Caller caller, Identity origin, Operation operation, Optional<String> owner, Outcome outcome) {
        JsonObject event = new JsonObject();
        event.addProperty("version", VERSION);
        event.addProperty("time", TIME.format(OffsetDateTime.now(ZoneId.systemDefault())));
        event.addProperty("caller", caller.name());
        event.addProperty("role", caller.role().word());
        event.addProperty("origin", caller.node());
        event.addProperty("identity", origin.toString());
        event.addProperty("action", operation.action().word());
        event.addProperty("node", shortened(operation.node()));
        event.addProperty(
                "process",
                shortened(operation.process().map(ProcessKey::toString).orElse("")));
        event.addProperty("owner", owner.orElse(""));
        event.addProperty("detail", shortened(operation.detail()));
        event.addProperty("result", outcome.result());
        event.addProperty("code", shortened(outcome.code()));
        event.addProperty("message", shortened(outcome.message()));
        String line = PlainText.ofJson(event.toString());
        LOG.info(LogEvent.AUDIT, "{}", line);
        try {
            append(line);
        } catch (IOException failed) {
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "cannot write {}, so the event is only in this log: {}",
                    file,
                    failed.toString());
        }
    }

    private static String shortened(String text) {
        return PlainText.shortened(text, MAX_TEXT_CHARS);
    }

    /** Opens the file for each line, so logrotate may move it at any time. */
    private void append(String line) throws IOException {
        if (Files.exists(file) && Files.size(file) >= maxBytes) {
            for (int age = OLD_FILES; age > 0; age--) {
                if (Files.exists(fileOfAge(age - 1))) {
                    Files.move(fileOfAge(age - 1), fileOfAge(age), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        if (!Files.exists(file)) {
            Files.createDirectories(file.resolveSibling(""));
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.write(
                file,
                ((endsInLine() ? "\n" : "") + line + "\n").getBytes(StandardCharsets.UTF_8),
                StandardOpenOption.APPEND);
    }

    /** Returns whether a crash or a full disk has cut off the last line. */
    private boolean endsInLine() throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return in.size() > 0 && in.read(last, in.size() - 1) == 1 && last.get(0) != '\n';
        }
    }

    private Path fileOfAge(int age) {
        return age == 0 ? file : file.resolveSibling(file.getFileName() + "." + age);
    }

    /**
     * Returns the latest events in the two newest files, the oldest event first. Operators and administrators see all
     * events. Other callers see their own requests and those for their programs.
     */
    public Excerpt latest(int count, Caller reader) throws IOException {
        String name = PlainText.ofJson(new JsonPrimitive(reader.name()).toString());
        Deque<String> lines = new ArrayDeque<>();
        for (Path part : Stream.of(fileOfAge(1), file).filter(Files::exists).toList()) {
            try (BufferedReader in =
                    new BufferedReader(new InputStreamReader(Files.newInputStream(part), StandardCharsets.UTF_8))) {
                for (String line : (Iterable<String>) in.lines().flatMap(EVENT_START::splitAsStream)::iterator) {
                    // Quotes within values are escaped, so only the real fields can match.
                    if (reader.role().includes(Role.OPERATOR)
                            || line.contains(",\"caller\":" + name)
                            || line.contains(",\"owner\":" + name)) {
                        lines.addLast(line);
                    }
                    if (lines.size() > Math.min(count, MAX_EVENTS)) {
                        lines.removeFirst();
                    }
                }
            }
        }
        List<JsonObject> events = lines.stream().flatMap(AuditLog::parse).toList();
        return new Excerpt(
                events, (int) lines.stream().filter(line -> !line.isBlank()).count() - events.size());
    }

    /** Skips a line that a crash or a full disk has cut off. */
    private static Stream<JsonObject> parse(String line) {
        try {
            return JsonParser.parseString(line) instanceof JsonObject event ? Stream.of(event) : Stream.empty();
        } catch (JsonParseException damaged) {
            return Stream.empty();
        }
    }
}
