package org.fulcrum.views.events;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.views.kit.data.WordFilter;

/**
 * The user's choice among the events.
 *
 * @param text words that must all occur in an event
 * @param kind kind of the events; empty for all kinds
 * @param since time of the oldest event
 */
record EventFilter(String text, Optional<ClusterEvent.Kind> kind, Instant since) {
    /** Returns the accepted events, in the same order. */
    List<ClusterEvent> apply(List<ClusterEvent> events) {
        WordFilter words = new WordFilter(text);
        return events.stream()
                .filter(event -> kind.isEmpty() || kind.get() == event.kind())
                .filter(event -> !event.time().toInstant().isBefore(since))
                .filter(event -> words.isEmpty()
                        || words.matches(
                                event.kind().word(),
                                event.node(),
                                event.to(),
                                event.process().map(Object::toString).orElse(""),
                                event.jobName()
                                        .map(job -> job.id() + " " + job.name())
                                        .orElse(""),
                                event.command(),
                                event.user(),
                                EventText.askedBy(event),
                                EventText.reason(event),
                                event.result().word(),
                                event.detailWithWarnings()))
                .toList();
    }
}
