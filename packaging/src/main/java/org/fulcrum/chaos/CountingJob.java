package org.fulcrum.chaos;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;

/**
 * A job that appends the numbers from 1 to a shared file. Each number passes through a file in /tmp, a new process and
 * a pipe. So a second copy of the job, or a lost part, shows in that file.
 */
final class CountingJob {
    private static final int STATUS = 7;
    private static final String SCRIPT = """
        exec 7>lock; flock 7; last=$(mktemp); echo 0 >$last; echo $FULCRUM_JOB >id
        until [ -e end ]; do read n <$last; expr $n + 1 | tee $last; sleep 0.1; done | cat >>numbers
        flock -n lock echo the lock is gone; rm $last; exit 7
        """;

    private final Lab lab;
    private final Path directory;
    private final String id;
    private String home;

    /** Starts the job. Each job has a user of its own, so that it takes no files of other jobs along. */
    CountingJob(Lab lab, String home, int uid) {
        this.lab = lab;
        this.home = home;
        directory = lab.stateDirectory().resolve("job" + uid);
        lab.exec(
                        home,
                        "sh",
                        "-c",
                        "install -d -o $1 $0; cd $0; setpriv --reuid $1 --regid $1 --clear-groups setsid -f fulcrum run -- bash -c \"$2\" </dev/null >>errors 2>&1",
                        directory.toString(),
                        Integer.toString(uid),
                        SCRIPT)
                .requireSuccess();
        awaitProgress();
        id = lines("id").getFirst();
    }

    private List<String> lines(String name) {
        try {
            return Files.exists(directory.resolve(name)) ? Files.readAllLines(directory.resolve(name)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    void awaitProgress() {
        int before = lines("numbers").size();
        ChaosLab.await(
                "the job in " + directory + " counts", () -> lines("numbers").size() > before, () -> lines("errors"));
    }

    /** Waits until the job is listed with a state and a home. */
    void await(String state, String node) {
        Supplier<List<String>> listed = () -> lab.json(node, "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("id").getAsString().equals(id))
                .map(job -> job.get("state").getAsString() + " on "
                        + job.get("home").getAsString())
                .toList();
        ChaosLab.await(
                "job " + id + " is " + state + " on " + node,
                () -> listed.get().contains(state + " on " + node),
                listed::get);
        home = node;
    }

    /** Lets the job end. Returns what is wrong with its result. */
    Optional<String> finish() {
        lab.exec(home, "touch", directory.resolve("end").toString()).requireSuccess();
        int status = lab.exec(home, ChaosLab.END_TIMEOUT, "fulcrum", "wait", id).status();
        return status == STATUS ? wrongOutput() : Optional.of("job " + id + " has ended with status " + status);
    }

    Optional<String> wrongOutput() {
        List<String> numbers = lines("numbers");
        return Stream.concat(
                        lines("errors").stream(),
                        IntStream.rangeClosed(1, numbers.size())
                                .filter(n -> !numbers.get(n - 1).equals(Integer.toString(n)))
                                .mapToObj(n -> "line " + n + " is " + numbers.get(n - 1)))
                .findFirst()
                .map(text -> "job " + id + ": " + text);
    }
}
