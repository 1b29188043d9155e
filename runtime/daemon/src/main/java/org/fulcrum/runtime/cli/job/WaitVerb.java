package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.DurationConverter;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "wait",
        description = "Waits for the end of a job on any node of this site, and ends with the status of the job.",
        footer = {
            "",
            "The wait continues while the job moves or is stored, while its home does not answer, and while the local node restarts.",
            "Exit status: that of the job, or 128 plus its signal; 1 unknown job; 69 job lost, or status unknown;",
            "124 timeout. With several jobs, it is the first status that is not 0.",
            "Filters select the jobs that are running, or else the last one that has ended.",
            "",
            "Examples:",
            "  fulcrum wait j-k3v9x2mqa7fd",
            "  fulcrum wait 4711",
            "  fulcrum wait --me --timeout 5m"
        })
public final class WaitVerb extends Verb {
    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final long MAX_PAUSE_NANOS = 2_000_000_000;

    @Parameters(
            paramLabel = "JOB",
            arity = "0..*",
            description = "The jobs: ids, Slurm ids, names, PIDs of their processes, or all.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Max waiting time, such as 90s or 5m; 0 means no limit (default).")
    private Duration timeout = Duration.ZERO;

    private final long startNanos = System.nanoTime();
    private String shownNotice = "";
    private int firstFailure = ExitStatus.DONE;

    @Override
    protected int run(LocalClient node) throws IOException {
        Targets jobs = filter.usesWords(words) ? ProgramWords.resolve(this, node, words) : selected(node);
        // A pid names its job only while the process lives, so all jobs are found first.
        Map<String, JsonObject> answers = new HashMap<>();
        for (String job : jobs.names()) {
            answers.put(job, node.ask(ProgramWords.question(job), Verb::ignoreProgress));
        }
        node.close(); // a user has only 64 connections, and `fulcrum run` needs them
        forEach(jobs, job -> {
            int status = await(job, Objects.requireNonNull(answers.get(job)));
            firstFailure = firstFailure == ExitStatus.DONE ? status : firstFailure;
            return status;
        });
        return firstFailure;
    }

    private Targets selected(LocalClient node) throws IOException {
        List<JsonObject> jobs = filter.otherJobs(this, node);
        List<JsonObject> running =
                jobs.stream().filter(job -> job.get("ended").isJsonNull()).toList();
        Stream<JsonObject> awaited = running.isEmpty()
                ? jobs.stream().max(Comparator.comparing(job -> Instant.parse(Tables.text(job, "ended")))).stream()
                : running.stream();
        return JobFilter.selected(
                awaited.map(job -> Tables.text(job, "id")).toList(), "no job fits the filters; see `fulcrum jobs`");
    }

    private int await(String job, JsonObject firstAnswer) throws IOException {
        JsonObject request = ProgramWords.question(job);
        JsonObject answer = firstAnswer;
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        int questions = 0;
        while (true) {
            List<JsonObject> found = Tables.objects(answer, "jobs");
            if (!found.isEmpty()) {
                JsonObject row = found.getFirst();
                if (!row.get("ended").isJsonNull()) {
                    return printEnd(row);
                }
                request.add("job", row.get("id"));
                request.add("home", row.get("home"));
                String detail = row.get("detail").getAsString();
                printNotice(
                        job,
                        detail.isEmpty() && Tables.text(row, "state").equals(JobRow.STORED)
                                ? "it is stored"
                                : PlainText.of(detail));
            } else if (!request.has("home") || answer.getAsJsonArray("answered").contains(request.get("home"))) {
                return fail(ExitStatus.REFUSED, "no node that answers knows job " + job + "; see `fulcrum jobs`");
            } else {
                String home = request.get("home").getAsString();
                printNotice(
                        job,
                        home.isEmpty()
                                ? "the checkpoint directory does not show it"
                                : "its home " + PlainText.of(home) + " does not answer");
            }
            if (questions++ > 0) { // the first answer may be old
                long waitedNanos = System.nanoTime() - startNanos;
                if (timeout.isPositive() && Duration.ofNanos(waitedNanos).compareTo(timeout) >= 0) {
                    return fail(ExitStatus.TIMED_OUT, "job " + job + " has not ended before the timeout");
                }
                LockSupport.parkNanos(Math.clamp(waitedNanos / 20, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
            }
            answer = askAgain(request);
            if (!isOk(answer)) {
                return printRefusal(answer);
            }
        }
    }

    private void printNotice(String job, String notice) {
        if (!notice.isEmpty() && !notice.equals(shownNotice)) {
            err().println("still waiting for job " + job + ": " + notice);
            err().flush();
        }
        shownNotice = notice;
    }

    private int printEnd(JsonObject row) {
        if (json()) {
            print(row);
        }
        if (!row.get("status").isJsonNull() && !Tables.text(row, "detail").isEmpty()) {
            err().println("job " + JobTables.knownId(row) + " has ended; " + Tables.text(row, "detail"));
            err().flush();
        }
        return row.get("status").isJsonNull()
                ? fail(
                        ExitStatus.NO_NODE,
                        "job " + JobTables.knownId(row) + " " + Tables.text(row, "state") + ": "
                                + Tables.text(row, "detail"))
                : row.get("status").getAsInt();
    }
}
