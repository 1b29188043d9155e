package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.EachJobFaultPoint;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Moves jobs whose ranks stay on their hosts, also while runtimes and machines fail. n4 gives the orders. n2 stands for
 * a node with another kernel: programs cannot use its vdso in place of another one.
 */
@SecondTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.guest")
@Tag("runtime.mailbox")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StayingRanksFaultsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

    private final Lab lab = Lab.up("t-staying-ranks", NODES.size(), Map.of(), List.of("n2: kernel.hide=vdso"));

    @AfterEach
    void nothingIsLeft() {
        PartsJob.assertNothingIsLeft(lab, NODES);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** Starts the move of a job from n1 to n2, and returns when the move waits at a fault point of n1. */
    private static CompletableFuture<Lab.CommandResult> holdMove(
            RankJob rank, NodeRuntime oldHome, JobFaultPoint point) {
        return oldHome.holdAt(point, () -> rank.job().startMove("", "n2"));
    }

    @EachJobFaultPoint
    void rankHasOneHomeAfterTheFailureOfARuntime(JobFaultPoint point, String failing, String home) throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, failing);
        for (String fault : List.of("error", "kill")) {
            try (RankJob rank = new RankJob(lab, "n4", "n3")) {
                String body = rank.pidOn("n3");
                runtime.setFaultPoint(point.name(), fault);
                CompletableFuture<Lab.CommandResult> move = rank.job().startMove("", "n2");
                if (fault.equals("kill")) {
                    runtime.restartAfterEnd(NODES);
                }
                Lab.CommandResult unusedResult = move.join();
                rank.job().awaitState("running");
                rank.awaitPlace(home, "n3");
                rank.signal();
                assertEquals(body, rank.pidOn("n3"));
                rank.assertFindsNoFault();
            }
        }
    }

    @Test
    void rankMovesOnAfterSeveralHomesAndARestart() throws IOException {
        try (RankJob rank = new RankJob(lab, "n4", "n3")) {
            for (String home : List.of("n4", "n1", "n2")) {
                rank.job().move("", home);
                rank.awaitPlace(home, "n3");
                rank.signal();
            }
            NodeRuntime runtime = new NodeRuntime(lab, "n2");
            runtime.terminateForRestart();
            runtime.restartAfterEnd(NODES);
            for (String node : List.of("n1", "n2", "n3")) {
                rank.moveRank(node);
                rank.signal();
            }
            rank.job().move("", "n3");
            rank.awaitPlace("n3", "n3");
            rank.assertFindsNoFault();
        }
    }

    @Test
    void signalInThePauseReachesTheRank() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        try (RankJob rank = new RankJob(lab, "n4", "n3")) {
            for (JobFaultPoint point : List.of(JobFaultPoint.JOB_FROZEN, JobFaultPoint.JOB_SENT)) {
                CompletableFuture<Lab.CommandResult> move = holdMove(rank, runtime, point);
                rank.sendSignal();
                Files.delete(runtime.heldFile());
                move.join().requireSuccess();
                rank.awaitSignals();
                rank.job().move("", "n1");
                rank.awaitPlace("n1", "n3");
            }
            rank.assertFindsNoFault();
        }
    }

    @Test
    void administratorResumesAJobWhoseNewHomeIsOff() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        try (RankJob rank = new RankJob(lab, "n4", "n3")) {
            CompletableFuture<Lab.CommandResult> unusedMove = holdMove(rank, runtime, JobFaultPoint.JOB_HANDED_OVER);
            lab.off("n2");
            Files.delete(runtime.heldFile());
            rank.job().awaitState("in-doubt");
            rank.job().order("resolve", rank.job().id(), "--resume").requireSuccess();
            lab.on("n2");
            rank.awaitPlace("n1", "n3");
            rank.assertFindsNoFault();
        }
    }

    @Test
    void rankComesHomeBeforeItsJobHibernates() throws IOException {
        try (RankJob rank = new RankJob(lab, "n4", "n3")) {
            rank.job().order("hibernate", rank.job().id(), "--nohup").requireSuccess();
            Waits.until(
                    "n3 has no body", PartsJob.TIMEOUT, () -> rank.pidOn("n3").isEmpty());
            rank.job().order("resume", rank.job().id()).requireSuccess();
            rank.assertFindsNoFault();
        }
    }
}
