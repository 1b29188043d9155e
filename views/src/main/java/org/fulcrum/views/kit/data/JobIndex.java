package org.fulcrum.views.kit.data;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.job.SwitchOffAnswer;
import org.fulcrum.runtime.api.readiness.ObstacleKind;

/** Finds the jobs of one snapshot. Immutable. */
public final class JobIndex {
    private record Membership(JobEntry job, int rank) {}

    private static final Pattern JOB_IN_TEXT = Pattern.compile("\\bjob (j-[a-z0-9]+)(?:/([\\w.-]*\\w))?");

    private final Map<String, HomeJobs> reports;
    private final Map<String, JobSnapshot> former;
    private final List<JobEntry> stored;
    private final List<JobEntry> unprotected;
    private final long runningCount;
    private final boolean canStore;
    private final Map<String, HomeJobs.Restart> restarts = new HashMap<>();
    private final Map<String, JobEntry> byId = new LinkedHashMap<>();
    private final Map<String, JobEntry> byWholeId = new LinkedHashMap<>();
    private final Map<ProcessKey, Membership> byProcess = new HashMap<>();
    private final Map<String, List<JobEntry>> groupsByHome = new HashMap<>();

    JobIndex(ClusterSnapshot snapshot, ClusterDetails details, Predicate<String> isDown) {
        reports = details.jobs();
        former = details.formerJobs();
        Map<String, String> handles = new HashMap<>();
        details.slurm().stream()
                .flatMap(slurm -> slurm.nodes().values().stream())
                .flatMap(node -> node.jobs().stream())
                .filter(job -> !job.handle().equals(job.id()))
                .forEach(job -> handles.put(job.id(), job.handle()));
        // Just after a move, the answer of the old home still lists the job, but the snapshot has none of its
        // processes.
        reports.forEach((home, report) -> report.jobs().stream()
                .filter(_ -> !isDown.test(home))
                .map(job -> handles.containsKey(job.slurmId()) ? job.withHandle(handles.get(job.slurmId())) : job)
                .forEach(job ->
                        byId.merge(job.key().id(), JobEntry.of(job, snapshot), (a, b) -> rank(b) > rank(a) ? b : a)));
        linkParts();
        for (JobEntry job : byId.values()) {
            byWholeId.computeIfAbsent(job.wholeId(), _ -> job.hasParts() ? job.whole(snapshot) : job);
            job.job()
                    .members()
                    .forEach(member -> byProcess.put(
                            new ProcessKey(job.home(), member.pid()), new Membership(job, member.rank())));
            if (job.isGroup()) {
                groupsByHome.computeIfAbsent(job.home(), _ -> new ArrayList<>()).add(job);
            }
        }
        stored = byWholeId.values().stream()
                .flatMap(job -> job.reportedParts().stream()
                        .filter(JobEntry::isStored)
                        .limit(1)
                        .map(part -> part.withParts(job.parts())))
                .sorted(Comparator.comparing(
                        job -> job.job().image().orElseThrow().since()))
                .toList();
        canStore = reports.values().stream().anyMatch(report -> report.traits().canStore());
        unprotected = byWholeId.values().stream()
                .filter(job -> job.job()
                        .checkpoints()
                        .filter(known -> !known.problem().isEmpty())
                        .isPresent())
                .toList();
        runningCount = byWholeId.values().stream()
                .filter(job -> !job.hasEnded() && !job.isStored())
                .count();
        reports.forEach((home, report) -> report.restarts().stream()
                .filter(_ -> !isDown.test(home))
                .forEach(restart -> restarts.put(restart.jobId(), restart)));
    }

    private void linkParts() {
        for (List<JobEntry> ofOneJob : byId.values().stream()
                .filter(JobEntry::hasParts)
                .collect(Collectors.groupingBy(JobEntry::wholeId))
                .values()) {
            List<PartEntry> parts = PartEntry.of(ofOneJob);
            ofOneJob.forEach(part -> byId.put(part.id(), part.withParts(parts)));
        }
    }

    /** A report with processes is newer than a stored job, and that is newer than a report whose processes are gone. */
    private static int rank(JobEntry report) {
        return report.hasEnded()
                ? Integer.MAX_VALUE
                : report.isStored() ? 1 : 2 * report.processes().size();
    }

