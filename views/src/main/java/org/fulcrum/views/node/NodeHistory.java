package org.fulcrum.views.node;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.events.EventLog;
import org.fulcrum.views.kit.data.Answer;

/** Fetches the samples and the events of one node's last hour. */
final class NodeHistory {
    /** The period that the charts show. */
    static final Duration PERIOD = Duration.ofHours(1);

    /** Min time between two requests for the samples of the same node. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Archive archive;
    private final Clock clock;
    private final Executor fxThread;
    private final Runnable listener;
    private final EventLog log;
    private String node = "";
    private List<NodeSample> samples = List.of();
    private String note = "";
    private Instant askedAt = Instant.EPOCH;
    private int requestNumber;
    private boolean pending;

    /** Creates an empty history. The listener is called on the JavaFX thread after each change. */
    NodeHistory(Archive archive, Clock clock, Executor fxThread, Runnable listener) {
        this.archive = archive;
        this.clock = clock;
        this.fxThread = fxThread;
        this.listener = listener;
        log = new EventLog(archive, PERIOD, clock, fxThread, listener);
    }

    /** Fetches the history of a node, if the node is another one than before or if its history is old. */
    void follow(String name) {
        if (!name.equals(node)) {
            node = name;
            samples = List.of();
            note = "Asking for the last hour…";
            listener.run();
        } else if (pending || Duration.between(askedAt, clock.instant()).abs().compareTo(INTERVAL) < 0) {
            return;
        }
        pending = true;
        askedAt = clock.instant();
        int number = ++requestNumber;
        Answer.deliver(
                archive.nodeSamples(name),
                fxThread,
                answer -> received(number, answer, "No figures for the last hour"),
                why -> received(number, samples, "Cannot read the last hour: " + why));
        log.refreshIfDue();
    }

    private void received(int number, List<NodeSample> answer, String noteIfEmpty) {
        if (number == requestNumber) {
            pending = false;
            samples = answer;
            note = noteIfEmpty;
            listener.run();
        }
    }

    /** Returns the samples, oldest first. */
    List<NodeSample> samples() {
        return samples;
    }

    /** Returns the text to show if there are no samples. */
    String note() {
        return note;
    }

    /** Returns the text to show if there are no events. */
    String eventNote() {
        if (!log.warning().isEmpty()) {
            return log.warning();
        }
        return log.isLoaded() ? "No events in the last hour." : "Asking for events…";
    }

    /** Returns the events of the last hour that concern the node, newest first. */
    List<ClusterEvent> events() {
        Instant since = clock.instant().minus(PERIOD);
        return log.events().reversed().stream()
                .filter(event -> event.node().equals(node)
                        || (event.kind() == ClusterEvent.Kind.MOVE && event.to().equals(node))
                        || event.process()
                                .filter(key -> key.home().equals(node))
                                .isPresent())
                .filter(event -> !event.time().toInstant().isBefore(since))
                .toList();
    }
}
