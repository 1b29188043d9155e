package org.fulcrum.runtime.jobmanager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.remotestart.JobConnections;

/** The jobs on other nodes that need this node for their callers or their streams. Thread-safe. */
record CallerTies(JobMoves moves, JobConnections connections) {
    private static final String REMEDY =
            "; it can be freed (--nohup) if its input is read and it can write to its working directory";

    /** Begins to end the ties. A tie with a relayed stream stays, unless {@code isFreed} accepts its subject. */
    void release(Predicate<String> isFreed) {
        moves.freeRelayedJobs(isFreed);
        Set<String> relayed = moves.relayedJobs();
        for (JobConnections.Tie tie : connections.ties()) {
            subject(tie, relayed).ifPresent(subject -> tie.reportDrain(isFreed.test(subject)));
        }
    }

    private Optional<String> subject(JobConnections.Tie tie, Set<String> relayed) {
        return tie.isAtCaller()
                ? Optional.of(tie.job().toString())
                : moves.jobOfStub(tie.job().pid()).filter(id -> !relayed.contains(id));
    }

    /** Returns one need per job. */
    List<NodeNeed> needs() {
        Set<String> relayed = moves.relayedJobs();
        List<NodeNeed> needs = new ArrayList<>();
        relayed.forEach(id -> needs.add(
                new NodeNeed(NodeNeed.Kind.STREAM, id, "uses a terminal, pipe or file of this node" + REMEDY)));
        for (JobConnections.Tie tie : connections.ties()) {
            String text = tie.isAtCaller()
                    ? "had a remote start from this node (--home best), and may use its terminal, pipe or file" + REMEDY
                    : "its caller on another node still waits through this node";
            subject(tie, relayed).ifPresent(subject -> needs.add(new NodeNeed(NodeNeed.Kind.STREAM, subject, text)));
        }
        return needs;
    }
}
