package org.fulcrum.runtime.api.reboot;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The latest rolling reboot of the local site.
 *
 * @param state {@code running}, {@code done}, {@code cancelled} or {@code failed}; see also {@link #NONE}
 * @param note why the progress may be outdated; empty while the leader answers
 * @param stop why no further node is rebooted; empty while the reboot continues
 * @param nodes in the order of their turns
 * @param warnings what jobs may miss at their new homes, and the processes that have ended with their node
 */
public record RebootProgress(
        String state,
        String note,
        String by,
        String reason,
        Instant started,
        boolean hibernates,
        String stop,
        List<Node> nodes,
        List<String> warnings) {
    /** The progress in a site that knows no rolling reboot. */
    public static final RebootProgress NONE =
            new RebootProgress("none", "", "", "", Instant.EPOCH, false, "", List.of(), List.of());

    /**
     * One node.
     *
     * @param since the start of the stage; 1970 if that is unknown
     * @param detail what the node waits for, or why it has failed
     */
    public record Node(String name, RebootStage stage, Instant since, String detail) {}

    /** Copies the lists. */
    public RebootProgress {
        nodes = List.copyOf(nodes);
        warnings = List.copyOf(warnings);
    }

    /** Returns whether the reboot has not ended. */
    public boolean isRunning() {
        return state.equals("running");
    }

    /** Returns the number of nodes in a stage. */
    public long count(RebootStage stage) {
        return nodes.stream().filter(node -> node.stage == stage).count();
    }

    /**
     * Returns when the last node will be done at the pace so far. Empty before the first node is done, and while a node
     * waits for a job's end.
     */
    public Optional<Instant> expectedEnd() {
        long left = nodes.stream()
                .filter(node -> !node.stage.isFinal() && (stop.isEmpty() || node.stage != RebootStage.WAITING))
                .count();
        return nodes.stream()
                .filter(node -> node.stage == RebootStage.DONE)
                .map(Node::since)
                .max(Comparator.naturalOrder())
                .filter(last -> isRunning() && last.isAfter(started) && count(RebootStage.BLOCKED) == 0)
                .map(last -> last.plus(
                        Duration.between(started, last).multipliedBy(left).dividedBy(count(RebootStage.DONE))));
    }
}
