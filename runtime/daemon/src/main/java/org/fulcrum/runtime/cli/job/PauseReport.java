package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * The report at the end of a drain or a rolling reboot: which jobs have paused, for how long, and which still wait.
 *
 * @param gaps why jobs may be missing, one line each
 */
public record PauseReport(List<Entry> jobs, List<String> gaps) {
    private static final int MAX_LINES = 50;

    /** The report waits this long for jobs that are resuming. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL = Duration.ofSeconds(1);

    /**
     * One job. The names of the components are keys of the JSON.
     *
     * @param name the id that the job's user knows
     * @param from the first node that the job has left
     * @param pauseSeconds the sum of its pauses until now
     * @param waits whether the job has not continued; a job that has ended or hibernated since has continued
     */
    public record Entry(
            String id,
            String name,
            String user,
            String from,
            double pauseSeconds,
            String state,
            String home,
            String detail,
            boolean waits) {

        private String describeState() {
            return state.equals(JobRow.RUNNING) ? "runs on " + home : state + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /**
     * The nodes and the time of a drain or a reboot.
     *
     * @param until {@link Instant#MAX} for a drain, which also reports the jobs that still wait after earlier orders
     */
    public record Scope(Collection<String> nodes, Instant since, Instant until) {
        private Instant firstEvent(List<JobRow> rows) {
            return rows.stream()
                    .flatMap(row -> Stream.ofNullable(row.stored()))
                    .filter(image -> until.equals(Instant.MAX) && image.automatic() && nodes.contains(image.node()))
                    .map(image -> Instant.parse(image.since()))
                    .reduce(since, BinaryOperator.minBy(Comparator.naturalOrder()));
        }
    }

    /** The pauses of one job so far. */
    private static final class Pauses {
        final String from;
        double millis;
        boolean isStored;
        boolean isOfEarlierOrder = true;

        /** The time until which {@link #millis} counts; null after a live migration. */
        @Nullable
        Instant counted;

        Pauses(String from) {
            this.from = from;
        }

        void countUntil(Instant time) {
            if (counted != null) {
                millis += (double) Math.max(0, Duration.between(counted, time).toMillis());
                counted = time;
            }
        }
    }

    /** Asks the local node. Unless {@code isUrgent}, waits up to 30 s for jobs that are resuming or unreachable. */
    public static PauseReport ask(Verb verb, Scope scope, boolean isUrgent) throws IOException {
        long deadline = System.nanoTime() + (isUrgent ? 0 : TIMEOUT.toNanos());
        JsonObject listing = Verb.request("jobs");
        listing.addProperty("handles", true);
        while (true) {
            JsonObject jobs = verb.askAgain(listing);
            List<JobRow> rows =
                    Verb.isOk(jobs) ? List.of(JobJson.GSON.fromJson(jobs.get("jobs"), JobRow[].class)) : List.of();
            JsonObject request = Verb.request("console");
            request.addProperty("call", "events");
            request.addProperty("since", scope.firstEvent(rows).toString());
            JsonObject events = Verb.isOk(jobs) ? verb.askAgain(request) : jobs;
            if (!Verb.isOk(events)) {
                return new PauseReport(List.of(), List.of(Tables.text(events, "message")));
            }
            EventList list = ApiJson.read(events.get("value"), EventList.class);
            List<Entry> entries = entries(list.events(), rows, scope, Instant.now());
            if (System.nanoTime() - deadline >= 0 || entries.stream().noneMatch(entry -> mayRunSoon(entry, rows))) {
                List<String> silent = Stream.concat(
                                JobTables.texts(jobs, "silent").stream(), list.silentNodes().stream())
                        .distinct()
                        .toList();
                return new PauseReport(
                        entries,
                        Stream.of(
                                        silent.isEmpty() ? "" : "no answer from " + String.join(", ", silent),
                                        list.truncated() ? "there are too many events" : "")
                                .filter(line -> !line.isEmpty())
                                .toList());
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** In the last step of its resume, a job is listed as moving. */
    static boolean mayRunSoon(Entry entry, List<JobRow> rows) {
        return entry.state.equals(JobRow.UNREACHABLE)
                || entry.state.equals(JobRow.MOVING)
                || entry.state.equals(JobRow.STORED)
                        && rows.stream()
                                .anyMatch(row -> row.id().equals(entry.id)
                                        && (row.stored() == null
                                                || !row.stored().resumingOn().isEmpty()));
    }

    /** Returns the jobs that have left the nodes, the waiting ones first. Does no I/O. */
    static List<Entry> entries(List<ClusterEvent> events, List<JobRow> rows, Scope scope, Instant now) {
        Map<String, Pauses> byJob = new HashMap<>();
        Map<String, Instant> resumes = new HashMap<>();
        events.stream()
                .filter(event -> event.kind() == ClusterEvent.Kind.MOVE
                        && event.result() == ClusterEvent.Result.DONE
                        && !event.job().isEmpty())
                .sorted(Comparator.comparing(event -> event.time().toInstant()))
                .forEach(event -> count(event, scope, byJob, resumes));
        List<Entry> entries = new ArrayList<>();
        for (JobRow row : rows) {
            JobRow.Stored image = row.stored();
            Pauses pauses = byJob.get(row.id());
            boolean isStillStored = pauses != null && pauses.isStored && image != null;
            if (pauses != null && (isStillStored || !pauses.isOfEarlierOrder)) {
                if (isStillStored || pauses.isStored && row.state().equals(JobRow.MOVING)) {
                    pauses.countUntil(row.ended() == null ? now : Instant.parse(row.ended()));
                }
                entries.add(new Entry(
                        row.id(),
                        row.knownId(),
                        row.user(),
                        pauses.from,
                        Math.round(pauses.millis) / 1e3,
                        row.state(),
                        row.home(),
                        row.status() == null ? row.detail() : "status " + row.status(),
                        row.state().equals(JobRow.STORED)
                                ? isStillStored || image == null
                                : !Set.of(JobRow.RUNNING, JobRow.MOVING, JobRow.ENDED)
                                        .contains(row.state())));
            }
        }
        entries.sort(Comparator.comparing((Entry entry) -> !entry.waits()).thenComparing(entry -> -entry.pauseSeconds));
        return entries;
    }

    /** The pause of a stored job ends with the resume of its last part. */
    private static void count(
            ClusterEvent event, Scope scope, Map<String, Pauses> byJob, Map<String, Instant> resumes) {
        String id = Job.wholeId(event.job());
        Instant time = event.time().toInstant();
        Pauses known = byJob.get(id);
        MoveCost.Pause pause = MoveCost.pauseIn(event.detail()).orElse(null);
        if (pause == null) {
            return;
        }
        if (pause.isOfResume()) {
            resumes.put(id, time);
            if (known != null) {
                known.countUntil(time);
                known.isStored = false;
            }
        } else if (event.reason().startsWith(ReasonMarks.OF_JOB_DRAIN)
                && scope.nodes.contains(event.node())
                && time.isBefore(scope.until)) {
            Pauses pauses = byJob.computeIfAbsent(id, _ -> new Pauses(event.node()));
            pauses.isOfEarlierOrder &= time.isBefore(scope.since);
            // Slurm may start a job again before its old node has recorded the hibernation.
            boolean stores = event.to().equals(Job.STORAGE)
                    && resumes.getOrDefault(id, Instant.EPOCH).isBefore(time.minusMillis(pause.millis()));
            if (!(pauses.isStored && stores)) { // the parts of a job share one pause
                pauses.millis += pause.millis();
                pauses.counted = stores ? time : null;
                pauses.isStored = stores;
            }
        } else if (known != null) {
            known.counted = null; // a later pause has another cause
        }
    }

    /** Returns the part about some jobs. */
    public PauseReport only(Predicate<Entry> isWanted) {
        return new PauseReport(jobs.stream().filter(isWanted).toList(), gaps);
    }

    /** Returns the number of jobs that have not continued. */
    public long countWaiting() {
        return jobs.stream().filter(Entry::waits).count();
    }

    /** Adds the jobs to a result, or prints them as a table. */
    public void print(Verb verb, JsonObject result) {
        gaps.forEach(gap -> verb.warn("the report of the jobs may be incomplete: " + gap));
        result.add("paused", JobJson.GSON.toJsonTree(jobs));
        if (!verb.json() && !jobs.isEmpty()) {
            Table table = new Table("JOB", "USER", "LEFT", ">PAUSE", "NOW");
            jobs.stream()
                    .limit(MAX_LINES)
                    .forEach(job -> table.row(
                            job.name, job.user, job.from, Amount.time(job.pauseSeconds), job.describeState()));
            table.lines().forEach(line -> verb.out().println(PlainText.of(line)));
            if (jobs.size() > MAX_LINES) {
                verb.out().println("and " + (jobs.size() - MAX_LINES) + " more; --json shows all");
            }
            verb.out().flush();
        }
    }
}
