package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.Ledger;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.member.membership.Visibility;

/**
 * One node's copy of the {@link BalancingHistory}. An archivist also receives the news of all other nodes. Each stored
 * line is a part of the history, with the totals of its hours so far. Only the archive's thread may call the methods
 * that change the copy; all threads may call the others.
 */
public final class BalancingLog implements Ledger {
    /** Max number of decisions in one message. */
    private static final int DECISIONS_PER_NEWS = 16;

    /** A crash loses the totals of at most this time, in milliseconds. */
    private static final long SAVE_MILLIS = 60_000;

    private static final long MAX_BYTES = 4L << 20;

    private final LineFiles decisionFiles;
    private final LineFiles hourFiles;
    private final Map<Gain, Double> sinceStart = new EnumMap<>(Gain.class);
    private final Map<String, Double> newAmounts = new TreeMap<>();
    private final Deque<BalancingDecision> newDecisions = new ArrayDeque<>();
    private volatile BalancingHistory history = BalancingHistory.NONE;
    private List<BalancingHistory.Hour> savedHours = List.of();
    private long savedMillis;

    BalancingLog(Path stateDirectory) {
        decisionFiles = new LineFiles(
                stateDirectory.resolve("decisions"), "fulcrum-decisions 1", BalancingHistory.WEEK, MAX_BYTES);
        hourFiles = new LineFiles(stateDirectory.resolve("gains"), "fulcrum-gains 1", BalancingHistory.WEEK, MAX_BYTES);
    }

    /** Reads the files. Each decision has two lines, the second one with its outcome. */
    void load() {
        history = Stream.concat(
                        decisionFiles.newestLines(Long.MAX_VALUE).limit(2L * BalancingHistory.MAX_DECISIONS),
                        hourFiles.newestLines(Long.MAX_VALUE))
                .flatMap(line -> parse(line).stream())
                .reduce(history, BalancingHistory::join);
        savedHours = history.hours();
    }

    private static Optional<BalancingHistory> parse(String json) {
        try {
            return Optional.of(RequestJson.readResult(new NodeRequest.ReadBalancing(), json));
        } catch (OperatorException damaged) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized void add(Gain gain, double amount) {
        if (amount > 0 && Double.isFinite(amount)) {
            sinceStart.merge(gain, amount, Double::sum);
            newAmounts.merge(gain.word(), amount, Double::sum);
        }
    }

    @Override
    public synchronized void store(BalancingDecision decision) {
        if (newDecisions.size() == 2 * BalancingHistory.MAX_DECISIONS) {
            newDecisions.removeFirst();
        }
        newDecisions.add(decision);
    }

    /** Returns the total of this node since the start of its daemon. */
    public synchronized double sinceStart(Gain gain) {
        return sinceStart.getOrDefault(gain, 0.0);
    }

    /** Removes and returns the JSON of this node's news; empty if there is none. */
    synchronized Optional<String> takeNews(boolean withAmounts, long nowMillis) {
        List<BalancingDecision> decisions = Stream.generate(newDecisions::poll)
                .limit(Math.min(DECISIONS_PER_NEWS, newDecisions.size()))
                .toList();
        List<BalancingHistory.Hour> hours = new ArrayList<>();
        if (withAmounts && !newAmounts.isEmpty()) {
            hours.add(new BalancingHistory.Hour(
                    Instant.ofEpochMilli(nowMillis).truncatedTo(ChronoUnit.HOURS), Map.copyOf(newAmounts)));
            newAmounts.clear();
        }
        return decisions.isEmpty() && hours.isEmpty()
                ? Optional.empty()
                : Optional.of(ApiJson.writeText(new BalancingHistory(decisions, hours)));
    }

    /** Adds the result of {@link #takeNews} of any node. */
    void receive(String json, long nowMillis) {
        parse(json).ifPresent(news -> {
            history = history.plus(news).since(Instant.ofEpochMilli(nowMillis).minus(BalancingHistory.WEEK));
            news.decisions()
                    .forEach(decision -> decisionFiles.append(
                            ApiJson.writeText(new BalancingHistory(List.of(decision), List.of())), nowMillis));
        });
    }

    /** Writes the hours that have changed, at most once per minute unless the daemon stops. */
    void save(boolean isLast, long nowMillis) {
        List<BalancingHistory.Hour> hours = history.hours();
        if ((isLast || Math.abs(nowMillis - savedMillis) >= SAVE_MILLIS) && !hours.equals(savedHours)) {
            Set<BalancingHistory.Hour> saved = Set.copyOf(savedHours);
            hourFiles.append(
                    ApiJson.writeText(new BalancingHistory(
                            List.of(),
                            hours.stream().filter(hour -> !saved.contains(hour)).toList())),
                    nowMillis);
            savedHours = hours;
            savedMillis = nowMillis;
        }
    }

    void removeOld(long nowMillis) {
        decisionFiles.removeOld(nowMillis);
        hourFiles.removeOld(nowMillis);
    }

    BalancingHistory history(long nowMillis) {
        return history.since(Instant.ofEpochMilli(nowMillis).minus(BalancingHistory.WEEK));
    }

    /** Returns the part that a reader may see. */
    static BalancingHistory visiblePart(BalancingHistory all, Visibility view) {
        return new BalancingHistory(
                all.decisions().stream()
                        .filter(decision -> view.seesProgramsOf(decision.uid()))
                        .map(decision ->
                                decision.with(view.command(decision.uid(), decision.command()), decision.outcome()))
                        .toList(),
                all.hours());
    }
}
