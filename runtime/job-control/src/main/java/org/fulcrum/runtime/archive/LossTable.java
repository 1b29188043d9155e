package org.fulcrum.runtime.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest death of each node of the site. Each node has a copy in its state directory. Thread-safe. */
final class LossTable extends LossSource {

    private static final Logger LOG = LoggerFactory.getLogger(LossTable.class);
    private static final String FORMAT = "fulcrum-losses 1";
    private static final int MAX_LOSSES = 4096;

    private final Path file;
    private final Map<String, Loss> byNode = new ConcurrentHashMap<>();
    private final AtomicBoolean unsaved = new AtomicBoolean();

    /** Reads the stored losses, and skips damaged lines. */
    LossTable(Path stateDirectory) {
        file = stateDirectory.resolve("losses");
        try {
            List<String> lines = Files.exists(file)
                    ? TextFile.decode(Files.readAllBytes(file)).lines().toList()
                    : List.of();
            if (lines.indexOf(FORMAT) == 0) {
                lines.stream()
                        .skip(1)
                        .flatMap(line -> PackedJson.parse(line, Loss.class).stream())
                        .forEach(this::merge);
            }
        } catch (IOException failed) {
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "cannot read {}; other nodes will send the losses: {}",
                    file,
                    failed.toString());
        }
        unsaved.set(false);
    }

    /** Stores a loss if it is newer than the known one, and returns whether it was. */
    synchronized boolean merge(Loss loss) {
        Loss known = byNode.get(loss.node());
        if (known != null && Loss.ORDER.compare(loss, known) <= 0) {
            return false;
        }
        byNode.put(loss.node(), loss);
        if (byNode.size() > MAX_LOSSES) {
            byNode.values().stream()
                    .min(Comparator.comparing(Loss::isListed).thenComparingLong(Loss::sinceMillis))
                    .ifPresent(oldest -> byNode.remove(oldest.node()));
        }
        unsaved.set(true);
        return true;
    }

    /** Returns all losses by node, also those that snapshots do not show. */
    Map<String, Loss> all() {
        return Map.copyOf(byNode);
    }

    @Override
    List<Loss> shown() {
        return byNode.values().stream().filter(Loss::isListed).toList();
    }

    @Override
    void dismissed(Loss loss) {
        merge(loss.asDismissed());
    }

    @Override
    public CompletableFuture<?> refresh() {
        return CompletableFuture.completedFuture(true);
    }

    /** Writes the file if a loss has changed. Only one thread may call this. */
    void save() {
        if (!unsaved.getAndSet(false)) {
            return;
        }
        String text = byNode.values().stream()
                .map(loss -> PackedJson.GSON.toJson(loss) + "\n")
                .collect(Collectors.joining("", FORMAT + "\n", ""));
        try {
            if (!Files.exists(file)) {
                Files.createDirectories(file.resolveSibling(""));
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            TextFile.replace(file, text);
        } catch (IOException failed) {
            LOG.error(
                    LogEvent.FILE_ERROR,
                    "cannot write {}; after a restart, other nodes will send the losses: {}",
                    file,
                    failed.toString());
        }
    }
}
