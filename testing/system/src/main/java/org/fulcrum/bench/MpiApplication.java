package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/**
 * An MPI program of Debian that was not written for Fulcrum. It runs in the directory of {@link MpiPrograms}.
 *
 * @param words command line
 * @param resultPattern its first group matches the results that do not depend on time
 * @param errorPattern matches reports of wrong results
 */
record MpiApplication(String name, List<String> words, Pattern resultPattern, Pattern errorPattern) {
    static final MpiApplication NETPIPE = new MpiApplication(
            "NetPIPE",
            List.of("NPopenmpi", "-i", "-u", "4194304", "-o", "/dev/null"),
            Pattern.compile("(\\d+ bytes) .*Integrity check passed"),
            Pattern.compile("(?i)failed|error"));
    static final MpiApplication HPCC = new MpiApplication(
            "hpcc", List.of("hpcc"), Pattern.compile("(PASSED|Success=1)"), Pattern.compile("FAILED|Success=0"));

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String HPCC_RESULTS = "hpccoutf.txt";

    /** Melts a crystal with this number of cells per edge. Each cell has four atoms. */
    static MpiApplication lammps(int cells, int steps) {
        return new MpiApplication(
                "LAMMPS with %,d atoms".formatted(4 * cells * cells * cells),
                List.of("lmp -in melt.lammps -log none -var cells %d -var steps %d"
                        .formatted(cells, steps)
                        .split(" ")),
                Pattern.compile("(?m)^( *\\d+(?: +-?[0-9.]+){5}) *$"),
                Pattern.compile("ERROR"));
    }

    static Path directory(Lab lab) {
        return lab.stateDirectory().resolve("mpi");
    }

    /** Starts a rank on each slot of the hosts. */
    MpiJob start(Lab lab, String hosts) throws IOException {
        Files.deleteIfExists(directory(lab).resolve(HPCC_RESULTS));
        List<String> arguments =
                new ArrayList<>(List.of("--host", hosts, "-wdir", directory(lab).toString()));
        arguments.addAll(words);
        return new MpiJob(lab, TIMEOUT, words.getFirst(), arguments);
    }

    /**
     * Waits for the end of a job. Fails if the job has no results, if it reports wrong ones, or if a move has failed.
     */
    List<String> awaitResults(Lab lab, MpiJob job) throws IOException {
        CommandResult ended = job.end();
        StringBuilder output = new StringBuilder(ended.text()).append(ended.errors());
        Path file = directory(lab).resolve(HPCC_RESULTS);
        output.append(Files.exists(file) ? Files.readString(file) : "");
        List<String> results = resultsIn(output);
        if (ended.status() != 0
                || results.isEmpty()
                || errorPattern.matcher(output).find()) {
            throw new IOException(name + " ended with status " + ended.status() + ": " + output);
        }
        if (!job.failures().isEmpty()) {
            throw new IOException("moves failed: " + job.failures());
        }
        return results;
    }

    List<String> resultsIn(CharSequence output) {
        return resultPattern
                .matcher(output)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    void requireEqual(List<String> results, List<String> unmovedResults) throws IOException {
        if (!results.equals(unmovedResults)) {
            throw new IOException(name + " has other results when its ranks are moved: " + results + "; without moves: "
                    + unmovedResults);
        }
    }
}
