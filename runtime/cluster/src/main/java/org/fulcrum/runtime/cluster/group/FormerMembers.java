package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the addresses of up to 8 other nodes in a file. After a restart they serve as additional seeds, so the only
 * configured seed may be down, or be the node that restarts. Thread-safe.
 */
public final class FormerMembers {
    private static final Logger LOG = LoggerFactory.getLogger(FormerMembers.class);
    private static final int MAX_MEMBERS = 8;

    private final Path file;

    /** The first line of the file. If the configuration names another cluster or other seeds, the file is ignored. */
    private final String heading;

    /** Uses the file {@code members} in the state directory of a node. */
    public FormerMembers(Path stateDirectory, String cluster, List<Seed> seeds) {
        this.file = stateDirectory.resolve("members");
        this.heading = "# fulcrum-members 1, cluster " + cluster + ", seeds " + seeds;
    }

    /** Returns the stored members, the most recently seen first. A missing or damaged file has no members. */
    public synchronized List<Seed> read() {
        try {
            List<String> lines = TextFile.read(file).lines().toList();
            return lines.indexOf(heading) != 0
                    ? List.of()
                    : lines.stream()
                            .flatMap(line -> Seed.parse(line, Seed.DEFAULT_PORT).stream())
                            .limit(MAX_MEMBERS)
                            .toList();
        } catch (IOException missing) {
            return List.of();
        }
    }

    /** Stores the current members. Members that have left stay while there is room, because most of them come back. */
    synchronized void add(List<Seed> current) {
        List<Seed> before = read();
        List<Seed> after = Stream.concat(current.stream(), before.stream())
                .distinct()
                .limit(MAX_MEMBERS)
                .toList();
        if (after.equals(before)) {
            return;
        }
        try {
            TextFile.replace(
                    file, after.stream().map(Seed::toString).collect(Collectors.joining("\n", heading + "\n", "\n")));
        } catch (IOException failed) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot store the members in {}, the next start uses only the seeds: {}",
                    file,
                    failed.toString());
        }
    }
}
