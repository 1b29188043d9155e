package org.fulcrum.chaos;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * The reports that all copies of a protected job have appended to one file. Each line has the job, the node, the copy,
 * and a number.
 */
record CopyTrace(List<String> lines) {

    /** Returns the id of the job; empty before its first report. */
    Optional<String> jobId() {
        return lines.stream().findFirst().map(line -> line.split(" ")[0]);
    }

    /** Returns the node of the last report. */
    Optional<String> lastNode() {
        return lines.reversed().stream().findFirst().map(line -> line.split(" ")[1]);
    }

    private static String copyOf(String line) {
        return line.substring(0, line.lastIndexOf(' '));
    }

    /** Returns the number of copies that have reported. */
    int copyCount() {
        return (int) lines.stream().map(CopyTrace::copyOf).distinct().count();
    }

    /** Returns the number of reports of the copy that has reported last. */
    long lastCopyReportCount() {
        return lines.reversed().stream()
                .takeWhile(line -> copyOf(line).equals(copyOf(lines.getLast())))
                .count();
    }

    /**
     * Returns the number of checkpoints from which the job has restarted. Copies of one checkpoint begin with the same
     * number.
     */
    int usedCheckpointCount() {
        Map<String, String> firstNumbers = new LinkedHashMap<>();
        lines.forEach(line -> firstNumbers.putIfAbsent(copyOf(line), line.substring(line.lastIndexOf(' '))));
        return (int) firstNumbers.values().stream().skip(1).distinct().count();
    }

    /** Returns a report of a copy that has run after the start of a later copy. */
    Optional<String> overlap() {
        SequencedSet<String> copies = new LinkedHashSet<>();
        // A restarted copy repeats a line if its checkpoint has come between the making of that line and the write.
        for (String line : new LinkedHashSet<>(lines)) {
            if (!copies.add(copyOf(line)) && !copies.getLast().equals(copyOf(line))) {
                return Optional.of("two copies: `" + line + "` follows a report of `" + copies.getLast() + "`");
            }
        }
        return Optional.empty();
    }
}
