package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.agent.FileCalls;

/**
 * The directories that a moved job has in its private scratch directories, and that also exist on its node. A Prolog
 * creates such a directory as the job's TMPDIR. The Epilog removes the node's version, and does not know the job's.
 *
 * @param twins the node's directories, each with the job's version
 */
record PrologDirectories(Map<Path, Path> twins) {
    private static final int MAX_DEPTH = 3;
    private static final int MAX_ENTRIES = 1_000;

    /** Compares the scratch directories of the node with their private versions. Follows no links. */
    static PrologDirectories of(Map<String, String> privateDirectories) {
        Map<Path, Path> twins = new LinkedHashMap<>();
        privateDirectories.forEach((shared, own) -> add(Path.of(shared), Path.of(own), 1, twins));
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

    private static void add(Path ofNode, Path ofJob, int depth, Map<Path, Path> twins) {
        for (Path entry : entries(ofJob)) {
            Path twin = ofNode.resolve(ofJob.relativize(entry));
            if (twins.size() < MAX_ENTRIES
                    && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                    && Files.isDirectory(twin, LinkOption.NOFOLLOW_LINKS)) {
                twins.put(twin, entry);
                if (depth < MAX_DEPTH) {
                    add(twin, entry, depth + 1, twins);
                }
            }
        }
    }

    private static List<Path> entries(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.limit(MAX_ENTRIES).toList();
        } catch (IOException | UncheckedIOException removed) {
            return List.of();
        }
    }

    /** Returns the job's versions of the directories that the node no longer has. */
    List<String> removable() {
        return twins.entrySet().stream()
                .filter(twin -> Files.notExists(twin.getKey(), LinkOption.NOFOLLOW_LINKS))
                .map(twin -> twin.getValue().toString())
                .toList();
    }

    /** Returns the places of the private directories that have no entries. */
    static List<String> emptyOnes(Map<String, String> privateDirectories) {
        return privateDirectories.values().stream()
                .filter(path -> isEmpty(Path.of(path)))
                .map(FileCalls::parent)
                .toList();
    }

    private static boolean isEmpty(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.findAny().isEmpty();
        } catch (IOException | UncheckedIOException unreadable) {
            return false;
        }
    }
}
