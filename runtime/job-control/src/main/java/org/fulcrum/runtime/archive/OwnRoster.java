package org.fulcrum.runtime.archive;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.jspecify.annotations.Nullable;

/** Keeps the roster of this node, and decides when the archivists get it. Not thread-safe. */
final class OwnRoster {
    private static final int MAX_JOBS = 512;

    /** Scripts start processes all the time. They change the roster at most once in this time, in milliseconds. */
    private static final long MIN_INTERVAL_MILLIS = 10_000;

    private static final long INTERVAL_MILLIS_PER_NODE = 60;

    /** An unchanged roster is sent again after this number of intervals, because an archivist may have restarted. */
    private static final int REPEAT_INTERVALS = 3;

    private record Delivery(Roster roster, List<String> archivists) {}

    private final LongSupplier clockMillis;
    private Optional<JobSource> source = Optional.empty();
    private Roster roster;
    private List<Job> jobs = List.of();
    private Set<Integer> pids = Set.of();
    private long incarnation;
    private long takenMillis;
    private Optional<Delivery> sent = Optional.empty();
    private long sentMillis;

    OwnRoster(String self, LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
        roster = new Roster(self, 0, List.of(), Set.of());
    }

    void use(JobSource jobSource) {
        source = Optional.of(jobSource);
    }

    void reportChanged(NodeReport own) {
        incarnation = own.incarnation();
        pids = own.homes().stream().map(HomeReport::pid).collect(Collectors.toSet());
    }

    /** Returns the job of a process of this node; null if it has none. */
    @Nullable
    JobLabel jobOf(int pid, int uid) {
        if (!roster.knows(pid) && pids.contains(pid)) {
            take();
        }
        return roster.jobOf(pid, uid).filter(job -> !job.id().isEmpty()).orElse(null);
    }

    /** Returns the roster if these archivists must get it now. */
    Optional<Roster> due(List<String> archivists, int nodeCount) {
        long now = clockMillis.getAsLong();
        long interval = Math.max(MIN_INTERVAL_MILLIS, INTERVAL_MILLIS_PER_NODE * nodeCount);
        if (incarnation != roster.incarnation()
                || !running().equals(jobs)
                || now - takenMillis >= interval
                        && (roster.jobs().size() > jobs.size() || !pids.stream().allMatch(roster::knows))) {
            take();
        }
        Optional<Delivery> news = Optional.of(new Delivery(roster, archivists));
        if (sent.isEmpty() && roster.jobs().isEmpty()
                || sent.equals(news) && (roster.jobs().isEmpty() || now - sentMillis < REPEAT_INTERVALS * interval)) {
            return Optional.empty();
        }
        sent = news;
        sentMillis = now;
        return Optional.of(roster);
    }

    private List<Job> running() {
        return source.map(JobSource::running).orElse(List.of());
    }

    private void take() {
        takenMillis = clockMillis.getAsLong();
        jobs = running();
        Map<String, Set<Integer>> members = source.filter(_ -> !jobs.isEmpty())
                .map(known -> known.members(jobs))
                .orElse(Map.of());
        Set<String> running = jobs.stream().map(Job::id).collect(Collectors.toSet());
        // A job ends when its last process is lost. The report lists that process for some time, and the loss needs its
        // job.
        Stream<Roster.Entry> ended = roster.jobs().stream()
                .filter(entry -> incarnation == roster.incarnation()
                        && !running.contains(entry.job().id())
                        && entry.pids().stream().anyMatch(pids::contains));
        List<Roster.Entry> entries = Stream.concat(
                        jobs.stream()
                                .map(job -> new Roster.Entry(
                                        JobLabel.of(job), members.getOrDefault(job.id(), Set.of()), job.partName())),
                        ended)
                .limit(MAX_JOBS)
                .toList();
        Set<Integer> others = new HashSet<>(pids);
        entries.forEach(entry -> others.removeAll(entry.pids()));
        // A process that has ended since the last report has not lost its job.
        others.removeIf(
                pid -> !roster.others().contains(pid) && ProcFs.startTime(pid).isEmpty());
        roster = new Roster(roster.node(), incarnation, entries, others);
    }
}