    /** Returns the living and the stored jobs, and the latest jobs that have ended. Each part has its own entry. */
    public Collection<JobEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the same jobs as {@link #all}, with one entry for all parts of a job. */
    public Collection<JobEntry> wholeJobs() {
        return Collections.unmodifiableCollection(byWholeId.values());
    }

    /** Returns the entry of {@link #wholeJobs} to which a job or a part belongs. */
    public JobEntry whole(JobEntry part) {
        return byWholeId.getOrDefault(part.wholeId(), part);
    }

    public Optional<JobEntry> job(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the name of a job or a part with its user, also while the job is between two nodes. */
    public Optional<String> shortName(String id) {
        return job(id).map(JobEntry::shortName).or(() -> wholeName(id));
    }

    private Optional<String> wholeName(String id) {
        return job(id).map(JobEntry::job)
                .or(() -> Optional.ofNullable(former.get(id)))
                .map(job -> Formats.jobOf(Formats.job(job.name(), job.command()), job.user()));
    }

    /** Replaces the ids of jobs in a text of a node by their names. */
    public String withNames(String text) {
        return JOB_IN_TEXT
                .matcher(text)
                .replaceAll(job -> Matcher.quoteReplacement(wholeName(job.group(1))
                        .map(name -> job.group(2) == null ? name : "part " + job.group(2) + " of " + name)
                        .orElse(job.group())));
    }

    /** Returns the job of a process. */
    public Optional<JobEntry> of(ProcessKey process) {
        return Optional.ofNullable(byProcess.get(process)).map(Membership::job);
    }

    /** Returns the job of a process, if the console shows that job instead of its processes. */
    public Optional<JobEntry> groupOf(ProcessKey process) {
        return of(process).filter(JobEntry::isGroup);
    }

    /** Returns the jobs of a node that have processes. */
    public List<JobEntry> groupsAt(String home) {
        return groupsByHome.getOrDefault(home, List.of());
    }

    /** Returns the stored jobs, the oldest first. The first stored part stands for its job. */
    public List<JobEntry> stored() {
        return stored;
    }

    /** Returns the number of whole jobs that have processes. */
    public long runningCount() {
        return runningCount;
    }

    /** Returns the jobs whose users have asked for protection, and whose latest checkpoint has failed. */
    public List<JobEntry> withFailedCheckpoints() {
        return unprotected;
    }

    /** Returns when a protected job of an absent node will restart. */
    public Optional<HomeJobs.Restart> restartOf(String id) {
        return Optional.ofNullable(restarts.get(id));
    }

    /** Returns the last report about a job of a node that no longer answers. */
    Optional<JobSnapshot> lastReport(String id, String home) {
        return Stream.ofNullable(reports.get(home))
                .flatMap(report -> report.jobs().stream())
                .filter(job -> job.key().id().equals(id))
                .findFirst()
                .or(() -> Optional.ofNullable(former.get(id)));
    }

    /** Returns the kind of the obstacle of a job or a part. */
    Optional<ObstacleKind> obstacleKind(JobEntry job) {
        return Optional.ofNullable(reports.get(job.home()))
                .map(report -> report.obstacleKinds().get(job.id()))
                .flatMap(ObstacleKind::named);
    }

    /** Returns whether the nodes have examined all parts of a job for obstacles. */
    public boolean isExamined(JobEntry job) {
        return job.reportedParts().stream()
                .allMatch(part -> Optional.ofNullable(reports.get(part.home()))
                        .filter(report -> report.obstacleKinds().containsKey(part.id()))
                        .isPresent());
    }

    /** Returns the number of nodes that have reported their jobs. */
    public int reportCount() {
        return reports.size();
    }

    /** Returns the traits of a node. */
    public HomeJobs.Traits traits(String node) {
        HomeJobs report = reports.get(node);
        return report == null ? HomeJobs.Traits.NONE : report.traits();
    }

    /** Returns whether any node has a checkpoint directory. */
    public boolean canStore() {
        return canStore;
    }

    /** Returns the MPI rank of a process; -1 if it has none. */
    public int rank(ProcessKey process) {
        Membership membership = byProcess.get(process);
        return membership == null ? -1 : membership.rank();
    }

    /** Returns what a node has answered about its switch-off; empty without a current answer. */
    Optional<SwitchOffAnswer> switchOffAnswer(String node) {
        return Optional.ofNullable(reports.get(node)).flatMap(HomeJobs::switchOff);
    }

    /** Returns why a process cannot move alone; empty if nothing is known to prevent this. */
    public String obstacle(ProcessSnapshot process) {
        HomeJobs report = reports.get(process.key().home());
        return report == null || process.residency() != Residency.AT_HOME
                ? ""
                : report.obstacles().getOrDefault(process.key().pid(), "");
    }
}
