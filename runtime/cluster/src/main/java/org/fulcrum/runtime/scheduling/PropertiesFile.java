package org.fulcrum.runtime.scheduling;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;

/**
 * A small properties file in the state directory. Each write replaces the whole file atomically, so a reader gets
 * either the old or the new content.
 */
final class PropertiesFile {
    private final Path file;

    PropertiesFile(Path directory, String name) {
        file = directory.resolve(name);
    }

    boolean exists() {
        return Files.exists(file);
    }

    PropertyLines read() throws InvalidFileException {
        return PropertyLines.read(file);
    }

    void write(Properties properties, String title) throws IOException {
        Files.createDirectories(file.getParent());
        Path newFile = file.resolveSibling(file.getFileName() + ".new");
        try (Writer writer = Files.newBufferedWriter(newFile)) {
            properties.store(writer, title);
        }
        Files.move(newFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
