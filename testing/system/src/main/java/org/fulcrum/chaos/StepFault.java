package org.fulcrum.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.runtime.job.JobFaultPoint;

/** A fault of the node that reaches a point of a move. The job must survive each of these faults. */
record StepFault(JobFaultPoint point, Kind kind) {
    /** Kinds of faults, each with its action at the fault point. */
    enum Kind {
        /** The step throws an error. */
        ERROR("error"),
        /** The runtime is killed, and a new runtime is started. */
        KILL("kill"),
        /** The node is disconnected from the network for 2 s, and the move continues meanwhile. */
        CUT("hold");

        private final String action;

        Kind(String action) {
            this.action = action;
        }
    }

    /** Returns each kind of fault at each point of a move between two nodes. */
    static List<StepFault> all() {
        return EnumSet.range(JobFaultPoint.JOB_FROZEN, JobFaultPoint.JOB_LEFT).stream()
                .flatMap(point -> Stream.of(Kind.values()).map(kind -> new StepFault(point, kind)))
                .toList();
    }

    /** Returns the node that fails in a move. */
    String victim(String oldHome, String newHome) {
        return PowerCut.AT_NEW_HOME.contains(point) ? newHome : oldHome;
    }

    /**
     * Causes the fault, and waits until all nodes see each other again.
     *
     * @param moves starts moves, and returns their end
     * @return false if the moves have ended without reaching the point
     */
    boolean cause(Lab lab, String victim, Supplier<CompletableFuture<?>> moves)
            throws IOException, InterruptedException {
        NodeRuntime runtime = new NodeRuntime(lab, victim, ChaosLab.NODE_TIMEOUT);
        runtime.setFaultPoint(point.name(), kind.action);
        Path file = runtime.faultFile(point.name());
        CompletableFuture<?> end = moves.get();
        ChaosLab.await(
                "a move reaches " + point + " or ends", () -> !Files.exists(file) || end.isDone(), end::toString);
        if (Files.deleteIfExists(file)) {
            return false;
        }
        if (kind == Kind.KILL) {
            runtime.restartAfterEnd(Chaos.NODES);
        } else if (kind == Kind.CUT) {
            Path held = runtime.heldFile();
            ChaosLab.await("the move is held at " + point, () -> Files.exists(held), end::toString);
            NodeLink link = new NodeLink(lab, victim);
            link.cut();
            Files.delete(held);
            Thread.sleep(Faults.CUT_MILLIS);
            link.restore();
            runtime.awaitConnected(Faults.others(victim));
        }
        return true;
    }
}
