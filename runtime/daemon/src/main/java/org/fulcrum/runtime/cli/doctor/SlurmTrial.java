package org.fulcrum.runtime.cli.doctor;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Submits small jobs for this node: one that migrates, and one that runs a step in a job network. */
record SlurmTrial(String node, Path socket) {
    private static final String CHECK = "slurm";
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_NANOS = 500_000_000;

    Diagnosis run() {
        try {
            String id =
                    SlurmController.INSTALLED.submitTrial(node, "FULCRUM_NETWORK=off", "/dev/null", "sleep 240; true");
            try {
                return move(id);
            } finally {
                SlurmController.INSTALLED.cancel(id);
            }
        } catch (IOException e) {
            return Level.ERROR.of(
                    CHECK,
                    "cannot try a move: " + Failures.describe(e),
                    "run this as root on a Slurm node whose daemon is running");
        }
    }

    /** Runs srun against the Slurm that a job network contains. The job's output is in {@code directory}. */
    Diagnosis runStep(Path directory, Level ofFailure) {
        Path output = directory.resolve("doctor-step.out");
        try {
            String id = SlurmController.INSTALLED.submitTrial(
                    node, "FULCRUM_NETWORK=on", output.toString(), "test -n \"$FULCRUM_SLURM_DIRECTORY\" && srun true");
            try {
                String state =
                        await(id, SlurmJob::isOver).map(SlurmJob::waitsFor).orElse("unknown");
                return state.equals("COMPLETED")
                        ? Diagnosis.ok(CHECK, "the trial job " + id + " has run a step in a job network")
                        : ofFailure.of(
                                CHECK,
                                "the trial job " + id + " has run no step in a job network: "
                                        + KernelFiles.read(output)
                                                .lines()
                                                .findFirst()
                                                .orElse(state),
                                "follow docs/administrators/job-networks.md");
            } finally {
                SlurmController.INSTALLED.cancel(id);
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            return ofFailure.of(CHECK, "cannot try a job network: " + Failures.describe(e), "run this as root");
        }
    }

    /** Returns the job when it fulfils a condition, or after 60 s. */
    private static Optional<SlurmJob> await(String id, Predicate<SlurmJob> condition) throws IOException {
        long deadline = System.nanoTime() + START_NANOS;
        Optional<SlurmJob> job;
        do {
            LockSupport.parkNanos(POLL_NANOS);
            job = SlurmController.INSTALLED.job(id);
        } while (job.filter(condition.negate()).isPresent() && System.nanoTime() - deadline < 0);
        return job;
    }

    private Diagnosis move(String id) throws IOException {
        Optional<SlurmJob> job = await(id, found -> !found.isPending());
        if (job.filter(SlurmJob::isRunning).isEmpty()) {
            return Level.WARNING.of(
                    CHECK,
                    "the trial job " + id + " does not run after 60 s: "
                            + job.map(SlurmJob::waitsFor).orElse("unknown"),
                    "try again when this node and another one have an idle CPU");
        }
        JsonObject answer = migrate(id);
        for (int attempt = 0; attempt < 10 && new JsonPrimitive("unknown-job").equals(answer.get("code")); attempt++) {
            LockSupport.parkNanos(POLL_NANOS); // the script is still starting
            answer = migrate(id);
        }
        String text = answer.has("result")
                ? answer.getAsJsonObject("result").get("text").getAsString()
                : answer.get("message").getAsString();
        return answer.get("ok").getAsBoolean()
                ? Diagnosis.ok(CHECK, "the trial job " + id + " " + text)
                : Level.ERROR.of(
                        CHECK,
                        "the trial job " + id + " has not moved: " + text,
                        "follow docs/administrators/slurm.md");
    }

    private JsonObject migrate(String id) throws IOException {
        JsonObject request = new JsonObject();
        request.addProperty("verb", "job-migrate");
        request.addProperty("job", Job.SLURM_PREFIX + id);
        request.addProperty("to", "best");
        try (LocalClient client = LocalClient.connect(socket)) {
            return client.ask(request, _ -> {});
        }
    }
}
