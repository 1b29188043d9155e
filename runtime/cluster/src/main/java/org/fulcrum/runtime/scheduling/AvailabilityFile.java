package org.fulcrum.runtime.scheduling;

import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores on disk whether a node accepts processes, so that this setting survives restarts of the runtime and of the
 * machine. For example, a node that was drained because of faulty memory must not accept processes again after a
 * restart.
 */
public final class AvailabilityFile {
    private static final Logger LOG = LoggerFactory.getLogger(AvailabilityFile.class);

    private final PropertiesFile file;

    /** Creates the object for a file in the state directory. */
    public AvailabilityFile(Path directory) {
        file = new PropertiesFile(directory, "standing.properties");
    }

    /** Returns the stored availability. If there is no file, the node is open. */
    NodeAvailability read() {
        if (!file.exists()) {
            return NodeAvailability.OPEN;
        }
        try {
            PropertyLines lines = file.read();
            return new NodeAvailability(
                    state(lines), lines.require("reason"), lines.require("by"), time(lines, "since"), 0, List.of());
        } catch (InvalidFileException unreadable) {
            // The node may have been drained on purpose. So it is safer to accept no processes.
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "this node accepts no processes until `fulcrum undrain`, because of {}",
                    unreadable.getMessage());
            return new NodeAvailability(
                    NodeAvailability.State.CORDONED,
                    "its saved availability cannot be read: " + unreadable.getMessage(),
                    NodeAvailability.ITSELF,
                    Instant.ofEpochMilli(System.currentTimeMillis()),
                    0,
                    List.of());
        }
    }

    private static NodeAvailability.State state(PropertyLines lines) throws InvalidFileException {
        String word = lines.require("state").strip();
        return Stream.of(NodeAvailability.State.values())
                .filter(state -> state.name().equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() -> lines.wrong("state", word, "open, cordoned, draining or drained"));
    }

    private static Instant time(PropertyLines lines, String key) throws InvalidFileException {
        String text = lines.require(key).strip();
        try {
            return Instant.ofEpochMilli(Instant.parse(text).toEpochMilli());
        } catch (DateTimeException | ArithmeticException noTime) {
            throw lines.wrong(key, text, "a time such as 2026-03-01T12:00:00Z");
        }
    }

    /** Returns the stored options of {@code drain --jobs}; empty after all other orders. */
    Optional<JobDrainOrder> readJobOrder() {
        try {
            PropertyLines lines = file.read();
            Optional<Instant> deadline =
                    lines.get("deadline").isEmpty() ? Optional.empty() : Optional.of(time(lines, "deadline"));
            return lines.get("jobs")
                    .map(how -> new JobDrainOrder(
                            how.value().strip().equalsIgnoreCase("nohup"),
                            deadline,
                            lines.get("hibernate").isPresent(),
                            lines.get("freed")
                                    .map(list -> Set.copyOf(
                                            List.of(list.value().strip().split(",", -1))))
                                    .orElse(Set.of()),
                            lines.get("only.closes").isPresent(),
                            lines.get("keep.seconds")
                                    .map(line -> line.value().strip())
                                    .filter(number -> number.matches("[0-9]{1,9}"))
                                    .map(Integer::parseInt)
                                    .orElse(0),
                            lines.get("reset.connections").isPresent()));
        } catch (InvalidFileException unreadable) {
            return Optional.empty();
        }
    }

    /** Stores the availability. */
    void write(NodeAvailability availability, Optional<JobDrainOrder> jobs) throws IOException {
        Properties properties = new Properties();
        jobs.ifPresent(order -> properties.setProperty("jobs", order.nohup() ? "nohup" : "yes"));
        jobs.flatMap(JobDrainOrder::deadline).ifPresent(time -> properties.setProperty("deadline", time.toString()));
        jobs.filter(JobDrainOrder::hibernates).ifPresent(_ -> properties.setProperty("hibernate", "yes"));
        jobs.filter(JobDrainOrder::onlyCloses).ifPresent(_ -> properties.setProperty("only.closes", "yes"));
        jobs.filter(JobDrainOrder::resetsConnections)
                .ifPresent(_ -> properties.setProperty("reset.connections", "yes"));
        jobs.map(JobDrainOrder::keepSeconds)
                .filter(seconds -> seconds > 0)
                .ifPresent(seconds -> properties.setProperty("keep.seconds", seconds.toString()));
        jobs.map(JobDrainOrder::freed)
                .filter(freed -> !freed.isEmpty())
                .ifPresent(freed -> properties.setProperty("freed", String.join(",", freed)));
        properties.setProperty("state", availability.state().name());
        properties.setProperty("reason", availability.reason());
        properties.setProperty("by", availability.orderedBy());
        properties.setProperty("since", availability.since().toString());
        file.write(properties, "Whether this node accepts processes; `fulcrum undrain` makes it accept them again.");
    }
}
