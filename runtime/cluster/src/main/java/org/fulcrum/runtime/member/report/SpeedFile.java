package org.fulcrum.runtime.member.report;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.OptionalDouble;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the measured speed of a node's processors in the file {@code speed.json}. The speed is valid as long as the
 * node has the same processors.
 */
final class SpeedFile {
    private static final Logger LOG = LoggerFactory.getLogger(SpeedFile.class);

    private final Path file;
    private final String processor;
    private final int version;

    /**
     * Creates the store. Does not read the file.
     *
     * @param directory directory of the file; created if necessary
     * @param processor text that identifies the type of the processors
     * @param version version of the measurement; speeds of different versions cannot be compared
     */
    SpeedFile(Path directory, String processor, int version) {
        this.file = directory.resolve("speed.json");
        this.processor = processor;
        this.version = version;
    }

    /**
     * Returns the stored speed. Returns empty if there is no file or if the file cannot be read. Also returns empty if
     * the speed belongs to other processors or to another version of the measurement.
     */
    OptionalDouble read() {
        if (!Files.exists(file)) {
            return OptionalDouble.empty();
        }
        try {
            JsonObject stored = new Gson().fromJson(TextFile.read(file), JsonObject.class);
            double speed = stored.get("speed").getAsDouble();
            boolean same = stored.get("processor").getAsString().equals(processor)
                    && stored.get("version").getAsInt() == version;
            if (!same) {
                LOG.info(
                        LogEvent.NODE_SPEED,
                        "speed in {} is for other CPUs or an older measurement ({}), measuring again",
                        file,
                        stored.get("processor"));
                return OptionalDouble.empty();
            }
            if (!(speed > 0 && Double.isFinite(speed))) {
                throw new IOException("speed " + speed);
            }
            return OptionalDouble.of(speed);
        } catch (IOException | RuntimeException damaged) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot read {}, measuring the speed again: {}",
                    file,
                    String.valueOf(damaged));
            return OptionalDouble.empty();
        }
    }

    /** Stores the speed. If the file cannot be written, the next start measures the speed again. */
    void write(double speed) {
        JsonObject stored = new JsonObject();
        stored.addProperty("speed", speed);
        stored.addProperty("processor", processor);
        stored.addProperty("version", version);
        try {
            Files.createDirectories(file.getParent());
            Path newFile = file.resolveSibling("speed.json.new");
            Files.writeString(newFile, stored + "\n");
            Files.move(newFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException unwritable) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot write {}, the next start will measure the speed again: {}",
                    file,
                    String.valueOf(unwritable));
        }
    }
}
