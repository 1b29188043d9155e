package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.Notice;

/**
 * One order for several jobs. The jobs move one after the other, so each gets the room that the others have left. If
 * the user cancels one job, the remaining jobs stay.
 */
final class JobGroupOrder {
    private final MoveSender moves;
    private final SequencedMap<String, Destination> unsent;
    private final int total;
    private final BiConsumer<Notice, Map<String, Destination>> onEnd;
    private final Map<String, Destination> origins = new LinkedHashMap<>();
    private final List<Notice> problems = new ArrayList<>();

    /** {@code onEnd} receives the summary, and the targets that would undo the order. */
    JobGroupOrder(
            MoveSender moves, Map<String, Destination> targets, BiConsumer<Notice, Map<String, Destination>> onEnd) {
        this.moves = moves;
        this.unsent = new LinkedHashMap<>(targets);
        this.total = targets.size();
        this.onEnd = onEnd;
    }

    void sendNext() {
        while (!unsent.isEmpty()) {
            Map.Entry<String, Destination> next = unsent.pollFirstEntry();
            Optional<JobEntry> job = moves.movableJob(next.getKey(), problems::add);
            if (job.isPresent()) {
                JobMoveChoice order = new JobMoveChoice(job.get(), next.getValue(), false);
                moves.send(order, (result, notice) -> answered(order, result, notice));
                return;
            }
        }
        onEnd.accept(summary(), origins);
    }

    private void answered(JobMoveChoice order, Optional<MoveResult> result, Notice notice) {
        if (result.filter(MoveResult::succeeded).isPresent()) {
            origins.put(order.job().id(), order.origin());
        } else if (result.orElse(null) instanceof MoveResult.RolledBack back && back.isCancelled()) {
            unsent.clear();
        }
        if (notice.tone() != Notice.Tone.SUCCESS) {
            problems.add(notice);
        }
        sendNext();
    }

    private Notice summary() {
        String count = origins.size() + " of " + Formats.quantity(total, "job") + " moved.";
        return problems.stream()
                .max(Comparator.comparing(Notice::tone))
                .map(worst -> Notice.of(worst.tone(), count + " " + worst.text()))
                .orElse(Notice.of(Notice.Tone.SUCCESS, count));
    }
}
