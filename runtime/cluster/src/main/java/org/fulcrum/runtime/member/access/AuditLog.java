package org.fulcrum.runtime.member.access;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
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

    /** Every local user may search the log. So a caller below the role operator can search only this many MiB. */
    public static final int MAX_USER_SEARCH_MIB = 4;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int VERSION = 1;
    private static final long FILE_BYTES = 16L * 1024 * 1024;
    private static final int OLD_FILES = 8;
    private static final int MAX_TEXT_CHARS = 400;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT);

    /** Earlier releases have appended an event to a line that was cut off. */
    private static final Pattern EVENT_START = Pattern.compile("(?=\\{\"version\":\\d+,\"time\":\")");

    /**
     * The result of a search.
     *
     * @param hasMore whether an older event was found and left out
     * @param isCutShort whether the search has ended at {@link AuditLog#MAX_USER_SEARCH_MIB}
     */
    public record Excerpt(List<JsonObject> events, int damagedLines, boolean hasMore, boolean isCutShort) {}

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
     * Returns the latest events that a filter selects, the oldest event first. Operators and administrators see all
     * events. Other callers see their own requests and those for their programs, within the newest 4 MiB.
     */
    public Excerpt latest(int count, Caller reader, AuditFilter filter) throws IOException {
        String name = PlainText.ofJson(new JsonPrimitive(reader.name()).toString());
        boolean seesAll = reader.role().includes(Role.OPERATOR);
        List<JsonObject> events = new ArrayList<>();
        int damagedLines = 0;
        long bytesLeft = seesAll ? Long.MAX_VALUE : (long) MAX_USER_SEARCH_MIB << 20;
        for (Path part : filesSince(filter.since())) {
            try (ReverseLines lines = new ReverseLines(part)) {
                while (lines.hasNext()) {
                    String text = lines.next();
                    bytesLeft -= text.length() + 1L;
                    if (bytesLeft < 0) {
                        return new Excerpt(events.reversed(), damagedLines, false, true);
                    }
                    for (String line : List.of(EVENT_START.split(text, -1)).reversed()) {
                        // Quotes within values are escaped, so only the real fields can match.
                        if (line.isBlank()
                                || !seesAll
                                        && !line.contains(",\"caller\":" + name)
                                        && !line.contains(",\"owner\":" + name)) {
                            continue;
                        }
                        Optional<JsonObject> event = parse(line);
                        damagedLines += event.isEmpty() ? 1 : 0;
                        event.filter(filter::selects).ifPresent(events::add);
                        if (events.size() > Math.min(count, MAX_EVENTS)) {
                            return new Excerpt(
                                    events.subList(0, events.size() - 1).reversed(), damagedLines, true, false);
                        }
                    }
                }
            }
        }
        return new Excerpt(events.reversed(), damagedLines, false, false);
    }

    /**
     * Returns the files that were written after a time, the newest first. The clock of a file server may be 1 h late.
     */
    private List<Path> filesSince(Instant since) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int age = 0; age <= OLD_FILES; age++) {
            Path part = fileOfAge(age);
            if (Files.exists(part)
                    && Files.getLastModifiedTime(part)
                            .toInstant()
                            .plus(Duration.ofHours(1))
                            .isAfter(since)) {
                files.add(part);
            }
        }
        return files;
    }

    /** Returns empty for a line that a crash or a full disk has cut off. */
    private static Optional<JsonObject> parse(String line) {
        try {
            return JsonParser.parseString(line) instanceof JsonObject event
                            && event.asMap().values().stream().allMatch(JsonElement::isJsonPrimitive)
                    ? Optional.of(event)
                    : Optional.empty();
        } catch (JsonParseException damaged) {
            return Optional.empty();
        }
    }
}
