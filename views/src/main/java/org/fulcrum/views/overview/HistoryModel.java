package org.fulcrum.views.overview;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.ClusterDetails;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.MapModel;

/**
 * The time that the map shows. At most one request to the archive is open, so a moving slider skips times instead of
 * queueing them. Does not use JavaFX.
 */
final class HistoryModel {
    private final Archive archive;
    private final MapModel map;
    private final ZoneId zone;
    private final Executor fxThread;
    private final Consumer<String> status;
    private Optional<Instant> wanted = Optional.empty();
    private boolean asking;

    /** Creates a model that shows the present. {@code status} receives a text about what the map shows. */
    HistoryModel(Archive archive, MapModel map, ZoneId zone, Executor fxThread, Consumer<String> status) {
        this.archive = archive;
        this.map = map;
        this.zone = zone;
        this.fxThread = fxThread;
        this.status = status;
    }

    void showPresent() {
        wanted = Optional.empty();
        map.showPast(Optional.empty());
        status.accept("Now");
    }

    void show(Instant time) {
        wanted = Optional.of(time);
        if (asking) {
            return;
        }
        asking = true;
        Answer.deliver(
                archive.pastAt(time)
                        .thenApply(past -> new SnapshotIndex(past.snapshot(), ClusterDetails.ofPast(past.jobs()))),
                fxThread,
                past -> answered(
                        time, Optional.of(past), Formats.time(past.snapshot().takenAt(), zone)),
                why -> answered(time, Optional.empty(), why));
    }

    private void answered(Instant time, Optional<SnapshotIndex> past, String text) {
        asking = false;
        wanted.ifPresent(latest -> {
            // Without an answer the map stays empty. The present could be mistaken for the chosen time.
            map.showPast(past.or(() -> map.shown().map(HistoryModel::emptied)));
            status.accept(text);
            if (!latest.equals(time)) {
                show(latest);
            }
        });
    }

    private static SnapshotIndex emptied(SnapshotIndex cluster) {
        ClusterSnapshot old = cluster.snapshot();
        return new SnapshotIndex(new ClusterSnapshot(
                old.takenAt(),
                old.self(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                old.policy(),
                List.of(),
                List.of()));
    }
}
