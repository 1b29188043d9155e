package org.fulcrum.runtime.jobmanager;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Preflight;

/** Describes the jobs of this node for consoles, with their ranks and obstacles. Thread-safe. */
final class JobOverview {
    private static final int MAX_ENDED = 50;
    private static final String HIDDEN = "only its user and operators see the reason";

    /** With this cause, an examination does not measure how fast the job writes. */
    private static final JobMoves.Options QUICK =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.LOAD);

    private final JobListing listing;
    private final Function<Job, JobTransport> transports;
    private final Ranks ranks = new Ranks();
    private final KnownObstacles obstacles = new KnownObstacles();

    JobOverview(JobListing listing, Function<Job, JobTransport> transports) {
        this.transports = transports;
        this.listing = listing;
    }

    Ranks ranks() {
        return ranks;
    }

    /**
     * The facts from the checkpoint directory.
     *
     * @param handles returns the name that squeue shows for the id of a stored Slurm job
     */
    record Storage(List<JobRow> jobs, List<HomeJobs.Restart> restarts, UnaryOperator<String> handles) {}

    /** Asks {@code switchOff} last, so that its answer is as new as possible. */
    HomeJobs of(Visibility view, Storage storage, HomeJobs.Traits traits, Supplier<SwitchOffAnswer> switchOff) {
        List<ProcessStatus> atHome = listing.managed().get().stream()
                .filter(process -> process.residency() == Residency.AT_HOME)
                .toList();
        obstacles.update(examinations(atHome));
        List<JobRow> rows = listing.rows("", view).stream()
                .filter(row -> row.home().equals(listing.self())
                        && !(row.state().equals(JobRow.MOVING)
                                && row.processes().isEmpty()))
                .toList();
        List<JobSnapshot> jobs = Stream.concat(
                        Stream.concat(rows.stream().filter(row -> row.ended() == null), storage.jobs.stream()),
                        rows.reversed().stream()
                                .filter(row -> row.ended() != null)
                                .limit(MAX_ENDED))
                .map(row -> snapshot(row, titleOf(row, storage), view))
                .toList();
        Map<Integer, String> byPid = new HashMap<>();
        for (ProcessStatus process : atHome) {
            String text = obstacle(process.key().toString(), process.uid(), view);
            if (!text.isEmpty() && view.seesProgramsOf(process.uid())) {
                byPid.put(process.key().pid(), text);
            }
        }
        Map<String, String> kinds = new HashMap<>();
        rows.forEach(row -> obstacles
                .kindOf(row.id())
                .ifPresent(kind -> kinds.put(row.id(), view.reader().seesArgumentsOf(row.uid()) ? kind : "")));
        return new HomeJobs(jobs, byPid, Optional.of(switchOff.get()), traits, kinds, storage.restarts);
    }

    /** A console learns the names of running array tasks from Slurm's overview, which lacks the stored jobs. */
    private static String titleOf(JobRow row, Storage storage) {
        return row.slurm() == null || row.stored() == null
                ? row.title()
                : Job.title(storage.handles.apply(row.slurm().id()), row.name());
    }

    private Map<String, Supplier<List<Reason>>> examinations(List<ProcessStatus> atHome) {
        Map<String, Supplier<List<Reason>>> all = new LinkedHashMap<>();
        listing.registry()
                .running()
                .forEach(job -> all.put(
                        job.id(),
                        () -> transports
                                .apply(job)
                                .explain(job, Optional.empty(), QUICK)
                                .reasons()));
        atHome.forEach(process -> all.put(
                process.key().toString(),
                () -> Preflight.examine(process.key().pid())
                        .map(Preflight.Findings::reasons)
                        .orElse(List.of())));
        return all;
    }

    /** An obstacle can name files, which reveal as much as arguments. */
    private String obstacle(String subject, int uid, Visibility view) {
        String text = obstacles.of(subject);
        return text.isEmpty() || view.reader().seesArgumentsOf(uid) ? text : HIDDEN;
    }

    private JobSnapshot snapshot(JobRow row, String title, Visibility view) {
        return new JobSnapshot(
                new JobKey(row.id(), listing.self(), row.pid()),
                title,
                row.state(),
                row.user(),
                row.command(),
                row.processes().stream()
                        .map(member -> new JobSnapshot.Member(
                                member.pid(),
                                member.node(),
                                member.command(),
                                ranks.of(member.pid()),
                                ranks.usesDicom(member.pid())))
                        .toList(),
                Instant.parse(row.started()),
                Optional.ofNullable(row.ended())
                        .map(time -> new JobSnapshot.End(
                                Instant.parse(time), row.status() == null ? row.detail() : "status " + row.status())),
                row.state().equals(JobRow.IN_DOUBT)
                        ? "its move is in doubt: " + row.detail()
                        : row.stored() != null ? row.detail() : obstacle(row.id(), row.uid(), view),
                view.reader().seesArgumentsOf(row.uid()) ? obstacles.warningsOf(row.id()) : List.of(),
                Optional.ofNullable(row.stored())
                        .map(image ->
                                new JobSnapshot.Image(Instant.parse(image.since()), image.bytes(), image.automatic())),
                row.slurm() == null ? "" : row.slurm().id(),
                listing.registry()
                        .entry(row.id())
                        .filter(JobEntry::isRunning)
                        .flatMap(entry -> transports.apply(entry.job()).waitOf(entry.job())),
                parts(row),
                checkpoints(row));
    }

    /** The detail of the row has the problem in the words that the reader may see. */
    private Optional<JobSnapshot.Checkpoints> checkpoints(JobRow row) {
        return listing.registry()
                .entry(row.id())
                .filter(entry -> entry.isRunning() && row.stored() == null)
                .map(JobEntry::job)
                .flatMap(job -> {
                    boolean hasProblem =
                            listing.protections().apply(job).problem().isPresent();
                    return Optional.of(new JobSnapshot.Checkpoints(
                                    job.protection().stream()
                                            .mapToLong(Protection::intervalMillis)
                                            .sum(),
                                    Optional.ofNullable(row.checkpoint())
                                            .map(checkpoint -> Instant.parse(checkpoint.time())),
                                    hasProblem ? row.detail() : ""))
                            .filter(_ -> hasProblem || job.isProtected());
                });
    }

    /** A job with a job network on only one node is shown like any other job. */
    private static Optional<JobSnapshot.Parts> parts(JobRow row) {
        String wholeId = Job.wholeId(row.id());
        return Optional.of(new JobSnapshot.Parts(
                        wholeId,
                        row.parts().stream()
                                .map(part -> new JobSnapshot.Part(part.name(), part.id()))
                                .toList()))
                .filter(_ -> row.parts().size() > (wholeId.equals(row.id()) ? 1 : 0));
    }
}
