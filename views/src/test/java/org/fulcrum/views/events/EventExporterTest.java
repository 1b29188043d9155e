package org.fulcrum.views.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.views.ScriptedArchive;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventExporterTest {
    private static final List<ClusterEvent> EVENTS =
            List.of(ScriptedArchive.move(9, 1, "n2"), ScriptedArchive.death(5, "n2"));

    private final List<Notice> notices = new ArrayList<>();
    private final EventExporter exporter = new EventExporter(notices::add, Runnable::run, Runnable::run);

    @Test
    void eventsAreWrittenInTheChosenFormat(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("events");
        exporter.export(EVENTS, EventExporter.Format.CSV, file);
        assertEquals(EventExport.csv(EVENTS), Files.readString(file));
        exporter.export(EVENTS, EventExporter.Format.JSON, file);
        assertEquals(EventExport.json(EVENTS), Files.readString(file));
        assertEquals("Wrote 2 events to " + file, notices.getLast().text());
    }

    @Test
    void aFileThatCannotBeWrittenIsReported(@TempDir Path directory) {
        Path file = directory.resolve("missing/events.csv");
        exporter.export(EVENTS, EventExporter.Format.CSV, file);
        assertEquals(
                "Cannot write " + file + ": the directory does not exist",
                notices.getLast().text());
    }
}
