package org.fulcrum.views.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.views.kit.data.NodeWords;

/**
 * A list of events in which only the newest of each repeated failure remains. Immutable.
 *
 * @param events newest first
 * @param counts how many events each remaining repeated event stands for
 */
record RepeatedEvents(List<ClusterEvent> events, Map<ClusterEvent, Integer> counts) {
    /** A failure after a longer time is no repetition. */
    private static final Duration MAX_GAP = Duration.ofMinutes(30);

    private record Run(ClusterEvent newest, ClusterEvent oldest) {}

    /**
     * Folds events that are sorted newest first. The target of a move does not count, because a drain tries several.
     */
    static RepeatedEvents of(List<ClusterEvent> all) {
        List<ClusterEvent> events = new ArrayList<>();
        Map<ClusterEvent, Integer> counts = new HashMap<>();
        Map<List<Object>, Run> runs = new HashMap<>();
        for (ClusterEvent event : all) {
            if (event.result() != ClusterEvent.Result.REFUSED && event.result() != ClusterEvent.Result.FAILED) {
                events.add(event);
                continue;
            }
            List<Object> likeness = List.of(
                    event.kind(),
                    event.node(),
                    event.process(),
                    event.askedBy(),
                    event.result(),
                    NodeWords.withoutNumbers(event.detail()));
            Run run = runs.get(likeness);
            if (run == null
                    || Duration.between(event.time(), run.oldest().time()).compareTo(MAX_GAP) > 0) {
                runs.put(likeness, new Run(event, event));
                events.add(event);
            } else {
                runs.put(likeness, new Run(run.newest(), event));
                counts.put(run.newest(), counts.getOrDefault(run.newest(), 1) + 1);
            }
        }
        return new RepeatedEvents(events, counts);
    }

    /** Returns the result of an event, with the number of its repetitions. */
    String result(ClusterEvent event) {
        return event.result().word() + (counts.containsKey(event) ? " ×" + counts.get(event) : "");
    }
}
