package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lets runtimes and machines fail while parts exchange a checked stream. n4 gives the orders. */
@SecondTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.linux")
@Tag("native-btl.part")
@Timeout(value = 3600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartFaultsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

    private final Lab lab = Lab.up("t-part-faults", NODES.size());

    @AfterEach
    void nothingIsLeft() {
        PartsJob.assertNothingIsLeft(lab, NODES);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private PartsJob startStream() throws IOException {
        PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", PartsJob.STREAM);
        job.awaitFile("ready");
        return job;
    }

    @ParameterizedTest
    @CsvSource({
        "JOB_FROZEN, n2, n2",
        "JOB_FILES_CREATED, n3, n2",
        "JOB_SENT, n2, n2",
        "JOB_PREPARED, n3, n2",
        "JOB_HANDED_OVER, n2, n3",
        "JOB_RUNNING, n3, n3",
        "JOB_LEFT, n2, n3"
    })
    void streamSurvivesTheDeathOfARuntime(JobFaultPoint point, String failing, String home) throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, failing);
        try (PartsJob job = startStream()) {
            runtime.setFaultPoint(point.name(), "kill");
            CompletableFuture<Lab.CommandResult> move = job.startMove("n2", "n3");
            runtime.restartAfterEnd(NODES);
            Lab.CommandResult unusedResult = move.join();
            job.awaitState("running");

            assertEquals(List.of("n1", home), job.homes());
            job.assertStreamIsWhole();
        }
    }

    private PartsJob startCounter(String script) throws IOException {
        PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", script);
        job.awaitFile("ready");
        return job;
    }

    @ParameterizedTest
    @CsvSource({"JOB_SENT, n2", "JOB_HANDED_OVER, n2", "JOB_RUNNING, n3"})
    void lockSurvivesTheDeathOfARuntime(JobFaultPoint point, String failing) throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, failing);
        try (PartsJob job = startCounter(LockedCounter.withLocksInBothParts())) {
            runtime.setFaultPoint(point.name(), "kill");
            CompletableFuture<Lab.CommandResult> move = job.startMove("n2", "n3");
            runtime.restartAfterEnd(NODES);
            Lab.CommandResult unusedResult = move.join();

            assertEquals(LockedCounter.RIGHT, job.finish());
        }
    }

    /** The new home dies after the old home has released the lock, so the old copy must take it again. */
    @Test
    void pausedPartOutlivesItsRuntimeAndARollback() throws IOException {
        NodeRuntime paused = new NodeRuntime(lab, "n1");
        NodeRuntime oldHome = new NodeRuntime(lab, "n2");
        try (PartsJob job = startCounter(LockedCounter.withLocksInBothParts())) {
            CompletableFuture<Lab.CommandResult> move =
                    oldHome.holdAt(JobFaultPoint.JOB_HANDED_OVER, () -> job.startMove("n2", "n3"));
            lab.off("n3");
            Files.delete(oldHome.heldFile());
            paused.kill();
            lab.on("n3");
            paused.restartAfterEnd(NODES);
            Lab.CommandResult unusedResult = move.join();

            assertEquals(LockedCounter.RIGHT, job.finish());
            assertEquals(List.of("n1", "n2"), job.homes());
        }
    }

    @Test
    void partsWithLocksMoveAtTheSameTime() throws IOException {
        NodeRuntime first = new NodeRuntime(lab, "n1");
        NodeRuntime second = new NodeRuntime(lab, "n2");
        try (PartsJob job = startCounter(LockedCounter.withLocksInBothParts())) {
            CompletableFuture<Lab.CommandResult> firstMove =
                    first.holdAt(JobFaultPoint.JOB_SENT, () -> job.startMove("n1", "n3"));
            CompletableFuture<Lab.CommandResult> secondMove =
                    second.holdAt(JobFaultPoint.JOB_SENT, () -> job.startMove("n2", "n4"));
            Files.delete(first.heldFile());
            Files.delete(second.heldFile());
            firstMove.join().requireSuccess();
            secondMove.join().requireSuccess();

            assertEquals(LockedCounter.RIGHT, job.finish());
        }
    }

    @Test
    void partWithALockHibernatesOnlyWithItsJob() throws IOException {
        try (PartsJob job = startCounter(LockedCounter.withLocksInBothParts())) {
            List.of("n1", "n3", "n4").forEach(node -> job.order("cordon", node).requireSuccess());
            job.order("drain", "n2", "--jobs", "--hibernate").requireSuccess();
            Waits.until(
                    "the hibernation is refused",
                    PartsJob.TIMEOUT,
                    () -> job.order("events").text().contains("hibernate the whole job"),
                    () -> job.order("events").text());

            assertEquals(List.of("n1", "n2"), job.homes());
            assertEquals(LockedCounter.RIGHT, job.finish());
        } finally {
            NODES.forEach(node -> lab.fulcrum(node, "undrain", node).requireSuccess());
        }
    }

    @Test
    void partWhoseHibernationFailsWaitsForTheLockOfAStoredPart() throws IOException {
        try (PartsJob job = startCounter(LockedCounter.script("n2", "writer", "posix", "blocks"))) {
            NodeRuntime first = new NodeRuntime(lab, "n1");
            CompletableFuture<Lab.CommandResult> hibernation = first.holdAt(
                    JobFaultPoint.JOB_SENT,
                    () -> CompletableFuture.supplyAsync(() -> job.order("hibernate", job.id())));
            awaitStoredSecondPart(job);
            first.kill();
            Files.delete(first.heldFile());
            first.restartAfterEnd(NODES);
            Lab.CommandResult unusedResult = hibernation.join();

            assertEquals(LockedCounter.RIGHT, job.finish());
        }
    }

    @Test
    void killEndsAPausedPart() throws IOException {
        try (PartsJob job = startCounter(LockedCounter.withLocksInBothParts())) {
            job.order("hibernate", job.id()).requireSuccess();
            job.order("resume", job.id() + "/n1", "n1").requireSuccess();
            job.order("kill", job.id()).requireSuccess();
            job.awaitState("ended");
        }
    }

    @Test
    void partMovesWhileTheRuntimeOfItsPeerIsDown() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        try (PartsJob job = startStream()) {
            runtime.kill();
            job.order("migrate", "--job", job.id() + "p1", "n3").requireSuccess();
            runtime.restartAfterEnd(NODES);
            job.assertStreamIsWhole();
        }
    }

    /** Each new copy knows only the old home of the other part, and finds the old copy there. */
    @Test
    void partsThatMoveAtTheSameTimeFindEachOther() throws IOException {
        NodeRuntime second = new NodeRuntime(lab, "n2");
        NodeRuntime third = new NodeRuntime(lab, "n3");
        try (PartsJob job =
                new PartsJob(lab, "n4", "--nodes n1,n2,n3", PartsJob.STREAM.replace(" cat ", " ssh n3 cat "))) {
            job.awaitFile("ready");
            CompletableFuture<Lab.CommandResult> thirdMove =
                    third.holdAt(JobFaultPoint.JOB_SENT, () -> job.startMove("n3", "n4"));
            CompletableFuture<Lab.CommandResult> secondMove =
                    second.holdAt(JobFaultPoint.JOB_LEFT, () -> job.startMove("n2", "n4"));
            Files.delete(third.heldFile());
            thirdMove.join().requireSuccess();
            Files.delete(second.heldFile());
            secondMove.join().requireSuccess();

            job.assertStreamIsWhole();
        }
    }

    @Test
    void administratorResumesAPartWhoseNewHomeIsOff() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        try (PartsJob job = startStream()) {
            CompletableFuture<Lab.CommandResult> unusedMove =
                    runtime.holdAt(JobFaultPoint.JOB_HANDED_OVER, () -> job.startMove("n2", "n3"));
            lab.off("n3");
            Files.delete(runtime.heldFile());
            job.awaitState("in-doubt");
            job.order("resolve", job.id() + "/n2", "--resume").requireSuccess();
            lab.on("n3");
            job.assertStreamIsWhole();
        }
    }

    @Test
    void jobIsLostWithTheMachineOfOnePart() throws IOException {
        try (PartsJob job = startStream()) {
            lab.off("n2");
            lab.on("n2");
            job.awaitState("lost");
        }
    }

    @Test
    void jobHibernatesAsAWholeAndResumesOnOtherNodes() throws IOException {
        try (PartsJob job = startStream()) {
            job.order("hibernate", job.id(), "--nohup").requireSuccess();
            job.awaitState("stored");
            lab.off("n1");
            lab.off("n2");
            job.order("resume", job.id()).requireSuccess();
            job.assertStreamIsWhole();
        } finally {
            lab.on("n1");
            lab.on("n2");
        }
    }

    @Test
    void storedPartResumesAfterTheLeaderOfAHibernationHasDied() throws IOException {
        NodeRuntime leader = new NodeRuntime(lab, "n1");
        try (PartsJob job = startStream()) {
            CompletableFuture<Lab.CommandResult> order =
                    leader.holdAt(JobFaultPoint.JOB_FROZEN, () -> startHibernation(job));
            awaitStoredSecondPart(job);
            leader.kill();
            Files.delete(leader.heldFile());
            leader.restartAfterEnd(NODES);

            assertEquals(1, order.join().status());
            job.awaitState("running");
            assertEquals(List.of("n1", "n2"), job.homes());
            job.assertStreamIsWhole();
        }
    }

    @Test
    void leaderTakesAHibernationBackAfterItsSenderHasDied() throws IOException {
        NodeRuntime leader = new NodeRuntime(lab, "n1");
        NodeRuntime sender = new NodeRuntime(lab, "n3");
        try (PartsJob job = startStream()) {
            CompletableFuture<Lab.CommandResult> unusedOrder =
                    leader.holdAt(JobFaultPoint.JOB_FROZEN, () -> startHibernation(job));
            awaitStoredSecondPart(job);
            sender.kill();
            sender.restartAfterEnd(NODES);
            job.order("cancel", job.id()).requireSuccess();
            Files.delete(leader.heldFile());

            job.awaitState("running");
            job.assertStreamIsWhole();
        }
    }

    private CompletableFuture<Lab.CommandResult> startHibernation(PartsJob job) {
        return CompletableFuture.supplyAsync(() -> lab.fulcrum("n3", "hibernate", job.id(), "--nohup"), Lab.OWN_THREAD);
    }

    private void awaitStoredSecondPart(PartsJob job) {
        Waits.until(
                "the second part is stored",
                PartsJob.TIMEOUT,
                () -> job.homes().getLast().isEmpty(),
                job::homes);
    }

    @Test
    void killEndsAllParts() throws IOException {
        try (PartsJob job = startStream()) {
            job.order("kill", job.id()).requireSuccess();

            assertEquals(128 + 15, job.order("wait", job.id()).status());
        }
    }

    @Test
    void cancelOfTheJobReachesTheMoveOfItsSecondPart() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        try (PartsJob job = startStream()) {
            CompletableFuture<Lab.CommandResult> move =
                    runtime.holdAt(JobFaultPoint.JOB_FROZEN, () -> job.startMove("n2", "n3"));
            Lab.CommandResult cancel = job.order("cancel", job.id());
            Files.delete(runtime.heldFile());

            assertEquals(
                    "the move of " + job.id() + " to n3 is cancelled",
                    cancel.requireSuccess().strip());
            assertEquals(1, move.join().status());
            assertEquals(List.of("n1", "n2"), job.homes());
            job.assertStreamIsWhole();
        }
    }

    @Test
    void remoteShellRefusesATunnelAndRunsACommandInTheBackground() throws IOException {
        String script = """
        ssh -N -L 8080:localhost:80 n2; echo tunnel $?
        ssh -f n2 'until [ -e returned ]; do sleep 0.1; done; hostname >remote'; echo background $?
        touch returned; until [ -s remote ]; do sleep 0.1; done; cat remote
        """;
        try (PartsJob job = new PartsJob(lab, "n4", "--nodes n1,n2", script)) {
            assertEquals("tunnel 255\nbackground 0\nn2", job.finish());
        }
    }

    @Test
    void remoteShellAdmitsOnlyTheJob() throws IOException {
        try (PartsJob job = new PartsJob(
                lab,
                "n4",
                "--nodes n1,n2",
                "FULCRUM_PART_SECRET=wrong ssh n2 true; echo $? >status\n" + PartsJob.STREAM)) {
            job.awaitFile("ready");
            assertEquals("255", job.text("status"));
            job.assertStreamIsWhole();
        }
    }

    /**
     * Sends an empty frame with the number of the network on n2, and returns how many packets that network has
     * received.
     */
    private long packetsAfter(String node, String user, int sourcePort) {
        String inPart = "nsenter -n -t $(pgrep fulcrum-network) ip -j -d -s link show type vxlan";
        JsonObject device = JsonParser.parseString(
                        lab.exec("n2", "sh", "-c", inPart).requireSuccess())
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        int vni = device.getAsJsonObject("linkinfo")
                .getAsJsonObject("info_data")
                .get("id")
                .getAsInt();
        Lab.CommandResult unusedResult = lab.exec(
                node,
                "setpriv",
                "--reuid=" + user,
                "/usr/bin/python3",
                "-c",
                "import socket, struct; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', " + sourcePort
                        + ")); s.sendto(struct.pack('!II', 8 << 24, " + vni + " << 8) + bytes([2] * 60), ('n2', 489))");
        return JsonParser.parseString(lab.exec("n2", "sh", "-c", inPart).requireSuccess())
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("stats64")
                .getAsJsonObject("rx")
                .get("packets")
                .getAsLong();
    }

    @Test
    void onlyRootSendsIntoAJobNetwork() throws IOException {
        try (PartsJob job =
                new PartsJob(lab, "n4", "--nodes n1,n2", "touch ready; until [ -e go ]; do sleep 0.1; done")) {
            job.awaitFile("ready");

            assertEquals(
                    List.of(0L, 0L, 0L, 1L),
                    List.of(
                            packetsAfter("n2", "daemon", 0),
                            packetsAfter("n3", "daemon", 0),
                            packetsAfter("n3", "daemon", 600),
                            packetsAfter("n3", "root", 600)));
        }
    }
}
