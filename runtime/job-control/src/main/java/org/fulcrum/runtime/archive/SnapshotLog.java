package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.operator.Archive;

/**
 * The snapshots of the last 6 h, on the disk of an archivist. A line has the times from and until which the snapshot
 * applies, and the packed snapshot. Larger snapshots are stored less often, so that 6 h always fit. One thread may add
 * snapshots; all threads may read.
 */
final class SnapshotLog {

    private static final long MAX_BYTES = 64L * 1024 * 1024;
    private static final Pattern TIMES = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18}) ");

    private final LineFiles files;
    private long lastMillis;
    private long intervalMillis;

    SnapshotLog(Path stateDirectory) {
        files = new LineFiles(
                stateDirectory.resolve("snapshots"), "fulcrum-snapshots 1", Archive.SNAPSHOT_AGE, MAX_BYTES);
    }

    boolean isDue(long nowMillis) {
        return Math.abs(nowMillis - lastMillis) >= intervalMillis;
    }

    void add(StoredSnapshot snapshot) {
        String packed = PackedJson.pack(snapshot);
        lastMillis = snapshot.timeMillis();
        intervalMillis = packed.length() * Archive.SNAPSHOT_AGE.toMillis() / (MAX_BYTES * 3 / 4);
        long untilMillis = lastMillis + intervalMillis + 3 * SampleLog.INTERVAL.toMillis();
        files.append(lastMillis + " " + untilMillis + " " + packed, lastMillis);
    }

    void removeOld(long nowMillis) {
        files.removeOld(nowMillis);
    }

    /** Returns the packed snapshot that applies at a time; empty if this node stored none then. */
    Optional<String> packedAt(long timeMillis) {
        return files.newestLines(timeMillis)
                .filter(line -> {
                    Matcher times = TIMES.matcher(line);
                    return times.lookingAt()
                            && Long.parseLong(times.group(1)) <= timeMillis
                            && timeMillis <= Long.parseLong(times.group(2));
                })
                .findFirst()
                .map(line -> line.substring(line.lastIndexOf(' ') + 1));
    }
}
