package org.fulcrum.runtime.archive;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.member.membership.Visibility;

/** The events on the disk of one node. One thread may add events; all threads may read. */
final class EventLog {

    /** Max number of events in an answer. */
    static final int MAX_EVENTS = 10_000;

    private static final long MAX_BYTES = 16L * 1024 * 1024;

    private final LineFiles files;

    EventLog(Path stateDirectory) {
        files = new LineFiles(stateDirectory.resolve("events"), "fulcrum-events 1", Archive.EVENT_AGE, MAX_BYTES);
    }

    void add(StoredEvent event, long nowMillis) {
        files.append(PackedJson.GSON.toJson(event), nowMillis);
    }

    void removeOld(long nowMillis) {
        files.removeOld(nowMillis);
    }

    /**
     * Returns the newest events since a time that a reader may see. One more than the max shows that there are more.
     */
    List<StoredEvent> read(long sinceMillis, Visibility view) {
        return files.newestLines(Long.MAX_VALUE)
                .flatMap(line -> PackedJson.parse(line, StoredEvent.class).stream())
                .filter(event -> event.timeMillis() >= sinceMillis)
                .flatMap(event -> event.visibleTo(view).stream())
                .limit(MAX_EVENTS + 1)
                .toList()
                .reversed();
    }

    /** Merges the events of several nodes. Leaves out copies and withdrawn events. */
    static EventList merge(List<StoredEvent> events, List<String> silentNodes, boolean truncated) {
        Map<String, StoredEvent> byId = new LinkedHashMap<>();
        events.forEach(event -> byId.merge(
                event.id(),
                event,
                (known, other) -> other.withdrawn() || (!known.withdrawn() && other.timeMillis() < known.timeMillis())
                        ? other
                        : known));
        // A job is lost once, although its node and the archivists all notice that.
        Set<String> lostJobs = new HashSet<>();
        List<ClusterEvent> merged = byId.values().stream()
                .filter(event -> !event.withdrawn())
                .sorted(Comparator.comparingLong(StoredEvent::timeMillis))
                .filter(event ->
                        event.kind() != ClusterEvent.Kind.LOSS || event.job().isEmpty() || lostJobs.add(event.job()))
                .map(StoredEvent::toEvent)
                .toList();
        int surplus = Math.max(0, merged.size() - MAX_EVENTS);
        return new EventList(merged.subList(surplus, merged.size()), silentNodes, truncated || surplus > 0);
    }
}
