package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.holding.FileLock;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.Wire;
import org.fulcrum.testing.Release02State;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveRecordsTest {
    /** A file of version 1. Never change these bytes. */
    private static final String VERSION_1 = """
            AQcBAAABAAAAbQsAAABIQU5ERURfT1ZFUgIAAABuMkEAAAADAAAAai1hAwAAAHNpbQQAAABzaCB4BQAAAAMAAABhbm4GAAAAAAAA
            AAEAAAAAAAAABwAAAAgAAAAAAAAACQAAABAAAAAFAAAABAAAAAEAAAADAAAADAAAAAYAAABOT1JNQUwBAIAAAAAMAAAABwAAAAgA
            AAAAAAAAAQAAADYAAAAMAAAABwAAAAgAAAAAAAAAAQAAAB4AAAAFAAAAUE9TSVgDAAAAAQoAAAAAAAAABQAAAAAAAAACAAAAAAAA
            AAEAAAAiAAAABgAAAC90bXAvYQCAAAABAAAAAAAAAAIAAAAAAAAAAAAAAA==
            """;

    static MoveRecord record(String moveId, JobHandover state, long epoch) {
        ProcessId process = new ProcessId(7, 8);
        return new MoveRecord(
                moveId,
                state,
                "n2",
                new Job("j-a", "sim", "sh x", 5, "ann", 6, epoch, 7, 8, 9, ""),
                new JobUser(5, 4, List.of(3)),
                ProcessTerms.DEFAULT,
                new MoveRecord.Copy(
                        process,
                        List.of(new FrozenCopy.Locks(
                                process, List.of(new FileLock(FileLock.Kind.POSIX, 3, true, 10, 5)))),
                        2,
                        List.of(new ScratchEntry("/tmp/a", S_IFREG, 1, 2, "", "", 0, 0, List.of())),
                        List.of(),
                        "",
                        List.of(),
                        "",
                        List.of(),
                        "",
                        List.of()),
                "");
    }

    @Test
    void version1OpensWithAppendedFieldsAndBesideCutFiles(@TempDir Path state) throws IOException {
        Path directory = Files.createDirectory(state.resolve("job-moves"));
        byte[] stored = Base64.getMimeDecoder().decode(VERSION_1);
        Files.write(directory.resolve("cut.move"), Arrays.copyOf(stored, stored.length - 1));
        assertEquals(List.of(), List.copyOf(new MoveRecords(state).all()));
        FrameReader reader = new FrameReader(stored);
        byte[] longer = Wire.writer()
                .putU8(reader.u8())
                .putBytes(Arrays.copyOf(reader.bytes(stored.length), stored.length))
                .payload();
        for (byte[] content : List.of(stored, longer)) {
            Files.write(directory.resolve("m.move"), content);
            assertEquals(List.of(record("m", JobHandover.HANDED_OVER, 1)), List.copyOf(new MoveRecords(state).all()));
        }
    }

    @Test
    void recordsOfRelease02Open(@TempDir Path directory) throws IOException {
        MoveRecord departure = new MoveRecords(Release02State.copy("n1", directory))
                .lastOf("j-dr2kf55g83r5")
                .orElseThrow();
        MoveRecords ofNewHome = new MoveRecords(Release02State.copy("n2", directory));
        MoveRecord arrival = ofNewHome.lastOf("j-dr2kf55g83r5").orElseThrow();

        assertEquals(
                List.of(JobHandover.LEFT, "n2", "moved", true),
                List.of(departure.state(), departure.peer(), departure.job().name(), departure.leavesFirstHome()));
        assertEquals(
                List.of(JobHandover.RUNNING, "n1", 2L, OptionalInt.of(7 << 8)),
                List.of(arrival.state(), arrival.peer(), arrival.job().epoch(), ofNewHome.waitStatus(arrival)));
    }

    @Test
    void lastRecordOfAJobIgnoresMovesThatFailed(@TempDir Path state) throws IOException {
        MoveRecords records = new MoveRecords(state);
        records.store(record("a", JobHandover.LEFT, 1));
        records.store(record("b", JobHandover.RUNNING, 3));
        records.store(record("c", JobHandover.KEPT, 3));
        assertEquals("b", new MoveRecords(state).lastOf("j-a").orElseThrow().moveId());
        records.store(record("d", JobHandover.LEFT, 3));
        records.store(record("e", JobHandover.DISCARDED, 5));
        assertEquals("d", new MoveRecords(state).lastOf("j-a").orElseThrow().moveId());
    }

    @Test
    void oldRecordStaysOnlyWhileItsMoveIsOpen(@TempDir Path state) throws IOException {
        MoveRecords records = new MoveRecords(state);
        for (JobHandover stored : List.of(JobHandover.HANDED_OVER, JobHandover.LEFT)) {
            records.store(record("m", stored, 1));
            Files.setLastModifiedTime(state.resolve("job-moves/m.move"), FileTime.fromMillis(0));
            records.removeOld();
            assertEquals(stored.isFinal(), new MoveRecords(state).all().isEmpty());
        }
    }

    @Test
    void jobThatTheListHasForgottenIsNotReportedAgain(@TempDir Path state) throws IOException {
        MoveRecords records = new MoveRecords(state);
        records.store(record("m", JobHandover.LEFT, 1));
        assertEquals(1, records.latestOutcomes().size());

        Files.setLastModifiedTime(state.resolve("job-moves/m.move"), FileTime.fromMillis(0));

        assertEquals(List.of(), records.latestOutcomes());
    }
}
