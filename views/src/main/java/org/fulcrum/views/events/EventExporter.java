package org.fulcrum.views.events;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;

/** Writes events to a file off the JavaFX thread, and shows a notice with the result. */
final class EventExporter {
    /** The formats of an export. */
    enum Format {
        CSV,
        JSON;

        String extension() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Notice.Board notices;
    private final Executor fxThread;
    private final Executor background;

    EventExporter(Notice.Board notices, Executor fxThread, Executor background) {
        this.notices = notices;
        this.fxThread = fxThread;
        this.background = background;
    }

    /** Writes events in the given order. Replaces an existing file. */
    void export(List<ClusterEvent> events, Format format, Path file) {
        background.execute(() -> {
            Notice result = write(events, format, file);
            fxThread.execute(() -> notices.show(result));
        });
    }

    private static Notice write(List<ClusterEvent> events, Format format, Path file) {
        String name = PlainText.of(file.toString());
        try {
            Files.writeString(file, format == Format.CSV ? EventExport.csv(events) : EventExport.json(events));
            return Notice.of(Notice.Tone.SUCCESS, "Wrote " + Formats.quantity(events.size(), "event") + " to " + name);
        } catch (IOException failure) {
            return Notice.of(Notice.Tone.WARNING, "Cannot write " + name + ": " + PlainText.of(cause(failure)));
        }
    }

    private static String cause(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied -> "permission denied";
            case NoSuchFileException missing -> "the directory does not exist";
            case FileSystemException other -> String.valueOf(other.getReason());
            default -> String.valueOf(failure.getMessage());
        };
    }
}
