package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.PartResults;
import org.fulcrum.runtime.node.jobs.JobJson;
import org.fulcrum.runtime.node.jobs.JobRow;
import org.fulcrum.runtime.node.jobs.JobSurvey;
import org.fulcrum.runtime.node.jobs.PartRows;
import org.fulcrum.runtime.node.jobs.SiteJobs;
import org.fulcrum.runtime.node.membership.Visibility;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.node.requeue.SlurmJobs;

/**
 * Handles one request about jobs at the local socket: finds the node that is in charge, and asks that node.
 *
 * @param callerPid the process that has sent the request
 * @param launchedProcess replaces a {@code fulcrum-run} by the process for which it stands in
 */
record JobVerbs(
        ClusterOperator.MemberParts member,
        Visibility view,
        RequestFields fields,
        int callerPid,
        UnaryOperator<ProcessKey> launchedProcess,
        MoveReply reply) {
    private static final Pattern PART = Pattern.compile("(j-[a-z0-9]+|slurm/[^/]+)/(.+)");

    /** A signal waits at most this time for the end of a move. */
    private static final long KILL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long KILL_PAUSE_NANOS = 250_000_000;

    JsonObject answer(String verb) throws OperatorException, IOException {
        return switch (verb) {
            case "jobs" -> list();
            case "job-state" -> state();
            case "job-signal-check" -> checkSignal();
            case "job-explain" -> explain();
            case "job-migrate" -> migrate();
            case "job-hibernate" -> hibernate();
            case "job-resume" -> resume();
            case "job-store" -> checkStore();
            case "job-kill" -> kill();
            case "job-resolve" -> resolve();
            case "job-drain" ->
                LocalReplies.ok(
                        "standing",
                        SnapshotJson.availability(LocalReplies.await(member.requests()
                                .drainJobs(
                                        fields.text("node"),
                                        new JobRequest.Drain(drainOptions(), optionalText("reason")),
                                        view.reader()))));
            case "job-drain-plan" -> askDrainedNode("plan", new JobRequest.DrainPlan(drainOptions()));
            case "job-drain-state" -> askDrainedNode("drain", new JobRequest.DrainState());
            case "job-unmanaged" -> askDrainedNode("unmanaged", new JobRequest.Unmanaged());
            default -> throw new OperatorException("unknown-verb", "no such verb: " + verb);
        };
    }

    private JsonObject list() throws OperatorException {
        JobSurvey survey = fields.optionalText("job").isPresent()
                ? find(Job.wholeId(id()))
                : new SiteJobs(member.membership()).survey("", view.reader());
        JsonObject answer = LocalReplies.ok(
                "jobs",
                JobJson.GSON.toJsonTree(
                        fields.optionalText("job").isPresent()
                                ? PartRows.join(withParts(visibleJobs(survey)))
                                : withoutEndedInSlurm(PartRows.join(visibleJobs(survey)))));
        answer.add("answered", JobJson.GSON.toJsonTree(survey.answered()));
        answer.add("silent", JobJson.GSON.toJsonTree(survey.silent()));
        answer.addProperty("self", member.self());
        LocalReplies.addCaller(answer, view.reader());
        return answer;
    }

    /** A former home does not learn of a job's end. But Slurm knows it, even if the last home is off. */
    private static List<JobRow> withoutEndedInSlurm(List<JobRow> jobs) {
        Function<JobRow, String> unreachableId =
                job -> job.slurm() != null && job.state().equals(JobRow.UNREACHABLE)
                        ? job.slurm().id()
                        : "";
        Set<String> ended = SlurmJobs.endedAmong(
                jobs.stream().map(unreachableId).filter(id -> !id.isEmpty()).collect(Collectors.toSet()));
        return jobs.stream()
                .filter(job -> !ended.contains(unreachableId.apply(job)))
                .toList();
    }

    /**
     * The answer is short, for {@code fulcrum-run} and {@code fulcrum-slurm}. It has a status only after the end; -1
     * means unknown. It has a pid only while the job lives on this node.
     */
    private JsonObject state() throws OperatorException {
        String id = id();
        JsonObject answer = LocalReplies.ok("id", new JsonPrimitive(id));
        for (JobRow job : visibleJobs(find(id))) {
            if (job.ended() != null) {
                answer.addProperty("status", Objects.requireNonNullElse(job.status(), -1));
            } else if (job.home().equals(member.self()) && !job.processes().isEmpty()) {
                answer.addProperty("pid", job.pid());
            } else if (!job.state().equals(JobRow.UNREACHABLE)) {
                answer.addProperty("moving", true);
            }
            if (!job.parts().isEmpty()) {
                answer.addProperty("network", true);
            }
            JobRow.Slurm slurm = job.slurm();
            if (slurm != null && job.state().equals(JobRow.STORED)) {
                member.nodeParts().ifPresent(node -> node.jobs().slurm().noteProxy(callerPid, id, slurm.id()));
            }
        }
        return answer;
    }

    private JsonObject checkSignal() throws OperatorException {
        boolean isOfShutdown = member.nodeParts().isPresent()
                && member.nodeParts()
                        .get()
                        .jobs()
                        .moves()
                        .isOfShutdown(fields.number("signal"), fields.numberOrZero("pid"), fields.flag("own"));
        return LocalReplies.ok("shutdown", new JsonPrimitive(isOfShutdown));
    }

    /** Adds the other parts that are known to the first parts among some jobs. */
    private List<JobRow> withParts(List<JobRow> jobs) {
        Set<String> ids = jobs.stream()
                .flatMap(job -> job.parts().stream().skip(1))
                .map(JobRow.PartRow::id)
                .collect(Collectors.toSet());
        return ids.isEmpty()
                ? jobs
                : Stream.concat(
                                jobs.stream(),
                                visibleJobs(new SiteJobs(member.membership()).survey("", view.reader())).stream()
                                        .filter(job -> ids.contains(job.id())))
                        .toList();
    }

    /** Returns all parts of the named job, the first one first. An order for all must miss none. */
    private List<JobRow> allParts() throws OperatorException {
        JobRow first = knownJob(Job.wholeId(id()));
        List<JobRow> parts = withParts(List.of(first));
        if (parts.size() < first.parts().size()) {
            throw new OperatorException(
                    JobRow.UNREACHABLE,
                    "a part of job " + first.id() + " is on a node that does not answer; see `fulcrum jobs`");
        }
        return parts;
    }

    /**
     * Returns the parts that need an order to hibernate or to resume. Under Slurm, the other parts follow the first
     * one.
     */
    private List<JobRow> orderedParts() throws OperatorException {
        List<JobRow> parts = allParts();
        return parts.getFirst().slurm() == null ? parts : parts.subList(0, 1);
    }

    /** Returns whether the request names a job by an id, and neither one of its parts nor one of its processes. */
    private boolean namesWholeJob() throws OperatorException {
        return fields.text("job").matches("j-[a-z0-9]{12}|slurm/[^/]+");
    }

    private List<JobRow> visibleJobs(JobSurvey survey) {
        return survey.jobs().stream()
                .filter(job -> view.seesProgramsOf(job.uid()))
                .toList();
    }

    private JsonObject explain() throws OperatorException {
        JobRow job = livingJob(id());
        if (job.parts().size() < 2 || !namesWholeJob()) {
            return LocalReplies.ok("verdict", SnapshotJson.verdict(explain(job)));
        }
        SequencedMap<String, Verdict> verdicts = new LinkedHashMap<>();
        for (JobRow part : allParts()) {
            verdicts.put(part.parts().getFirst().name(), explain(requireLiving(part)));
        }
        return LocalReplies.ok("verdict", SnapshotJson.verdict(PartResults.sum(verdicts)));
    }

    private Verdict explain(JobRow job) throws OperatorException {
        return JobJson.GSON.fromJson(
                ask(job.home(), new JobRequest.Explain(move(job, optionalText("to")))), Verdict.class);
    }

    /** Cancels the move of a process. If the process itself does not move, cancels the move of its job. */
    JsonObject cancel() throws OperatorException {
        Optional<ProcessKey> process =
                ProcessKey.parse(fields.text("job"), member.self()).map(launchedProcess);
        if (process.isEmpty()) {
            return cancelJob();
        }
        try {
            return cancel(process.get());
        } catch (OperatorException ofProcess) {
            if (!ofProcess.code().equals("not-moving")) {
                throw ofProcess;
            }
            try {
                return cancelJob();
            } catch (OperatorException ofJob) {
                throw ofJob.code().equals("unknown-job") ? ofProcess : ofJob;
            }
        }
    }

    private JsonObject cancelJob() throws OperatorException {
        JobRow job = knownJob(id());
        JobRow.Stored image = job.stored();
        if (image == null) {
            return LocalReplies.ok(
                    "to",
                    new JsonPrimitive(LocalReplies.await(reply.operator()
                            .jobs()
                            .cancel(new JobKey(job.id(), requireLiving(job).home(), job.pid())))));
        }
        if (image.resumingOn().isEmpty()) {
            throw new OperatorException(
                    "not-moving",
                    "no move is in progress"
                            + (job.detail().isEmpty() ? "" : "; the job is stored, and " + job.detail()));
        }
        return LocalReplies.ok("to", ask(image.resumingOn(), new JobRequest.CancelResume(job.id())));
    }

    private JsonObject cancel(ProcessKey process) throws OperatorException {
        return LocalReplies.ok(
                "to", new JsonPrimitive(LocalReplies.await(reply.operator().cancel(process))));
    }

    private JsonObject migrate() throws OperatorException, IOException {
        JobRow job = livingJob(id());
        if (job.parts().size() > 1 && namesWholeJob()) {
            throw new OperatorException(
                    "has-parts",
                    "job " + job.id() + " has " + job.parts().size() + " parts, which move one by one; name one, as in "
                            + job.id() + "/" + job.parts().getLast().name());
        }
        return await(
                job,
                order(job.home(), new JobRequest.Migrate(move(job, fields.text("to")), MoveReply.pauseMillis(fields))));
    }

    private CompletableFuture<MoveResult> order(String node, JobRequest order) {
        return member.requests().moveJob(node, order, view.reader());
    }

    private JsonObject await(JobRow job, CompletableFuture<MoveResult> result) throws OperatorException, IOException {
        JsonObject answer = reply.await(move -> move.job().equals(Optional.of(job.id())), result);
        Matcher part = PART.matcher(fields.text("job"));
        answer.addProperty("job", Job.wholeId(job.id()) + (part.matches() ? "/" + part.group(2) : ""));
        return answer;
    }

    /**
     * A job that is stored already counts as a success, so that a script can repeat the order. If one part stays, the
     * others resume.
     */
    private JsonObject hibernate() throws OperatorException, IOException {
        List<JobRow> all = orderedParts();
        List<JobRow> parts = new ArrayList<>();
        for (JobRow part : all) {
            if (!isAtRest(part)) {
                parts.add(requireLiving(part));
            }
        }
        if (parts.isEmpty()) {
            JsonObject answer =
                    LocalReplies.ok("job", new JsonPrimitive(all.getFirst().id()));
            answer.addProperty("accepted", true);
            return answer;
        }
        List<CompletableFuture<MoveResult>> moves = parts.stream()
                .map(part -> order(part.home(), new JobRequest.Hibernate(part.id(), part.pid(), fields.flag("nohup"))))
                .toList();
        return await(
                all.getFirst(),
                PartResults.together(moves)
                        .whenCompleteAsync(
                                (result, _) -> {
                                    if (result == null || !result.succeeded()) {
                                        IntStream.range(0, parts.size())
                                                .filter(i -> moves.get(i).state() == Future.State.SUCCESS
                                                        && moves.get(i)
                                                                .resultNow()
                                                                .succeeded())
                                                .mapToObj(parts::get)
                                                .map(part -> order(
                                                        part.home(),
                                                        new JobRequest.Resume(part.id(), part.home(), false, false)))
                                                .toList()
                                                .forEach(CompletableFuture::join);
                                    }
                                },
                                Thread::startVirtualThread));
    }

    private static boolean isAtRest(JobRow job) {
        JobRow.Stored image = job.stored();
        return image != null && image.resumingOn().isEmpty() && (job.detail().isEmpty() || job.slurm() != null);
    }

    private JsonObject resume() throws OperatorException, IOException {
        List<JobRow> all = namesWholeJob() ? orderedParts() : List.of(knownJob(id()));
        JobRow job = all.getFirst();
        String node = storingNode();
        String to = fields.text("to");
        List<CompletableFuture<MoveResult>> moves = all.stream()
                .filter(part -> part.state().equals(JobRow.STORED))
                .map(part -> order(
                        node,
                        new JobRequest.Resume(part.id(), to, fields.flag("force"), fields.flag("allowCpuMismatch"))))
                .toList();
        if (moves.isEmpty()) {
            throw new OperatorException(
                    "not-stored",
                    "job " + job.id() + " is not stored, but " + job.state()
                            + (job.detail().isEmpty() ? "" : ": " + job.detail()));
        }
        return await(job, PartResults.together(moves));
    }

    private String storingNode() throws OperatorException {
        return new SiteJobs(member.membership())
                .storingNodes().stream()
                        .findFirst()
                        .orElseThrow(() -> new OperatorException("no-node", "no node of this site can store jobs"));
    }

    /** Asks all nodes about the checkpoint directory, or lets one node seal all jobs with its newest key. */
    private JsonObject checkStore() throws OperatorException {
        boolean reseals = fields.flag("reseal");
        List<CompletableFuture<String>> answers = (reseals
                        ? List.of(storingNode())
                        : new SiteJobs(member.membership()).storingNodes())
                .stream()
                        .map(node ->
                                member.requests().askAboutJobs(node, new JobRequest.CheckStore(reseals), view.reader()))
                        .toList();
        JsonArray reports = new JsonArray();
        for (CompletableFuture<String> answer : answers) {
            reports.add(JsonParser.parseString(
                    LocalReplies.awaitAtMost(answer, Long.MAX_VALUE).orElseThrow()));
        }
        return LocalReplies.ok("nodes", reports);
    }

    /**
     * The first part comes first, so that its script does not continue after the death of another part. The others may
     * end with it.
     */
    private JsonObject kill() throws OperatorException {
        JobRow job = knownJob(id());
        int count = kill(job.id());
        for (JobRow.PartRow part : job.parts().stream()
                .skip(namesWholeJob() ? 1 : Integer.MAX_VALUE)
                .toList()) {
            try {
                count += kill(part.id());
            } catch (OperatorException failed) {
                if (!failed.code().equals(JobRow.ENDED)) {
                    throw failed;
                }
            }
        }
        JsonObject answer = LocalReplies.ok("processes", new JsonPrimitive(count));
        answer.addProperty("job", job.id());
        return answer;
    }

    /** Returns the number of processes that have got the signal. */
    private int kill(String id) throws OperatorException {
        long deadline = System.nanoTime() + KILL_TIMEOUT_NANOS;
        while (true) {
            JobRow job = knownJob(id);
            boolean isLastTry = System.nanoTime() - deadline >= 0;
            try {
                return (job.state().equals(JobRow.STORED)
                                ? ask(storingNode(), new JobRequest.KillStored(id, fields.numberOrZero("signal")))
                                : ask(
                                        requireLiving(job).home(),
                                        new JobRequest.Kill(id, job.pid(), fields.numberOrZero("signal"))))
                        .getAsInt();
            } catch (OperatorException refused) {
                if (isLastTry || !Set.of(Jobs.BUSY_CODE, "not-stored").contains(refused.code())) {
                    throw refused;
                }
            }
            LockSupport.parkNanos(KILL_PAUSE_NANOS);
        }
    }

    private JsonObject resolve() throws OperatorException {
        boolean resumes = switch (fields.text("decision")) {
            case "resume" -> true;
            case "discard" -> false;
            default -> throw new OperatorException("bad-request", "\"decision\" must be resume or discard");
        };
        String id = id();
        // A search for one job would end at the first node on which the job runs.
        List<JobRow> rows = new SiteJobs(member.membership())
                .survey("", view.reader()).rows().stream()
                        .filter(row -> row.id().equals(id) && view.seesProgramsOf(row.uid()))
                        .toList();
        List<String> holders = homes(rows, JobRow.IN_DOUBT);
        List<String> running = homes(rows, JobRow.RUNNING);
        if (resumes && !holders.isEmpty() && !running.isEmpty()) {
            throw new OperatorException(
                    "job-runs",
                    "job " + id + " already runs on " + running.getFirst() + "; its frozen copy can only be discarded");
        }
        if (holders.size() > 1 && !holders.contains(member.self())) {
            throw new OperatorException(
                    "in-doubt",
                    String.join(" and ", holders) + " have frozen copies of job " + id
                            + "; run this command on the node whose copy you mean");
        }
        JsonObject answer = LocalReplies.ok(
                "node",
                ask(holders.size() == 1 ? holders.getFirst() : member.self(), new JobRequest.Resolve(id, resumes)));
        answer.addProperty("job", id);
        return answer;
    }

    private static List<String> homes(List<JobRow> rows, String state) {
        return rows.stream()
                .filter(row -> row.state().equals(state) && row.stored() == null)
                .map(JobRow::home)
                .toList();
    }

    private JsonObject askDrainedNode(String name, JobRequest request) throws OperatorException {
        return LocalReplies.ok(name, ask(fields.text("node"), request));
    }

    private JobRequest.DrainOptions drainOptions() throws OperatorException {
        return new JobRequest.DrainOptions(
                fields.numberOrZero("deadlineSeconds"), fields.flag("nohup"), fields.flag("hibernate"));
    }

    private JobRequest.Move move(JobRow job, String to) {
        return new JobRequest.Move(job.id(), job.pid(), to, fields.flag("nohup"), fields.flag("allowCpuMismatch"));
    }

    /**
     * Returns the id of the job that the request names by its id, by its id in Slurm, or by a process. The name of a
     * part may follow an id.
     */
    private String id() throws OperatorException {
        Matcher part = PART.matcher(fields.text("job"));
        if (!part.matches()) {
            return id(fields.text("job"));
        }
        JobRow job = knownJob(id(part.group(1)));
        return job.parts().stream()
                .filter(known -> known.name().equals(part.group(2)))
                .map(JobRow.PartRow::id)
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "unknown-job",
                        "job " + job.id() + " has no part " + part.group(2)
                                + (job.parts().isEmpty()
                                        ? ""
                                        : "; its parts are "
                                                + job.parts().stream()
                                                        .map(JobRow.PartRow::name)
                                                        .collect(Collectors.joining(", ")))));
    }

    private String id(String text) throws OperatorException {
        if (text.matches("j-[a-z0-9]+")) {
            return text;
        }
        if (text.startsWith(Job.SLURM_PREFIX)) {
            return idOfSlurmJob(SlurmJobs.idOf(text.substring(Job.SLURM_PREFIX.length())));
        }
        ProcessKey process = ProcessKey.parse(text, member.self())
                .map(launchedProcess)
                .orElseThrow(() -> new OperatorException(
                        "bad-request",
                        "'" + text + "' is neither the id of a job, nor slurm/ID, nor PID, nor NODE:PID"));
        return ask(process.home(), new JobRequest.Identify(process.pid())).getAsString();
    }

    /**
     * A Slurm job can have several jobs: one per node, and one per start. The first living one counts, or else the
     * last.
     */
    private String idOfSlurmJob(String slurmId) throws OperatorException {
        List<JobRow> jobs = visibleJobs(new SiteJobs(member.membership()).survey("", view.reader())).stream()
                .filter(job -> job.slurm() != null
                        && job.slurm().id().equals(slurmId)
                        && job.id().equals(Job.wholeId(job.id())))
                .toList();
        return jobs.stream()
                .filter(job -> job.ended() == null)
                .findFirst()
                .or(() -> jobs.reversed().stream().findFirst())
                .map(JobRow::id)
                .orElseThrow(() -> new OperatorException(
                        "unknown-job", "no node that answers manages Slurm job " + slurmId + "; see `fulcrum jobs`"));
    }

    private JobSurvey find(String id) {
        return new SiteJobs(member.membership())
                .find(id, fields.optionalText("home").orElse(member.self()), view.reader());
    }

    private JobRow knownJob(String id) throws OperatorException {
        return visibleJobs(find(id)).stream()
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "unknown-job", "no node that answers knows job " + id + "; see `fulcrum jobs`"));
    }

    private JobRow livingJob(String id) throws OperatorException {
        return requireLiving(knownJob(id));
    }

    private static JobRow requireLiving(JobRow job) throws OperatorException {
        String start = "job " + job.id();
        return switch (job.state()) {
            case JobRow.RUNNING, JobRow.MOVING -> job;
            case JobRow.ENDED -> throw new OperatorException(job.state(), start + " has ended");
            case JobRow.STORED ->
                throw new OperatorException(
                        job.state(),
                        start + " is stored; " + (job.detail().isEmpty() ? "see `fulcrum resume`" : job.detail()));
            default -> throw new OperatorException(job.state(), start + " is " + job.state() + ": " + job.detail());
        };
    }

    /** Needs no timeout of its own, because a question to a silent node ends with an error. */
    private JsonElement ask(String node, JobRequest request) throws OperatorException {
        return JsonParser.parseString(
                LocalReplies.awaitAtMost(member.requests().askAboutJobs(node, request, view.reader()), Long.MAX_VALUE)
                        .orElseThrow());
    }

    private String optionalText(String name) throws OperatorException {
        return fields.optionalText(name).orElse("").isEmpty() ? "" : fields.text(name);
    }
}
