package org.fulcrum.lab.job;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** A script that the user nobody runs as a job on n1, in a directory that all nodes share. */
final class ScriptJob implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Commands with which a script reports that it can be moved, and then waits for {@link #finish}. */
    static final String PAUSE = "touch ready; until [ -e go ]; do sleep 0.05; done; ";

    private final Lab lab;
    private final Path directory;
    private final Process caller;
    private final String id;

    ScriptJob(Lab lab, String script) throws IOException {
        this(lab, "exec $JOB >out 2>&1", script);
    }

    /**
     * Starts a shell that calls the job as {@code $JOB}. Returns when the script has created the file {@code ready}.
     */
    ScriptJob(Lab lab, String call, String script) throws IOException {
        this(lab, "here", call, script);
    }

    /** Also sets the option {@code --home}, or {@code --nodes} if the text begins with that. */
    ScriptJob(Lab lab, String home, String call, String script) throws IOException {
        this.lab = lab;
        directory = Files.createTempDirectory(lab.stateDirectory(), "job");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(file("job.sh"), script);
        for (String program : List.of("holdings.py", "copies.py", "scratch_steps.py", "large_files.py", "ring.py")) {
            try (InputStream source = Objects.requireNonNull(ScriptJob.class.getResourceAsStream(program))) {
                Files.copy(source, file(program));
            }
        }
        String name = String.valueOf(directory.getFileName());
        caller = lab.startCommand(
                "n1",
                "setpriv",
                "--reuid=nobody",
                "--regid=nogroup",
                "--groups=users",
                "env",
                "--default-signal",
                "-C",
                directory.toString(),
                "JOB=fulcrum run " + (home.startsWith("--nodes") ? "" : "--home ") + home + " --name " + name
                        + " -- bash job.sh",
                "setsid",
                "-w",
                "bash",
                "-c",
                "exec </dev/null; " + call);
        await("ready");
        Waits.until(
                "n3 lists the job", TIMEOUT, () -> listed("n3", "name", name).isPresent());
        id = listed("n3", "name", name).orElseThrow().get("id").getAsString();
    }

    String id() {
        return id;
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
        Waits.until(
                "the job creates " + name, TIMEOUT, () -> Files.exists(file(name)), () -> text("out") + text("errors"));
    }

    private Optional<JsonObject> listed(String node, String key, String value) {
        return lab.json(node, "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> new JsonPrimitive(value).equals(job.get(key)))
                .findFirst();
    }

    String home() {
        return listed("n3", "id", id).orElseThrow().get("home").getAsString();
    }

    /** Waits until n3 lists the job with a state. */
    void awaitState(String state) {
        Waits.until(
                "the job is " + state,
                TIMEOUT,
                () -> listed("n3", "id", id)
                        .filter(job -> job.get("state").getAsString().equals(state))
                        .isPresent(),
                () -> listed("n3", "id", id));
    }

    Lab.CommandResult migrate(String... words) {
        return lab.exec(
                "n3",
                TIMEOUT,
                Stream.concat(Stream.of("fulcrum", "migrate", "--job", id), Stream.of(words))
                        .toArray(String[]::new));
    }

    /** Lets n3 run a verb for this job. */
    Lab.CommandResult order(String verb, String... words) {
        return lab.fulcrum(
                "n3", Stream.concat(Stream.of(verb, id), Stream.of(words)).toArray(String[]::new));
    }

    Lab.CommandResult explain(String node) {
        return lab.exec("n3", TIMEOUT, "fulcrum", "explain", "--job", id, node);
    }

    void moveTo(String node) {
        migrate(node).requireSuccess();
    }

    /** Migrates the job twice, stores it, and resumes it on n2. */
    void travel() {
        moveTo("n2");
        moveTo("n3");
        order("hibernate").requireSuccess();
        order("resume", "n2").requireSuccess();
    }

    /** Lets the script continue after {@link #PAUSE}. */
    void resume() throws IOException {
        Files.writeString(file("go"), "");
    }

    /** Lets the script continue, and returns the result of its caller. */
    Lab.CommandResult finish() throws IOException {
        resume();
        return callerResult();
    }

    Lab.CommandResult callerResult() {
        return Lab.awaitResult(caller, TIMEOUT);
    }

    @Override
    public void close() throws IOException {
        resume();
        caller.destroy();
    }
}
