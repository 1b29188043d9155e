package org.fulcrum.runtime.jobmanager.survey;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.archive.LossSource;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.fence.SiteContacts;
import org.fulcrum.runtime.lifecycle.ports.PartPlace;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.security.Caller;

/** Asks the nodes of the local site about jobs. Thread-safe. */
public record SiteJobs(Membership membership) implements SiteNodes {
    /** Selects the running jobs whose checkpoints fail, in place of an id. */
    public static final String UNPROTECTED = "*unprotected";

    /** A node whose news are older than this time may be off. */
    private static final long SILENT_MILLIS = 3_000;

    /** Timeout for the answer of such a node. */
    private static final long SILENT_TIMEOUT_NANOS = 1_000_000_000;

    private static final int MAX_ASKED_AT_ONCE = 64;

    /** Returns the nodes of the site, including this node. */
    public List<MemberTable.Row<NodeReport>> nodes() {
        return membership.clusterState().rows().stream()
                .filter(row -> !row.report().observer()
                        && row.report().site().equals(membership.partnerSites().site()))
                .toList();
    }

    /** Returns whether the release of a node can take the jobs of this node. */
    public boolean exchangesJobsWith(String node) {
        return membership
                .controlPlane()
                .releaseOf(node)
                .map(NodeRelease::isSupported)
                .orElse(true);
    }

    /**
     * Returns whether a node is this node, or has given a sign of life in the last 3 s. Any other node may be off. In a
     * large site, the gossip about a living node is often older.
     */
    boolean isPresent(MemberTable.Row<NodeReport> node) {
        return node.name().equals(membership.name())
                || node.ageMillis() < SILENT_MILLIS
                || membership.controlPlane().isInContact(node.name(), Duration.ofMillis(SILENT_MILLIS));
    }

    /** Returns which nodes answer, as fencing needs it. */
    public SiteContacts contacts(LossSource losses) {
        Map<Boolean, Map<String, Long>> agesByPresence = nodes().stream()
                .collect(Collectors.partitioningBy(
                        this::isPresent, Collectors.toMap(MemberTable.Row::name, MemberTable.Row::ageMillis)));
        return new SiteContacts(
                agesByPresence.getOrDefault(true, Map.of()).keySet(),
                agesByPresence.getOrDefault(false, Map.of()),
                losses.outages(),
                losses.offNodes());
    }

    private Stream<String> presentNodes() {
        return nodes().stream().filter(this::isPresent).map(MemberTable.Row::name);
    }

    private NodeRequests requests() {
        return membership.controlPlane().requests();
    }

    /** Asks all nodes and the checkpoint directory for a job, or for all jobs if the id is empty. */
    public JobSurvey survey(String id, Caller caller) {
        JobSurvey survey = surveyOnce(id, caller);
        // The new home of a job may have answered just before a move, and the old home just after the move.
        boolean isComplete = survey.jobs().size() == survey.latest().size()
                && (survey.silent().contains(Job.STORAGE)
                        || survey.latest().stream().noneMatch(row -> row.home().equals(Job.STORAGE)));
        return isComplete ? survey : surveyOnce(id, caller);
    }

    /** A node knows a job before it takes the job out of the checkpoint directory. So the directory comes first. */
    private JobSurvey surveyOnce(String id, Caller caller) {
        JobSurvey stored = stored(id, caller);
        JobSurvey living = survey(
                nodes().stream().map(MemberTable.Row::name).toList(),
                id,
                stored.rows().stream().allMatch(row -> row.stored() == null),
                caller);
        return new JobSurvey(
                Stream.concat(living.rows().stream(), stored.rows().stream()).toList(),
                living.answered(),
                Stream.concat(living.silent().stream(), stored.silent().stream())
                        .toList());
    }

    @Override
    public List<String> storingNodes() {
        String self = membership.name();
        return presentNodes()
                .sorted(Comparator.comparing((String name) -> !name.equals(self))
                        .thenComparing(name -> name))
                .toList();
    }

    private JobSurvey stored(String id, Caller caller) {
        return storingNodes().stream()
                .findFirst()
                .map(node -> requests()
                        .send(node, new JobRequest.ListStored(id), caller)
                        .handle((json, failed) -> failed == null
                                ? new JobSurvey(List.of(JobJson.read(json, JobRow[].class)), Set.of(), List.of())
                                : new JobSurvey(List.of(), Set.of(), List.of(Job.STORAGE)))
                        .join())
                .orElse(new JobSurvey(List.of(), Set.of(), List.of()));
    }

    /** Asks for one job. If the job is at its likely home, nobody else is asked. A stored job has the empty home. */
    public JobSurvey find(String id, String likelyHome, Caller caller) {
        JobSurvey first = likelyHome.isEmpty() ? stored(id, caller) : survey(List.of(likelyHome), id, caller);
        return first.rows().stream().anyMatch(JobRow::isSettled) ? first : survey(id, caller);
    }

    /** Returns the further parts of a job that have a report, in their order. */
    public List<JobRow> furtherParts(JobRow first, Caller caller) {
        return new PartSearch(
                        names -> survey(presentNodes().filter(names::contains).toList(), "", caller)
                                .rows(),
                        () -> stored("", caller).rows(),
                        () -> survey("", caller).jobs())
                .furtherParts(first);
    }

    /** Returns the running jobs that have asked for protection, and whose checkpoints fail. */
    public List<JobRow> unprotected(Caller caller) {
        return surveyPresent(UNPROTECTED, caller).rows();
    }

