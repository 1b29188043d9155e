package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.slurm.LatestAnswer;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.work.SystemWork;

/** Runs the slow searches for the probes of one rolling reboot, and keeps their results for a while. Thread-safe. */
final class NodeOutlook {
    private static final int MAX_REPORTED = 100;
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(20);
    private static final Duration STORE_INTERVAL = Duration.ofSeconds(1);

    /** A probe waits this long for a search. */
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    /** Some needs. {@code endSeconds} is their last time limit, since 1970; 0 if one of them has none. */
    record Found(List<NodeNeed> needs, long endSeconds) {}

    private final Map<RebootRequest.Question, LatestAnswer<Found>> searches = new ConcurrentHashMap<>();
    private volatile long endOfBlockersSeconds;

    void reset() {
        searches.clear();
    }

    /** Returns empty until the search has ended. */
    Optional<Found> blockers(RebootRequest.Question question, RebootJobs jobs) {
        Optional<Found> found = latest(
                question,
                SEARCH_INTERVAL,
                () -> withEnd(jobs.blockers(question == RebootRequest.Question.BLOCKERS_OF_STORING), jobs));
        endOfBlockersSeconds = found.map(Found::endSeconds).orElse(0L);
        return found;
    }

    /** Returns the end of the blockers that were last reported. */
    long endOfBlockersSeconds() {
        return endOfBlockersSeconds;
    }

    /** Returns empty while the checkpoint directory does not answer. */
    Optional<Found> storedSince(long epochMillis, RebootJobs jobs) {
        return latest(RebootRequest.Question.STORED_JOBS, STORE_INTERVAL, () -> {
            try {
                return new Found(
                        jobs.storedSince(epochMillis).stream()
                                .limit(MAX_REPORTED)
                                .toList(),
                        0);
            } catch (OperatorException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    static Found withEnd(List<NodeNeed> needs, RebootJobs jobs) {
        Map<String, Long> ends = needs.isEmpty() ? Map.of() : jobs.endSecondsBySubject();
        List<Long> times = needs.stream()
                .map(need -> ends.getOrDefault(need.subject(), 0L))
                .sorted()
                .toList();
        return new Found(
                needs.stream().limit(MAX_REPORTED).toList(),
                times.isEmpty() || times.getFirst() == 0 ? 0 : times.getLast());
    }

    private Optional<Found> latest(RebootRequest.Question question, Duration interval, Recent.Question<Found> search) {
        return searches.computeIfAbsent(
                        question,
                        _ -> new LatestAnswer<>(
                                SystemWork.INSTANCE, "reboot forecast", search, interval, System::nanoTime))
                .get(TIMEOUT);
    }
}
