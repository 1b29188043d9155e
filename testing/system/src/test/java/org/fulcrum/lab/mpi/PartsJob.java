package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/** A job that the user nobody starts on n1, in a directory that all nodes share. Another node gives the orders. */
final class PartsJob implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Sends numbered lines through the second part and back, until the file {@code go} exists. */
    static final String STREAM = """
   second=${FULCRUM_NODES#*,}
   { i=0; until [ -e go ]; do seq $((i + 1)) $((i + 2000)); i=$((i + 2000)); sleep 0.05; done; echo $i >sent; } |
     ssh ${second%%,*} cat | awk 'NR == 1 { system("touch ready") } $1 != NR { wrong++ } END { print NR, wrong + 0 }'
   """;

    private final Lab lab;
    private final String desk;
    private final Path directory;
    private final String id;

    /** Returns when the job is listed. {@code options} are those of {@code fulcrum run}. */
    PartsJob(Lab lab, String desk, String options, String script) throws IOException {
        this.lab = lab;
        this.desk = desk;
        directory = Files.createTempDirectory(lab.stateDirectory(), "job");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.writeString(
                directory.resolve("job.sh"),
                "export OMPI_MCA_mpi_yield_when_idle=1 OMPI_MCA_hwloc_base_binding_policy=none\n" + script);
        String name = String.valueOf(directory.getFileName());
        lab.exec(
                        "n1",
                        "setpriv",
                        "--reuid=nobody",
                        "--regid=nogroup",
                        "--clear-groups",
                        "env",
                        "--default-signal",
                        "-C",
                        directory.toString(),
                        "HOME=" + directory,
                        "bash",
                        "-c",
                        "setsid -f fulcrum run " + options + " --name " + name
                                + " -- bash job.sh >>out 2>>err </dev/null")
                .requireSuccess();
        Waits.until("the job is listed", TIMEOUT, () -> listed("name", name).isPresent(), () -> text("err"));
        id = listed("name", name).orElseThrow().get("id").getAsString();
    }

    /** Returns a script that runs {@code exchange} with a launcher, until the file {@code go} exists. */
    static String exchange(String launcher, Path programs) throws IOException {
        Files.setPosixFilePermissions(programs, PosixFilePermissions.fromString("rwxr-xr-x"));
        return "(until [ -e go ]; do sleep 0.2; done; pkill -USR1 -x exchange) &\n" + launcher + " "
                + programs.resolve("exchange") + " --messages " + MpiLab.MANY_MESSAGES + "\n";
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
            return Files.exists(directory.resolve(name))
                    ? Files.readString(directory.resolve(name)).strip()
                    : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitFile(String name) {
        Waits.until("the job creates " + name, TIMEOUT, () -> Files.exists(directory.resolve(name)), () -> text("err"));
    }

    void awaitText(String name, String part) {
        Waits.until(name + " has " + part, TIMEOUT, () -> text(name).contains(part), () -> text("out") + text("err"));
    }

    private Optional<JsonObject> listed(String key, String value) {
        return lab.json(desk, "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> new JsonPrimitive(value).equals(job.get(key)))
                .findFirst();
    }

    /** Returns the present node of each part. */
    List<String> homes() {
        return listed("id", id).orElseThrow().getAsJsonArray("parts").asList().stream()
                .map(part -> part.getAsJsonObject().get("home").getAsString())
                .toList();
    }

    void awaitState(String state) {
        Waits.until(
                "the job is " + state,
                TIMEOUT,
                () -> listed("id", id)
                        .filter(job -> job.get("state").getAsString().equals(state))
                        .isPresent(),
                () -> listed("id", id));
    }

    void awaitProtected() {
        Waits.until(
                "the job has a checkpoint",
                TIMEOUT,
                () -> listed("id", id)
                        .filter(job -> job.get("checkpoint").isJsonObject())
                        .isPresent(),
                () -> listed("id", id) + text("err"));
    }

    /** Writes a checkpoint. Repeats the order while the job is in a short-lived state. */
    void checkpoint() {
        Waits.untilNotBusy(TIMEOUT, () -> order("checkpoint", id)).requireSuccess();
    }

    Lab.CommandResult order(String... words) {
        return lab.exec(
                desk,
                TIMEOUT,
                Stream.concat(Stream.of("fulcrum"), Stream.of(words)).toArray(String[]::new));
    }

    /** Orders the move of a part, or with an empty name that of a job without parts. */
    Lab.CommandResult migrate(String part, String node) {
        return order("migrate", "--job", part.isEmpty() ? id : id + "/" + part, node);
    }

    CompletableFuture<Lab.CommandResult> startMove(String part, String node) {
        return CompletableFuture.supplyAsync(() -> migrate(part, node), Lab.OWN_THREAD);
    }

    /**
     * Moves a part, or with an empty name a job without parts. Repeats the order while the job is in a short-lived
     * state.
     */
    void move(String part, String node) {
        Waits.untilNotBusy(TIMEOUT, () -> migrate(part, node)).requireSuccess();
    }

    /** Lets the job end, and returns its output. */
    String finish() throws IOException {
        close();
        assertEquals(0, order("wait", id).status(), () -> text("out") + text("err"));
        return text("out");
    }

    /** Lets a job with {@link #STREAM} end, and checks that each line has come back once, and in order. */
    void assertStreamIsWhole() throws IOException {
        String output = finish();
        assertEquals(text("sent") + " 0", output);
    }

    /** Checks that no process and no network of any job remains. */
    static void assertNothingIsLeft(Lab lab, List<String> nodes) {
        for (String node : nodes) {
            Supplier<String> rest =
                    () -> lab.exec(node, "sh", "-c", "pgrep -lu nobody; pgrep -l 'fulcrum-(keeper|network)'")
                            .text();
            Waits.until(
                    node + " has nothing of a job", TIMEOUT, () -> rest.get().isEmpty(), rest::get);
        }
    }

    @Override
    public void close() throws IOException {
        Files.writeString(directory.resolve("go"), "");
    }
}