    /** Asks only the nodes that have sent news just now, and so does not wait for a node that has died. */
    JobSurvey surveyPresent(String id, Caller caller) {
        return survey(presentNodes().toList(), id, caller);
    }

    private JobSurvey survey(List<String> names, String id, Caller caller) {
        return survey(names, id, false, caller);
    }

    private JobSurvey survey(List<String> names, String id, boolean isUnknownSoFar, Caller caller) {
        List<JobRow> rows = new ArrayList<>();
        Set<String> answered = new HashSet<>();
        // A silent node may only be busy. It gets the full timeout before a job counts as unknown.
        boolean isLastSearch = isUnknownSoFar && !id.isEmpty();
        for (int from = 0; from < names.size(); from += MAX_ASKED_AT_ONCE) {
            Map<String, CompletableFuture<JsonText>> pending = new HashMap<>();
            names.stream()
                    .skip(from)
                    .limit(MAX_ASKED_AT_ONCE)
                    .forEach(node -> pending.put(node, requests().send(node, new JobRequest.ListJobs(id), caller)));
            long startNanos = System.nanoTime();
            while (!pending.isEmpty()
                    && !hasRunningJob(rows, id)
                    && (System.nanoTime() - startNanos < SILENT_TIMEOUT_NANOS
                            || (isLastSearch && rows.isEmpty())
                            || presentNodes().anyMatch(pending::containsKey))) {
                CompletableFuture.anyOf(pending.values().toArray(CompletableFuture<?>[]::new))
                        .handle((_, _) -> true)
                        .completeOnTimeout(false, 200, TimeUnit.MILLISECONDS)
                        .join();
                Map.copyOf(pending).forEach((node, answer) -> {
                    if (answer.isDone() && pending.remove(node, answer) && !answer.isCompletedExceptionally()) {
                        answered.add(node);
                        rows.addAll(List.of(JobJson.read(answer.join(), JobRow[].class)));
                    }
                });
            }
        }
        return new JobSurvey(
                rows,
                answered,
                names.stream().filter(node -> !answered.contains(node)).toList());
    }

    private static boolean hasRunningJob(List<JobRow> rows, String id) {
        return rows.stream().anyMatch(row -> row.id().equals(id) && row.state().equals(JobRow.RUNNING));
    }

    @Override
    public boolean isFirstStoringNode() {
        return storingNodes().stream().sorted().findFirst().equals(Optional.of(membership.name()));
    }

    @Override
    public boolean contains(String node) {
        return nodes().stream().anyMatch(row -> row.name().equals(node));
    }

    @Override
    public List<Candidate> openNodes() {
        return nodes().stream()
                .filter(row -> row.report().availability().isOpen() && exchangesJobsWith(row.name()))
                .map(row -> new Candidate(row.name(), row.report().reading(), !isPresent(row)))
                .toList();
    }

    @Override
    public Optional<String> livingHome(String jobId) {
        return homeOf(jobId, row -> !row.processes().isEmpty());
    }

    @Override
    public Optional<String> settledHome(String jobId) {
        return homeOf(jobId, row -> row.state().equals(JobRow.RUNNING));
    }

    private Optional<String> homeOf(String jobId, Predicate<JobRow> counts) {
        return survey(jobId, runtime()).latest().stream()
                .filter(counts)
                .map(JobRow::home)
                .findFirst();
    }

    @Override
    public Map<String, PartPlace> placesOfParts(String jobId) {
        return find(jobId, membership.name(), runtime()).jobs().stream()
                .flatMap(first -> Stream.concat(Stream.of(first), furtherParts(first, runtime()).stream()))
                .collect(Collectors.toMap(JobRow::id, SiteJobs::placeOf));
    }

    private static PartPlace placeOf(JobRow part) {
        return switch (part.state()) {
            case JobRow.STORED -> part.isSettled() ? PartPlace.STORAGE : PartPlace.MOVING;
            case JobRow.MOVING, JobRow.IN_DOUBT -> PartPlace.MOVING;
            case JobRow.UNREACHABLE -> PartPlace.UNKNOWN;
            default -> PartPlace.NODE;
        };
    }

    @Override
    public long lastEpoch(String jobId, boolean skipsSilentNodes) {
        JobSurvey homes = skipsSilentNodes ? surveyPresent(jobId, runtime()) : survey(jobId, runtime());
        return homes.rows().stream().mapToLong(SiteJobs::lastEpochOnNode).max().orElse(0);
    }

    /** Returns the last epoch in which a row proves that its job has had a home; 0 if it proves none. */
    private static long lastEpochOnNode(JobRow row) {
        boolean isOnlyArriving = row.processes().isEmpty()
                && (row.state().equals(JobRow.MOVING) || row.state().equals(JobRow.IN_DOUBT));
        if (row.stored() != null || isOnlyArriving) {
            return 0;
        }
        return row.state().equals(JobRow.UNREACHABLE) ? row.epoch() - 1 : row.epoch();
    }

    @Override
    public <R> CompletableFuture<R> order(String node, JobRequest<R> order, Caller caller) {
        return requests().send(node, order, caller);
    }

    @Override
    public void hint(String node, JobRequest<?> hint) {
        CompletableFuture<?> unusedAnswer = requests().send(node, hint, runtime());
    }

    private Caller runtime() {
        return Caller.runtimeOf(membership.name());
    }
}
