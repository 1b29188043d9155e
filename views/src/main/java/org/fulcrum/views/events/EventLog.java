package org.fulcrum.views.events;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;

/**
 * A copy of the latest events of the archive. Most requests ask only for the last minutes, because each request goes to
 * all nodes. Does not use JavaFX, but must be used on the JavaFX thread.
 */
public final class EventLog {
    /** Min time between an answer and the next request. */
    static final Duration INTERVAL = Duration.ofSeconds(3);

    /** A request for new events reaches back this far, because clocks differ and deaths are stored late. */
    private static final Duration OVERLAP = Duration.ofMinutes(2);

    /** All events are fetched again after this time. */
    private static final Duration RELOAD = Duration.ofMinutes(5);

    private static final int MAX_NAMED_NODES = 5;

    private final Archive archive;
    private final Duration period;
    private final Clock clock;
    private final Executor fxThread;
    private final Runnable listener;
    private List<ClusterEvent> events = List.of();
    private List<String> silentNodes = List.of();
    private boolean truncated;
    private boolean pending;
    private boolean loaded;
    private String error = "";
    private Instant answeredAt = Instant.EPOCH;
    private Instant completeUntil = Instant.EPOCH;
    private Instant reloadAt = Instant.MIN;

    /**
     * Creates an empty copy.
     *
     * @param period age of the oldest event to fetch
     * @param listener called on the JavaFX thread after each answer or failure
     */
    public EventLog(Archive archive, Duration period, Clock clock, Executor fxThread, Runnable listener) {
        this.archive = archive;
        this.period = period;
        this.clock = clock;
        this.fxThread = fxThread;
        this.listener = listener;
    }

    /** Asks the archive for events, unless a request is pending or was answered less than 3 s ago. */
    public void refreshIfDue() {
        Instant now = clock.instant();
        if (pending || Duration.between(answeredAt, now).abs().compareTo(INTERVAL) < 0) {
            return;
        }
        pending = true;
        boolean all = !now.isBefore(reloadAt);
        Instant since = all ? now.minus(period) : completeUntil.minus(OVERLAP);
        Answer.deliver(archive.events(since), fxThread, list -> received(list, since, now, all), this::finish);
    }

    private void received(EventList list, Instant since, Instant askedAt, boolean all) {
        List<ClusterEvent> merged = new ArrayList<>();
        if (all) {
            reloadAt = askedAt.plus(RELOAD);
            truncated = list.truncated();
        } else {
            int kept = events.size();
            while (kept > 0 && !events.get(kept - 1).time().toInstant().isBefore(since)) {
                kept--;
            }
            merged.addAll(events.subList(0, kept));
            // A node that answers again also has older events that are missing here.
            if (list.truncated() || !list.silentNodes().containsAll(silentNodes)) {
                reloadAt = Instant.MIN;
            }
        }
        list.events().stream()
                .filter(event -> !event.time().toInstant().isBefore(since))
                .forEach(merged::add);
        events = List.copyOf(merged);
        silentNodes = list.silentNodes();
        completeUntil = askedAt;
        loaded = true;
        finish("");
    }

    private void finish(String failure) {
        error = failure;
        pending = false;
        answeredAt = clock.instant();
        listener.run();
    }

    /** Returns the events, oldest first. */
    public List<ClusterEvent> events() {
        return events;
    }

    /** Returns whether the archive has answered at least once. */
    public boolean isLoaded() {
        return loaded;
    }

    /** Returns why events may be missing; empty if the list is complete. */
    public String warning() {
        if (!error.isEmpty()) {
            return "Cannot read the events: " + error + ". The console tries again.";
        }
        String cut = truncated ? "Older events are left out, because there are too many." : "";
        if (silentNodes.isEmpty()) {
            return cut;
        }
        int unnamed = silentNodes.size() - MAX_NAMED_NODES;
        String names =
                String.join(", ", silentNodes.stream().limit(MAX_NAMED_NODES).toList())
                        + (unnamed > 0 ? " and " + Formats.count(unnamed) + " more" : "");
        return PlainText.of("Events may be missing: " + names + " did not answer. " + cut)
                .strip();
    }
}
