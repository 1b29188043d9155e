package org.fulcrum.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test if a sanitizer has written a report. A test that expects a program to fail would not notice the report.
 * The report can come from another class that runs at the same time.
 */
final class SanitizerReports implements AfterEachCallback {
    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        if (!NativeCode.isSanitized()) {
            return;
        }
        StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> reports = Files.newDirectoryStream(Path.of("/var/tmp"), "fulcrum-sanitizer.*")) {
            for (Path report : reports) {
                try {
                    text.append(Files.readString(report, StandardCharsets.ISO_8859_1));
                    Files.delete(report);
                } catch (NoSuchFileException taken) {
                    // Another class has failed with this report.
                }
            }
        }
        if (!text.isEmpty()) {
            throw new AssertionError("a sanitizer has reported a fault:\n" + text);
        }
    }
}
