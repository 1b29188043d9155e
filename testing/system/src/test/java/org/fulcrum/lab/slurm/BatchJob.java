package org.fulcrum.lab.slurm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** A script that the user nobody submits for n1, in a directory that all nodes share. */
final class BatchJob implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Commands with which a script reports that it can be moved, and then waits for {@link #resume}. */
    static final String PAUSE = "touch ready; until [ -e go ]; do sleep 0.05; done; ";

    private final Lab lab;
    private final Path directory;
    private final String id;

    /**
     * Returns when the script has created the file {@code ready}. Each start adds a line to the file {@code starts}.
     */
    BatchJob(Lab lab, String options, String script) throws IOException {
        this.lab = lab;
        directory = Files.createTempDirectory(lab.stateDirectory(), "job");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        int header = script.startsWith("#FULCRUM --") ? script.indexOf('\n') + 1 : 0; // must precede all commands
        Files.writeString(
                file("job.sh"),
                "#!/bin/bash -u\n" + script.substring(0, header) + "echo $SLURM_JOB_ID >>starts\n"
                        + script.substring(header) + "\n");
        submit("-w n1 -J trial -o out -e err " + options + " job.sh");
        await("ready");
        id = text("starts");
    }

    /** Runs sbatch as the job's user and in its directory. Returns the id. */
    String submit(String arguments) {
        return shell(
                lab,
                "n3",
                "cd " + directory + "; setpriv --reuid=nobody --regid=nogroup --clear-groups sbatch --parsable "
                        + arguments);
    }

    static boolean machineHasCgroupV1() {
        return Files.exists(Path.of("/sys/fs/cgroup/freezer"));
    }

    static String shell(Lab lab, String node, String script) {
        return lab.exec(node, TIMEOUT, "sh", "-c", script).requireSuccess().strip();
    }

    String id() {
        return id;
    }

    /** Returns the name of the job in commands of Fulcrum. */
    String name() {
        return "slurm/" + id;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Returns the text of a file in the job's directory; empty if there is none. */
    String text(String name) {
        try {
            return Files.exists(file(name)) ? Files.readString(file(name)).strip() : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void await(String name) {
        Waits.until("the job creates " + name, TIMEOUT, () -> Files.exists(file(name)), () -> text("err"));
    }

    /** Returns fields of {@code squeue --Format}, separated by spaces. */
    String field(String... names) {
        String format = Stream.of(names).map(name -> name + ":@").collect(Collectors.joining(","));
        String[] values =
                shell(lab, "n3", "squeue -h -t all -j " + id + " -O " + format).split("@", -1);
        // Older releases print the status of wait(2).
        int code = List.of(names).indexOf("exit_code");
        if (code >= 0 && code < values.length && values[code].matches("\\d+")) {
            int status = Integer.parseInt(values[code]);
            values[code] = (status >> 8) + ":" + (status & 0x7f);
        }
        return String.join(" ", values).strip();
    }

    void awaitFields(String expected, String... names) {
        Waits.until(
                "Slurm shows " + expected,
                TIMEOUT,
                () -> field(names).equals(expected),
                () -> field(names) + " " + text("err"));
    }

    /** Waits until the job is in an allocation, and no handover is under way. */
    void awaitSettled() {
        Waits.until(
                "the handover ends",
                TIMEOUT,
                () -> field("State", "admin_comment").matches("RUNNING (\\(null\\)|.*state=running.*)?|RUNNING"),
                () -> field("State", "Reason", "admin_comment"));
    }

    Lab.CommandResult migrate(String node) {
        return lab.exec("n3", TIMEOUT, "fulcrum", "migrate", "--job", name(), node);
    }

    /** Lets the script continue after {@link #PAUSE}. */
    void resume() throws IOException {
        Files.writeString(file("go"), "");
    }

    /** Cancels the job, and waits until its node is free. */
    @Override
    public void close() {
        shell(lab, "n3", "scancel -Q " + id + "; while squeue -h -o %A | grep -qx " + id + "; do sleep 0.2; done");
    }
}
