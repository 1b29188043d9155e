package org.fulcrum.runtime.member.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final Caller ROOT = new Caller("root", Role.ADMIN, "n1", 0);
    private static final Caller ANN = new Caller("ann", Role.OWNER, "n1", 1000);
    private static final AuditFilter ALL = new AuditFilter(Instant.MIN, Instant.MAX, Set.of(), Set.of(), Set.of());

    private final Path file;
    private final AuditLog log;

    AuditLogTest(@TempDir Path directory) {
        file = directory.resolve("audit.log");
        log = new AuditLog(file, 2000);
    }

    private void add(Caller caller, String owner, String detail) {
        log.add(
                caller,
                Identity.node("a", "n1"),
                Operation.on(Action.MIGRATE, "n1", 7, detail),
                Optional.of(owner),
                AuditLog.Outcome.DONE);
    }

    private List<String> details(int count, Caller reader) throws IOException {
        return log.latest(count, reader, ALL).events().stream()
                .map(event -> event.get("detail").getAsString())
                .toList();
    }

    @Test
    void eventIsOneLineOfTextInAPrivateFile() throws IOException {
        String detail = "a\nb\u001b[2J\u009b";
        add(ANN, "ann", detail);
        assertTrue(Files.readString(file).matches("[ -~]*\n"), Files.readString(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of(detail), details(5, ROOT));
        assertTrue(log.latest(1, ROOT, ALL)
                .events()
                .getFirst()
                .get("time")
                .getAsString()
                .matches(".*T.*[+-]\\d\\d:\\d\\d"));
    }

    @Test
    void ownerSeesOnlyOwnRequestsAndPrograms() throws IOException {
        add(ANN, "bob", "by ann");
        add(ROOT, "ann", "for ann");
        add(ROOT, "anna", ",\"caller\":\"ann\"");
        assertEquals(List.of("by ann", "for ann"), details(5, ANN));
    }

    @Test
    void fullFilesAreRotatedAndEightAreKept() throws IOException {
        add(ROOT, "ann", "0");
        for (int i = 1; i < 100; i++) {
            add(ROOT, "ann", String.valueOf(i));
            assertEquals(List.of(String.valueOf(i - 1), String.valueOf(i)), details(2, ROOT));
        }
        assertTrue(Files.exists(file.resolveSibling("audit.log.8")));
        assertFalse(Files.exists(file.resolveSibling("audit.log.9")));
    }

    @Test
    void orderAfterACutLineIsShown() throws IOException {
        add(ROOT, "ann", "first");
        String whole = Files.readString(file);
        String cut = whole.substring(0, whole.length() - 40);
        Files.writeString(file, cut + whole.replace("first", "glued") + cut);

        add(ROOT, "ann", "second");

        assertEquals(List.of("glued", "second"), details(9, ROOT));
        assertEquals(2, log.latest(9, ROOT, ALL).damagedLines());
        assertEquals(3, Files.readAllLines(file).size());
    }

    @Test
    void filterReachesOldFilesAndReportsFurtherEvents() throws IOException {
        add(ANN, "ann", "first");
        IntStream.range(0, 30).forEach(i -> add(ROOT, "bob", "other"));
        add(ROOT, "ann", "second");
        AuditFilter ofAnn = new AuditFilter(Instant.MIN, Instant.MAX, Set.of("ann"), Set.of("n1"), Set.of("migrate"));
        AuditLog.Excerpt both = log.latest(2, ROOT, ofAnn);
        assertEquals(
                List.of("first", "second"),
                both.events().stream()
                        .map(event -> event.get("detail").getAsString())
                        .toList());
        assertEquals(
                List.of(false, true),
                List.of(both.hasMore(), log.latest(1, ROOT, ofAnn).hasMore()));
        for (AuditFilter none : List.of(
                new AuditFilter(Instant.now().plusSeconds(60), Instant.MAX, Set.of(), Set.of(), Set.of()),
                new AuditFilter(Instant.MIN, Instant.now().minusSeconds(600), Set.of(), Set.of(), Set.of()),
                new AuditFilter(Instant.MIN, Instant.MAX, Set.of(), Set.of("n2"), Set.of()),
                new AuditFilter(Instant.MIN, Instant.MAX, Set.of(), Set.of(), Set.of("drain")))) {
            assertEquals(List.of(), log.latest(9, ROOT, none).events(), none::toString);
        }
    }

    @Test
    void ownerSearchesOnlyTheNewestLinesAndLearnsThat() throws IOException {
        add(ANN, "ann", "old");
        assertFalse(log.latest(9, ANN, ALL).isCutShort());
        String other = "{\"caller\":\"bob\",\"detail\":\"" + "x".repeat(1024) + "\"}\n";
        Files.writeString(file, other.repeat(AuditLog.MAX_USER_SEARCH_MIB * 1024), StandardOpenOption.APPEND);
        add(ANN, "ann", "new");

        assertEquals(List.of("new"), details(9, ANN));
        assertTrue(log.latest(9, ANN, ALL).isCutShort());
        AuditFilter ofAnn = new AuditFilter(Instant.MIN, Instant.MAX, Set.of("ann"), Set.of(), Set.of());
        assertEquals(2, log.latest(9, ROOT, ofAnn).events().size());
    }

    @Test
    void linesAcrossBlocksAreReadWhole() throws IOException {
        AuditLog large = AuditLog.in(file);
        Files.write(
                file,
                IntStream.range(0, 1000)
                        .mapToObj(i -> "{\"detail\":\"" + "ü".repeat(i % 200) + i + "\"}")
                        .toList());
        assertEquals(
                Files.readAllLines(file),
                large.latest(1000, ROOT, ALL).events().stream()
                        .map(JsonObject::toString)
                        .toList());
    }
}
