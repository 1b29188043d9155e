package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;
import org.fulcrum.lab.Waits;

/** A lab in which the test programs for Open MPI are installed. */
public record MpiLab(Lab lab) {
    /** Number of messages for the program {@code exchange}: more than it can send before the test ends it. */
    public static final String MANY_MESSAGES = "100000000";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Installs the programs in a running lab. */
    public static MpiLab on(Lab lab) {
        try {
            MpiPrograms.compile(lab.stateDirectory().resolve("mpi"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new MpiLab(lab);
    }

    public LabNode firstNode() {
        return LabNode.of(lab, "n1");
    }

    /** Returns the path of a program, which is the same on all nodes. */
    public String path(String program) {
        return lab.stateDirectory().resolve("mpi").resolve(program).toString();
    }

    /**
     * Starts a job whose ranks can be moved between these nodes.
     *
     * @param program part of the command line that identifies the ranks
     * @param words arguments of {@code fulcrum mpirun}
     */
    public MpiJob startJob(List<String> nodes, String program, List<String> words) {
        return new MpiJob(lab, nodes, TIMEOUT, program, words);
    }

    /** Returns the name of a rank's process in commands. */
    static String keyOf(JsonObject rank) {
        return rank.get("home").getAsString() + ":" + rank.get("pid").getAsString();
    }

    /** Waits until {@code explain --json} has figures about the job of a rank, and a wanted decision. */
    JsonObject awaitStatus(String process, Predicate<String> isWantedDecision) {
        AtomicReference<JsonObject> status = new AtomicReference<>(new JsonObject());
        BooleanSupplier isWanted = () -> {
            JsonElement answer = JsonParser.parseString(
                    lab.fulcrum("n1", "explain", process, "--json").text());
            if (!(answer instanceof JsonObject verdict) || !verdict.has("mpiJobs")) {
                return false;
            }
            JsonObject job = verdict.getAsJsonArray("mpiJobs").get(0).getAsJsonObject();
            status.set(job);
            return !job.getAsJsonArray("ranks").isEmpty()
                    && isWantedDecision.test(job.get("decision").getAsString());
        };
        Waits.until("the planner of " + process + " decides", TIMEOUT, isWanted, status::get);
        return Objects.requireNonNull(status.get());
    }

    public void until(String what, BooleanSupplier condition) {
        Waits.until(what, TIMEOUT, condition, () -> firstNode().processes());
    }

    /**
     * Ends a job of the program {@code exchange}. Checks that all messages arrived correctly and that each rank was
     * moved at least once.
     */
    public static void assertFinishesCorrectly(MpiJob job, int ranks) {
        job.requestEnd();
        CommandResult result = job.end();
        assertTrue(result.requireSuccess().contains(" errors=0\n"), () -> result.text() + result.errors());
        assertEquals(List.of(), job.failures());
        assertEquals(ranks, job.moves().size(), () -> "not all ranks were moved: " + job.moves());
    }
}
