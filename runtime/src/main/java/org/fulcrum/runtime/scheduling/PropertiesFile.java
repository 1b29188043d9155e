package org.fulcrum.runtime.scheduling;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import org.fulcrum.runtime.platform.TextFile;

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

    /**
     * Reads the file.
     *
     * @throws IOException if the file cannot be read or is not a valid properties file
     */
    Properties read() throws IOException {
        Properties properties = new Properties();
        try (Reader reader = new StringReader(TextFile.read(file))) {
            properties.load(reader);
        } catch (IllegalArgumentException malformed) {
            throw new IOException(file + " is damaged: " + malformed.getMessage(), malformed);
        }
        return properties;
    }

    /**
     * Returns one value of the file.
     *
     * @throws IOException if the value is missing
     */
    String value(Properties properties, String key) throws IOException {
        String value = properties.getProperty(key);
        if (value == null) {
            throw new IOException(file + " has no value for " + key);
        }
        return value;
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
