package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * The directories that a moved job has in its private scratch directories, and that also exist on its node. A Prolog
 * creates such a directory as the job's TMPDIR. The Epilog removes the node's version, and does not know the job's.
 *
 * @param twins the node's directories, each with the job's version
 */
record PrologDirectories(Map<String, String> twins) {
    private static final int MAX_DEPTH = 3;
    private static final int MAX_ENTRIES = 1_000;

    /** Compares the scratch directories of the node with their private versions. Follows no links. */
    static PrologDirectories of(Map<String, String> privateDirectories) {
        Map<String, String> twins = new LinkedHashMap<>();
        privateDirectories.forEach((shared, own) -> add(shared, own, 1, twins));
        return new PrologDirectories(twins);
    }

    /** Returns a test for the paths that differ from a job's TMPDIR only in the job's id. */
    static Predicate<String> ofOtherJobs(String temporary, String slurmId) {
        Matcher id = Pattern.compile("(.*\\D)" + Pattern.quote(slurmId) + "(?!\\d)([^/]*).*")
                .matcher(temporary);
        return id.matches()
                ? Pattern.compile(Pattern.quote(id.group(1)) + "(?!" + Pattern.quote(slurmId) + "(?!\\d))\\d+"
                                + Pattern.quote(id.group(2)))
                        .asMatchPredicate()
                : _ -> false;
    }

    private static void add(String ofNode, String ofJob, int depth, Map<String, String> twins) {
        for (String name : namesIn(ofJob).orElse(List.of())) {
            String entry = ofJob + "/" + name;
            String twin = ofNode + "/" + name;
            if (twins.size() < MAX_ENTRIES && isDirectory(entry) && isDirectory(twin)) {
                twins.put(twin, entry);
                if (depth < MAX_DEPTH) {
                    add(twin, entry, depth + 1, twins);
                }
            }
        }
    }

    private static boolean isDirectory(String path) {
        return FileStatus.of(RUNTIME, path)
                .filter(status -> status.type() == S_IFDIR)
                .isPresent();
    }

    private static Optional<List<String>> namesIn(String path) {
        try (PinnedFile directory = PinnedFile.findDirectory(RUNTIME, path)) {
            return directory.list(MAX_ENTRIES);
        }
    }

    /** Returns the job's versions of the directories that the node no longer has. */
    List<String> removable() {
        return twins.entrySet().stream()
                .filter(twin -> Files.notExists(ProcFs.file(twin.getKey()), LinkOption.NOFOLLOW_LINKS))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the places of the private directories that have no entries. */
    static List<String> emptyOnes(Map<String, String> privateDirectories) {
        return privateDirectories.values().stream()
                .filter(path -> namesIn(path).filter(List::isEmpty).isPresent())
                .map(FileCalls::parent)
                .toList();
    }
}
