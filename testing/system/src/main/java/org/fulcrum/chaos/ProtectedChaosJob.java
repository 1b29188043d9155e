package org.fulcrum.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.lab.Lab;

/** A protected job that runs {@code files.py} on the volume of a lab. Thread-safe. */
final class ProtectedChaosJob {
    static final String LABEL = "files";

    private static final int STATUS = 7;

    /** A job that has not reported for this time is dead or frozen. */
    private static final long SILENCE_MILLIS = 1_500;

    /** $0 is the directory on the volume, and $1 is the directory that controls the job. */
    private static final String START = """
            install -d -o 61000 "$0" && cd "$0" && chown -R 61000 "$1" && chmod 755 "$1" && umask 22 &&
              setpriv --reuid 61000 --regid 61000 --clear-groups setsid -f sh -c \\
                'exec fulcrum run --protect 3s --protect-except "$0" -- /usr/bin/python3 -I "$0/files.py" "$0" >out 2>&1' "$1" </dev/null >/dev/null 2>&1
            """;

    private static final String COMPARE = """
            mkdir "$1/undisturbed" && cd "$1/undisturbed" && umask 22 || exit
            /usr/bin/python3 -I ../files.py "$(wc -l <"$0/numbers")" >out 2>&1
            list() { find "$1" -mindepth 1 -printf '%P %y %m\\n' | sort; }
            { diff -r . "$0"; diff <(list .) <(list "$0"); } | head -n 20
            """;

    private final Lab lab;
    private final Path control;
    private final String directory;
    private final String id;

    /** Starts the job, and waits for its first report. */
    ProtectedChaosJob(Lab lab, String home) throws IOException {
        this.lab = lab;
        control = Files.createTempDirectory(lab.stateDirectory(), LABEL);
        directory = "/mnt/" + control.getFileName();
        try (InputStream script = Objects.requireNonNull(ProtectedChaosJob.class.getResourceAsStream("files.py"))) {
            Files.copy(script, control.resolve("files.py"));
        }
        Files.createFile(control.resolve("trace"));
        lab.exec(home, "sh", "-c", START, directory, control.toString()).requireSuccess();
        ChaosLab.await(
                "a protected job starts",
                () -> trace().jobId().isPresent(),
                () -> lab.exec(home, "cat", directory + "/out").text());
        id = trace().jobId().orElseThrow();
    }

    String id() {
        return id;
    }

    private CopyTrace trace() {
        try {
            String text = Files.readString(control.resolve("trace"));
            return new CopyTrace(
                    text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the node on which the job runs now. */
    Optional<String> node() {
        boolean runs =
                System.currentTimeMillis() - control.resolve("trace").toFile().lastModified() < SILENCE_MILLIS;
        return runs ? trace().lastNode() : Optional.empty();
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
        tally.countRestarts(trace().copyCount() - 1);
        if (wasLostUnprotected(node)) {
            System.err.println("chaos: job " + id + " has died while it was reported as unprotected");
            trace().overlap()
                    .ifPresentOrElse(
                            wrong -> tally.addDivergence(LABEL, "job " + id + ": " + wrong),
                            () -> tally.countLostWithHost(LABEL));
            return;
        }
        Files.createFile(control.resolve("end"));
        Lab.CommandResult end = lab.exec(node, ChaosLab.NODE_TIMEOUT, "fulcrum", "wait", id);
        Lab.CommandResult comparison = lab.exec(node, "bash", "-c", COMPARE, directory, control.toString());
        trace().overlap()
                .or(() -> Optional.of(comparison.errors() + comparison.text())
                        .filter(differences -> !differences.isEmpty()))
                .or(() -> Optional.of("`fulcrum wait` has received the status " + end.status() + " " + end.errors())
                        .filter(_ -> end.status() != STATUS))
                .ifPresentOrElse(
                        wrong -> tally.addDivergence(LABEL, "job " + id + ": " + wrong),
                        () -> tally.countCorrectRun(LABEL));
    }
}
