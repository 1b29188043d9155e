package org.fulcrum.chaos;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;

/**
 * A job that checks itself and counts in a shared file, as {@link JobKind} describes. A second copy of the job, or a
 * lost part, shows in that file. All jobs have the same user, so a move must distinguish their scratch files.
 */
final class ChaosJob {
    private static final int STATUS = 7;

    /** The user nobody. Apptainer needs an account. */
    private static final int UID = 65_534;

    /**
     * The caller stores the status of the job's first process, or of its stub. $1 is the job's command, and $2 has
     * options.
     */
    private static final String CALLER = """
        fulcrum run $2 -- sh -c "echo \\$FULCRUM_JOB >id; export PATH=/usr/bin:/bin LC_ALL=C; $1" >>errors 2>&1
        echo $? >status
        """;

    private static final String START = """
        chown -R "$1" "$0" && chmod 755 "$0" && cd "$0" &&
        setpriv --reuid "$1" --regid "$1" --clear-groups setsid -f bash -c "$2" caller "$3" "$4" </dev/null >/dev/null 2>&1
        """;

    private static final String COMPARE_SCRATCH = """
        read -r scratch <"$0/scratch" && cd "$scratch" &&
        grep -r '' . | LC_ALL=C sort | diff "$0/scratch-content" - | head -n 9 && rm -r "$scratch"
        """;

    private final Lab lab;
    private final JobKind kind;
    private final Path directory;
    private final String id;
    private final String firstHome;
    private String home;
    private boolean hasCaller = true;

    /** Starts the job, and waits for its first number. {@code setup} has shell commands that precede its script. */
    ChaosJob(Lab lab, JobKind kind, String home, String setup) throws IOException {
        this.lab = lab;
        this.kind = kind;
        this.home = home;
        firstHome = home;
        directory = Files.createTempDirectory(lab.stateDirectory(), kind.label());
        String command = setup + "exec " + kind.install(directory);
        String options = kind == JobKind.RING ? "--nodes " + String.join(",", Chaos.NODES) : "";
        lab.exec(home, "sh", "-c", START, directory.toString(), Integer.toString(UID), CALLER, command, options)
                .requireSuccess();
        awaitProgress();
        if (lines("numbers").isEmpty()) {
            throw new IOException("a job of the kind " + kind.label() + " has not started: " + errors());
        }
        id = lines("id").getFirst();
    }

