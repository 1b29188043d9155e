package org.fulcrum.runtime.member.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration of a running node. A reload replaces it. Thread-safe. */
public final class LiveConfig {
    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);

    /** The node uses the values of all other keys only when it starts. */
    private static final Set<String> RELOADABLE_KEYS = Set.of(
            "people.admin",
            "people.operator",
            "people.viewer",
            "run.home",
            "run.accept",
            "run.scratch",
            "network.reset",
            "fence.command",
            "fence.nodes",
            "fence.timeout",
            "reboot.check",
            "reboot.command",
            "reboot.timeout",
            "slurm.follow",
            "slurm.moves",
            "slurm.total.time",
            "slurm.movable",
            "slurm.defragment",
            "slurm.defragment.wait",
            "slurm.timeout",
            "slurm.timeout.minimum",
            "slurm.timeout.expiry",
            "slurm.timeout.budget",
            "slurm.timeout.budget.user",
            "stop.guests",
            "stop.own",
            "automation",
            "aggressiveness",
            "site.partners",
            "site.public");

    private final Path file;
    private final Map<String, String> valuesAtStart;
    private Map<String, String> values;
    private volatile NodeConfig current;
    private Consumer<NodeConfig> listener = config -> {};

    /**
     * The keys that a reload has found changed.
     *
     * @param applied keys whose new values apply now
     * @param needRestart keys whose values at the start apply until the next start
     */
    public record Changes(List<String> applied, List<String> needRestart) {}

    /** Creates the configuration that a file with these values describes. */
    public LiveConfig(Path file, Map<String, String> values, NodeConfig config) {
        this.file = file.toAbsolutePath();
        this.valuesAtStart = Map.copyOf(values);
        this.values = valuesAtStart;
        this.current = config;
    }

    /** Reads and checks a file. */
    public static LiveConfig read(Path file) throws InvalidFileException {
        ConfigFile text = ConfigFile.open(file);
        return new LiveConfig(file, text.values(), text.config());
    }

    /** Returns the absolute path of the configuration file. */
    public Path file() {
        return file;
    }

    /** Returns the last valid configuration. */
    public NodeConfig current() {
        return current;
    }

    /** Sets the listener that receives the configuration after each reload. */
    public synchronized void onReload(Consumer<NodeConfig> newListener) {
        listener = newListener;
    }

    /** Reads the file again. If the file has an error, nothing changes. */
    public synchronized Changes reload() throws InvalidFileException {
        LiveConfig next;
        try {
            next = read(file);
        } catch (InvalidFileException wrong) {
            LOG.error(LogEvent.CONFIG_REJECTED, "keeping the previous configuration: {}", wrong.getMessage());
            throw wrong;
        }
        Changes changes = new Changes(
                changedKeys(values, next.values)
                        .filter(RELOADABLE_KEYS::contains)
                        .toList(),
                changedKeys(valuesAtStart, next.values)
                        .filter(key -> !RELOADABLE_KEYS.contains(key))
                        .toList());
        values = next.values;
        current = next.current;
        listener.accept(current);
        LOG.info(
                LogEvent.CONFIG_RELOADED,
                "read {}: applied {}, restart needed for {}",
                file,
                changes.applied(),
                changes.needRestart());
        return changes;
    }

    /**
     * Returns why the next runtime might not take over programs that are away. That runtime could fail to start, or
     * have another name, address or key.
     */
    public Optional<String> takeoverRisk() {
        try {
            List<String> keys = reload().needRestart();
            current.credentials();
            return keys.stream().findFirst().map(key -> key + " has changed");
        } catch (InvalidFileException | IOException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    private static Stream<String> changedKeys(Map<String, String> before, Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .sorted();
    }
}
