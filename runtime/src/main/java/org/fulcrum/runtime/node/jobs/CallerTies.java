package org.fulcrum.runtime.node.jobs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.JobConnections;
import org.fulcrum.runtime.move.job.JobMoves;

/** The jobs on other nodes that need this node for their callers or their streams. Thread-safe. */
record CallerTies(JobMoves moves, JobConnections connections) {
    private static final String REMEDY =
            "; --nohup frees it, if its input is read and it can write to its working directory";

    /** Begins to end the ties. Without {@code nohup}, those with a relayed stream stay. */
    void release(boolean nohup) {
        if (nohup) {
            moves.freeRelayedJobs();
        }
        Set<String> relayed = moves.relayedJobs();
        connections.ties().stream()
                .filter(tie -> tie.isAtCaller() || movedJob(tie, relayed).isPresent())
                .forEach(tie -> tie.reportDrain(nohup));
    }

    private Optional<String> movedJob(JobConnections.Tie tie, Set<String> relayed) {
        return moves.jobOfStub(tie.job().pid()).filter(id -> !relayed.contains(id));
    }

    /** Returns one line per job. */
    List<String> needs() {
        Set<String> relayed = moves.relayedJobs();
        List<String> needs = new ArrayList<>();
        relayed.forEach(id -> needs.add("job " + id + ": uses a terminal, pipe or file of this node" + REMEDY));
        for (JobConnections.Tie tie : connections.ties()) {
            if (tie.isAtCaller()) {
                needs.add("job of process " + tie.job()
                        + ": was called from this node with --home best, and may use its terminal, pipe or file"
                        + REMEDY);
            } else {
                movedJob(tie, relayed)
                        .ifPresent(id ->
                                needs.add("job " + id + ": its caller on another node still waits through this node"));
            }
        }
        return needs;
    }
}