    /** Returns the complete lines of a file. The job may be writing a further line. */
    private List<String> lines(String name) {
        try {
            Path file = directory.resolve(name);
            String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JobKind kind() {
        return kind;
    }

    /** Notes that a node has lost its power, and with it the callers and scratch files of the jobs started there. */
    void notePowerCut(String node) {
        hasCaller &= !node.equals(firstHome);
    }

    String home() {
        return home;
    }

    /** Orders a move, and returns the cause of its failure. */
    Optional<String> move(String target) {
        try {
            JsonObject answer = LabNode.of(lab, home).migrateJob(id, target);
            if (!answer.has("result")
                    || !new JsonPrimitive("moved")
                            .equals(answer.getAsJsonObject("result").get("outcome"))) {
                return Optional.of(answer.toString());
            }
            home = target;
            return Optional.empty();
        } catch (RuntimeException homeIsOff) {
            return Optional.of(homeIsOff.toString());
        }
    }

    /**
     * Lets a node order the move of a part, and returns the cause of a failure. A part has the name of its first node.
     */
    Optional<String> movePart(String orderingNode, String part, String target) {
        return order(orderingNode, "migrate", "--job", id + "/" + part, target);
    }

    /** Waits until all parts run, and returns their homes in the order of {@link Chaos#NODES}. */
    List<String> awaitRunningParts() {
        List<JsonObject> parts = new ArrayList<>();
        ChaosLab.await(
                "all parts of job " + id + " run",
                () -> {
                    parts.clear();
                    rows(home)
                            .flatMap(job -> job.getAsJsonArray("parts").asList().stream())
                            .map(JsonElement::getAsJsonObject)
                            .forEach(parts::add);
                    return parts.stream()
                                    .filter(part ->
                                            part.get("state").getAsString().equals("running"))
                                    .count()
                            == Chaos.NODES.size();
                },
                () -> parts + " and the errors " + errors());
        return parts.stream().map(part -> part.get("home").getAsString()).toList();
    }

    /** Orders the hibernation of the job, and returns the cause of its failure. */
    Optional<String> hibernate() {
        return order(home, "hibernate", id);
    }

    /** Orders a stored job to resume, and returns the cause of a failure. */
    Optional<String> resume(String target) {
        Optional<String> failure = order(target, "resume", id, target);
        home = failure.isEmpty() ? target : home;
        return failure;
    }

    private Optional<String> order(String node, String... words) {
        Lab.CommandResult result = lab.fulcrum(node, words);
        return Optional.of(result.errors()).filter(_ -> result.status() != 0);
    }

    /** Waits until the job has written a further number, or an error. */
    void awaitProgress() {
        int before = lines("numbers").size();
        ChaosLab.await(
                "the job in " + directory + " counts",
                () -> lines("numbers").size() > before || !errors().isEmpty(),
                () -> before + " numbers, and the caller's status " + lines("status"));
    }

    /** Waits until the job is listed with a state and a home. */
    void await(String state, String node) {
        awaitListed(node, state + " on " + node);
        home = node;
    }

    /** Waits until a node lists the job as stored. */
    void awaitStored(String node) {
        awaitListed(node, "stored on ");
    }

    private Stream<JsonObject> rows(String node) {
        return lab.json(node, "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("id").getAsString().equals(id));
    }

    private void awaitListed(String node, String expected) {
        Supplier<List<String>> listed = () -> rows(node)
                .map(job -> job.get("state").getAsString() + " on "
                        + job.get("home").getAsString())
                .toList();
        ChaosLab.await("job " + id + " is " + expected, () -> listed.get().contains(expected), listed::get);
    }

    /** Lets the job end, and counts its result. */
    void finish(Tally tally) {
        lab.exec(home, "touch", directory.resolve("end").toString()).requireSuccess();
        wrongResult()
                .ifPresentOrElse(
                        wrong -> tally.addDivergence(kind.label(), wrong), () -> tally.countCorrectRun(kind.label()));
    }

    /** Waits for the end of the job. */
    private Optional<String> wrongResult() {
        int status = lab.exec(home, ChaosLab.END_TIMEOUT, "fulcrum", "wait", id).status();
        return wrongOutput()
                .or(() -> wrongStatus("`fulcrum wait`", Integer.toString(status)))
                .or(this::wrongScratchFiles)
                .or(this::wrongStatusAtCaller);
    }

    private Optional<String> wrongStatus(String receiver, String status) {
        return status.equals(Integer.toString(STATUS))
                ? Optional.empty()
                : Optional.of("job " + id + ": " + receiver + " has received the status " + status);
    }

    /** Compares the scratch files at the first home with those that the job had at its end. */
    private Optional<String> wrongScratchFiles() {
        if (kind != JobKind.ARRAY || !hasCaller) {
            return Optional.empty();
        }
        Lab.CommandResult result = lab.exec(firstHome, "sh", "-c", COMPARE_SCRATCH, directory.toString());
        String differences = result.errors() + result.text();
        return result.status() == 0 && differences.isEmpty()
                ? Optional.empty()
                : Optional.of("job " + id + ": the scratch files on " + firstHome + " differ: " + differences);
    }

    private Optional<String> wrongStatusAtCaller() {
        if (!hasCaller) {
            return Optional.empty();
        }
        ChaosLab.await(
                "the caller of job " + id + " gets a status",
                () -> !lines("status").isEmpty(),
                () -> errors());
        return wrongStatus("the caller", lines("status").getFirst());
    }

    /** Returns the job's errors, or its first wrong number. */
    Optional<String> wrongOutput() {
        List<String> errors = errors();
        if (!errors.isEmpty()) {
            return Optional.of("job " + id + ": " + String.join("\n  ", errors));
        }
        List<String> numbers = lines("numbers");
        return IntStream.rangeClosed(1, numbers.size())
                .filter(n -> !numbers.get(n - 1).equals(Integer.toString(n)))
                .mapToObj(n -> "job " + id + ": line " + n + " is " + numbers.get(n - 1))
                .findFirst();
    }

    /** A job network warns at its start if pasta is not installed. No job of a chaos run needs pasta. */
    private List<String> errors() {
        return lines("errors").stream()
                .filter(line -> !line.contains("install pasta")
                        && !(kind == JobKind.CLIENT && line.startsWith("fulcrum: the connection to")))
                .toList();
    }
}
