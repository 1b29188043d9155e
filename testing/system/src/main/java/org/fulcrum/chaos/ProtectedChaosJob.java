package org.fulcrum.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;

/** A protected job that runs {@code files.py} on the volume of a lab. Thread-safe. */
final class ProtectedChaosJob {
    static final String LABEL = "files";

    private static final int STATUS = 7;

    /** The interval of the reports in {@code files.py}. */
    private static final long REPORT_MILLIS = 300;

    /** A job that has not reported for this time is dead or frozen. */
    private static final long SILENCE_MILLIS = 1_500;

    /** $0 is the directory on the volume, $1 is the directory that controls the job, and $2 has further options. */
    private static final String START = """
            install -d -o 61000 "$0" && cd "$0" && chown -R 61000 "$1" && chmod 755 "$1" && umask 22 &&
              setpriv --reuid 61000 --regid 61000 --clear-groups setsid -f sh -c \\
                'HOME=$0 exec fulcrum run $1 --protect 3s --protect-except "$0" -- /usr/bin/python3 -I "$0/files.py" "$0" >out 2>&1' "$1" "$2" </dev/null >/dev/null 2>&1
            """;

    /** $2 is the server's copy of $0. It tells a wrong file from a stale cache of the node. */
    private static final String COMPARE = """
            mkdir "$1/undisturbed" && cd "$1/undisturbed" && umask 22 || exit
            /usr/bin/python3 -I ../files.py "$(wc -l <"$0/numbers")" >out 2>&1
            list() { find "$1" -mindepth 1 -printf '%P %y %m\\n' | sort; }
            differences() { { diff -r . "$1"; diff <(list .) <(list "$1"); } | head -n 20 | grep .; }
            differences "$0" || exit 0
            cmp -l table "$0/table" |
              awk 'NR == 1 { first = $1 } { last = $1 } END { if (NR) print "table:", NR, "wrong bytes, from", first, "to", last }'
            echo "on the server:"; differences "$2" || echo "no difference"
            """;

    private final Lab lab;
    private final Path control;
    private final String directory;
    private final Path directoryOnServer;
    private final int partCount;
    private final String id;

    /** Starts the job with one part per home, and waits for its first checkpoint. */
    ProtectedChaosJob(Lab lab, GlusterVolume volume, List<String> homes) throws IOException {
        String home = homes.getFirst();
        partCount = homes.size();
        this.lab = lab;
        control = Files.createTempDirectory(lab.stateDirectory(), LABEL);
        directory = "/mnt/" + control.getFileName();
        directoryOnServer = volume.file(control.getFileName().toString());
        try (InputStream script = Objects.requireNonNull(ProtectedChaosJob.class.getResourceAsStream("files.py"))) {
            Files.copy(script, control.resolve("files.py"));
        }
        for (int part = 0; part < partCount; part++) {
            Files.createFile(traceFile(part));
        }
        lab.exec(
                        home,
                        "sh",
                        "-c",
                        START,
                        directory,
                        control.toString(),
                        partCount == 1 ? "" : "--nodes=" + String.join(",", homes))
                .requireSuccess();
        ChaosLab.await(
                "a protected job starts",
                () -> trace(0).jobId()
                        .filter(job -> lab.fulcrum(home, "jobs", job).text().contains("last checkpoint"))
                        .isPresent(),
                () -> lab.exec(home, "cat", directory + "/out").text());
        id = trace(0).jobId().orElseThrow();
    }

    String id() {
        return id;
    }

    /** Returns the end of the job's output and the names of its files, as the server has them. */
    String describeFiles(String node) {
        return lab.exec(node, "sh", "-c", "tail -n 20 $0/out; ls -lAR $0 | tail -n 60", directoryOnServer.toString())
                .text();
    }

    private Path traceFile(int part) {
        return control.resolve("trace" + part);
    }

    private Optional<String> overlap() {
        return IntStream.range(0, partCount)
                .boxed()
                .flatMap(part -> trace(part).overlap().stream())
                .findFirst();
    }

    private CopyTrace trace(int part) {
        try {
            String text = Files.readString(traceFile(part));
            return new CopyTrace(
                    text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns for how long the job has run since its latest start or restart, without its pauses. */
    long runMillis() {
        return trace(0).lastCopyReportCount() * REPORT_MILLIS;
    }

    /** Returns the nodes on which the job runs now; none unless all its parts run. */
    List<String> nodes() {
        List<String> nodes = IntStream.range(0, partCount)
                .filter(part ->
                        System.currentTimeMillis() - traceFile(part).toFile().lastModified() < SILENCE_MILLIS)
                .boxed()
                .flatMap(part -> trace(part).lastNode().stream())
                .toList();
        return nodes.size() == partCount ? nodes : List.of();
    }

    /**
     * Returns whether the job has died after a node had reported that it is unprotected. An error of the volume can
     * cause that.
     */
    boolean wasLostUnprotected(String node) {
        return lab.fulcrum(node, "jobs", "--state", "lost").text().contains(id)
                && lab.exec(
                                        node,
                                        "sh",
                                        "-c",
                                        "grep -q \"job $1 runs unprotected\" $0/n*/runtime*.log",
                                        lab.stateDirectory().toString(),
                                        id)
                                .status()
                        == 0;
    }

    /** Lets the job end, and compares its status, its output and its files with those of an undisturbed run. */
    void finish(String node, Tally tally) throws IOException {
        tally.countRestarts(trace(0).copyCount() - 1, trace(0).usedCheckpointCount());
        if (wasLostUnprotected(node)) {
            System.err.println("chaos: job " + id + " has died while it was reported as unprotected");
            overlap()
                    .ifPresentOrElse(
                            wrong -> tally.addDivergence(LABEL, "job " + id + ": " + wrong),
                            () -> tally.countLostWithHost(LABEL));
            return;
        }
        Files.createFile(control.resolve("end"));
        Lab.CommandResult end = lab.exec(node, ChaosLab.NODE_TIMEOUT, "fulcrum", "wait", id);
        Lab.CommandResult comparison =
                lab.exec(node, "bash", "-c", COMPARE, directory, control.toString(), directoryOnServer.toString());
        overlap()
                .or(() -> Optional.of(comparison.errors() + comparison.text())
                        .filter(differences -> !differences.isEmpty()))
                .or(() -> Optional.of("`fulcrum wait` has received the status " + end.status() + " " + end.errors())
                        .filter(_ -> end.status() != STATUS))
                .ifPresentOrElse(
                        wrong -> tally.addDivergence(LABEL, "job " + id + ": " + wrong),
                        () -> tally.countCorrectRun(LABEL));
    }
}
