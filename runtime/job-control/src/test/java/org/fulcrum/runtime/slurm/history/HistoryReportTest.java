package org.fulcrum.runtime.slurm.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.fulcrum.runtime.input.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class HistoryReportTest {
    /** Job 4 waits for a whole node, while each of the two nodes has one small job. */
    private static final String OUTPUT = """
        JobID|JobName|State|Submit|Start|End|Timelimit|AllocCPUS|ReqMem|NodeList
        9|x|COMPLETED|2026-02-28T00:00:00|2026-02-28T00:00:00|2026-02-28T01:00:00|UNLIMITED|4|1Gn|n[1-2]
        1|a|TIMEOUT|2026-03-01T00:00:00|2026-03-01T00:00:00|2026-03-01T10:00:00|10:00:00|1|100M|n1
        1.batch|batch|CANCELLED|2026-03-01T00:00:00|2026-03-01T00:00:00|2026-03-01T10:00:00||1||n1
        2_1|b|CANCELLED by 1000|2026-03-01T00:00:00|2026-03-01T00:00:00|2026-03-01T00:30:00|1-00:00:00|1|100Mc|n1
        3+0|c|COMPLETED|2026-03-01T00:00:01|2026-03-01T00:00:01|2026-03-01T10:00:01|Partition_Limit|1|0?|n2
        4|d|TIMEOUT|2026-03-01T01:00:00|2026-03-01T10:00:00|2026-03-01T10:30:00|30:00|2|1G|n1
        5_[1-9%2]|e|PENDING|2026-03-01T01:00:00|Unknown|Unknown|30:00|1|1G|None assigned
        6|f|CANCELLED by 0|2026-03-01T01:00:00|None|2026-03-01T02:00:00|INVALID|1|1G|None assigned
        """;

    private static HistoryReport report(byte[] bytes) throws IOException, InvalidLineException {
        AccountingReader reader = new AccountingReader(ZoneOffset.UTC);
        reader.read(new ByteArrayInputStream(bytes));
        return HistoryReport.of(reader).orElseThrow();
    }

    private static HistoryReport report(String text) throws IOException, InvalidLineException {
        return report(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void reportHasTheTimeoutsAndTheThreeWaits() throws IOException, InvalidLineException {
        HistoryReport report = report(OUTPUT);
        HistoryReport.Replay replay = Objects.requireNonNull(report.replay());

        assertEquals(
                List.of(
                        new HistoryReport.Usage(5, 25.5),
                        new HistoryReport.Usage(2, 11),
                        new HistoryReport.Usage(1, 10)),
                List.of(report.all(), report.timedOut(), report.storable()));
        assertEquals(List.of(2L, 4L), List.of((long) replay.nodes(), replay.cpus()));
        assertEquals(9 * 3_600 / 5.0, replay.real().meanSeconds());
        assertEquals(replay.real(), replay.withoutDefragmentation());
        assertEquals((330 + 30) / 5.0, replay.withDefragmentation().meanSeconds(), 12);
    }

    @ParameterizedTest
    @CsvSource({"100, 100", "1K, 1", "4194304K, 4096", "1.50G, 1536", "2T, 2097152"})
    void memoryIsReadInEachUnit(String text, long mebibytes) {
        assertEquals(mebibytes, AccountingValues.mebibytes(text));
    }

    static Stream<String> sameOutputs() {
        return Stream.of(
                OUTPUT.replace("\n", "|\n"),
                "\uFEFF" + OUTPUT.replace("\n", "\r\n").strip(),
                OUTPUT.replace("|", "\t"),
                OUTPUT.replace("|a|", "|a|b || c|").replace("|d|", "|two\nlines|"),
                OUTPUT.replace("2026-03-01T00:00:00", "1772323200")
                        .replace("2026-03-01T10:00:00", "2026-03-01 11:00:00+0100"),
                "sacct: warning: anything\n\n" + OUTPUT + OUTPUT,
                OUTPUT.lines()
                        .map(line ->
                                String.join("|", List.of(line.split("\\|", -1)).reversed()))
                        .collect(Collectors.joining("\n")));
    }

    @ParameterizedTest
    @MethodSource("sameOutputs")
    void formOfTheOutputChangesNothing(String text) throws IOException, InvalidLineException {
        assertEquals(report(OUTPUT), report(text));
    }

    @Test
    void compressedUtf16IsRead() throws IOException, InvalidLineException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(OUTPUT.getBytes(StandardCharsets.UTF_16));
        }

        assertEquals(report(OUTPUT), report(bytes.toByteArray()));
    }

    @Test
    void fewColumnsSufficeForTheTimeouts() throws IOException, InvalidLineException {
        HistoryReport report = report("""
            jobidraw|state|start|elapsedraw|alloctres
            1|TIMEOUT|1772323200|7200|billing=9,cpu=2,gres/gpu=1,mem=1.50G
            2|RUNNING|1772323200|1800|cpu=2K
            """);

        assertEquals(
                List.of(1_028.0, 4.0, 0.0),
                Stream.of(report.all(), report.timedOut(), report.storable())
                        .map(HistoryReport.Usage::coreHours)
                        .toList());
        assertEquals(List.of("NodeList", "Submit", "Timelimit"), report.missingColumns());
        assertNull(report.replay());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        JobID|JobName|State|;JobID    JobName    State  ;line 1: this must be the headings
        |AllocCPUS|;|Other|;line 1: columns are missing
        2026-03-01T10:30:00;Ystday 10:30;line 7: End: "Ystday 10:30" must be a time
        2026-03-01T10:30:00;2026-02-30T10:30:00;line 7: End: "2026-02-30T10:30:00" is no date
        |1-00:00:00|;|soon|;line 5: Timelimit: "soon"
        |n[1-2];|n[2-1];line 2: NodeList: the range
        |0?|n2;'';line 6: the line has 8 fields
        3+0|;three|;line 6: JobID: "three"
        """)
    void badInputNamesItsLine(String part, String replacement, String error) {
        String message = assertThrows(InvalidLineException.class, () -> report(OUTPUT.replace(part, replacement)))
                .getMessage();

        assertTrue(message.startsWith(error), message);
    }
}
