package org.fulcrum.runtime.api.reboot;

import java.time.Instant;
import java.util.List;

/**
 * The latest rolling reboot of the local site.
 *
 * @param state {@code running}, {@code done}, {@code cancelled} or {@code failed}; see also {@link #NONE}
 * @param note why the progress may be outdated; empty while the leader answers
 * @param stop why no further node is rebooted; empty while the reboot continues
 * @param nodes in the order of their turns
 * @param warnings what jobs may miss at their new homes, and the processes that have ended with their node
 * @param atOnce the max number of nodes that are out of service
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
        List<String> warnings,
        int atOnce) {
    /** The progress in a site that knows no rolling reboot. */
    public static final RebootProgress NONE =
            new RebootProgress("none", "", "", "", Instant.EPOCH, false, "", List.of(), List.of(), 1);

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
}
