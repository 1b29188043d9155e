package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.lab.fault.FaultTable.Fault;

/** Moves a program and causes a fault at a fault point, on one of the three nodes that take part in the move. */
final class FaultScene {
    static final long SMALL_BYTES = 8L << 20;

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    /** Memory limit for a body on a node without free memory. */
    private static final long FULL_LIMIT_BYTES = 2L << 20;

    /** With the usual pause, the measured speed would decide whether the pages travel before the fault point. */
    private static final Duration PAUSE_WITHOUT_ROUNDS = Duration.ofHours(1);

    private static final Duration FAULT_DURATION = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long MOVE_TIMEOUT_SECONDS = 90;

    private final Lab lab;
    private final String point;
    private final String source;
    private final String target;
    private final NodeRuntime home;
    private Answer answer = new Answer(false, "");

    FaultScene(Lab lab, String point) {
        this.lab = lab;
        this.point = point;
        home = new NodeRuntime(lab, Counter.HOME);
        switch (point.substring(0, point.indexOf('_'))) {
            case "DEPART" -> {
                source = "n1";
                target = "n2";
            }
            case "ONWARD" -> {
                source = "n2";
                target = "n3";
            }
            case "RETURN" -> {
                source = "n2";
                target = "n1";
            }
            default -> throw new AssertionError("unknown kind of move: " + point);
        }
    }

    /** Returns the node with this role in the move. Returns any other word unchanged. */
    String node(String role) {
        return switch (role) {
            case "home" -> Counter.HOME;
            case "source" -> source;
            case "target" -> target;
            default -> role;
        };
    }

    /** Starts a program and moves it to the node where the tested move begins. */
    Counter startAtSource() throws IOException {
        return moveToSource(Counter.withMemory(lab, SMALL_BYTES));
    }

    /** Moves a program to the node where the tested move begins. */
    Counter moveToSource(Counter counter) throws IOException {
        counter.assertCounts();
        if (!source.equals(Counter.HOME)) {
            counter.moveTo(source);
        }
        counter.awaitAnswersPreflight(target);
        return counter;
    }

    /**
     * Moves the program, and causes the fault when the move reaches the fault point. Returns when the fault is over and
     * the move has ended.
     */
    void moveWithFault(Counter counter, String victim, Fault fault) throws Exception {
        String node = node(victim);
        boolean homeExecutesFault = node.equals(Counter.HOME) && fault != Fault.CUT;
        home.setFaultPoint(point, homeExecutesFault ? (fault == Fault.KILLED ? "kill" : "stop") : "hold");
        CompletableFuture<Answer> migrate =
                CompletableFuture.supplyAsync(() -> requestMove(counter.pid()), Lab.OWN_THREAD);
        NodeRuntime victimRuntime = node.equals(Counter.HOME) ? home : new NodeRuntime(lab, node);
        if (!homeExecutesFault) {
            awaitHeldAtPoint(migrate);
        }
        switch (fault) {
            case KILLED -> {
                if (!homeExecutesFault) {
                    victimRuntime.kill();
                }
                victimRuntime.awaitEnd();
                resumeMove();
            }
            case STOPPED -> {
                if (homeExecutesFault) {
                    victimRuntime.awaitPaused();
                } else {
                    victimRuntime.pause();
                }
                resumeMove();
                Thread.sleep(FAULT_DURATION);
                victimRuntime.resume();
            }
            case CUT -> {
                // The same command ends the fault. Another command could start late on a busy machine, and the fault
                // would last longer than the timeouts of the move.
                String command = "ip link set eth0 down && echo cut && sleep %d && ip link set eth0 up"
                        .formatted(FAULT_DURATION.toSeconds());
                Process cut = lab.startCommand(node, "sh", "-c", command);
                assertEquals("cut", cut.inputReader().readLine());
                resumeMove();
                Thread.sleep(FAULT_DURATION);
                assertEquals(0, cut.waitFor(), () -> "the network of " + node + " was not restored");
            }
            case FULL -> {
                try (MemoryGroup group =
                        new MemoryGroup("fulcrum-" + lab.stateDirectory().getFileName(), FULL_LIMIT_BYTES)) {
                    int limitedBodies = 0;
                    for (long pid : bodiesOn(node)) {
                        limitedBodies += group.add(pid) ? 1 : 0; // false if the body of an earlier move is just dying
                    }
                    assertTrue(limitedBodies > 0, "no running body found whose memory could be limited");
                    resumeMove();
                    awaitEnd(migrate);
                }
            }
        }
        answer = awaitEnd(migrate);
        String[] others = nodesExcept(node);
        if (fault == Fault.KILLED) {
            victimRuntime.start(others);
        } else {
            victimRuntime.awaitConnected(others); // delayed messages arrive first
        }
    }

    /**
     * Result of the requested move.
     *
     * @param moved true if the answer says that the program was moved
     * @param text the complete answer, or an error
     */
    private record Answer(boolean moved, String text) {}

    /**
     * Requests the move through the node's socket. {@code fulcrum migrate} would start a JVM for each cell of the
     * table.
     */
    private Answer requestMove(int pid) {
        try {
            JsonObject reply = LabNode.of(lab, Counter.HOME).migrate(pid, target, PAUSE_WITHOUT_ROUNDS);
            return new Answer(reply.get("ok").getAsBoolean(), reply.toString());
        } catch (UncheckedIOException e) {
            return new Answer(false, "the runtime of the home node does not answer: " + e.getMessage());
        }
    }

    private static Answer awaitEnd(CompletableFuture<Answer> migrate) throws Exception {
        return migrate.get(MOVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Returns the processes of the body that waits on the node for its pages. The process ids are those of this
     * machine.
     */
    private List<Long> bodiesOn(String node) throws IOException {
        Path mounts = mountNamespace(LabNode.initPid(lab, node));
        List<Long> bodies = ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(pid -> isBody(pid, mounts))
                .toList();
        assertFalse(bodies.isEmpty(), "no body found on " + node);
        return bodies;
    }

    private static Path mountNamespace(long pid) throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/" + pid + "/ns/mnt"));
    }

    private static boolean isBody(long pid, Path mounts) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/comm")).equals("fulcrum-vessel\n")
                    && mountNamespace(pid).equals(mounts);
        } catch (IOException gone) {
            return false;
        }
    }

    /** Returns true if the answer to the request says that the program was moved. */
    boolean moved() {
        return answer.moved();
    }

    /** Returns the complete answer to the request. */
    String answerText() {
        return answer.text();
    }

    private void awaitHeldAtPoint(CompletableFuture<Answer> migrate) {
        Waits.until("the move reaches " + point, TIMEOUT, () -> Files.exists(home.heldFile()) || migrate.isDone());
        assertFalse(migrate.isDone(), () -> "the move ended before it reached " + point + ": " + migrate.join());
    }

    private void resumeMove() throws IOException {
        Files.deleteIfExists(home.heldFile());
        assertFalse(Files.exists(home.heldFile()));
    }

    private static String[] nodesExcept(String node) {
        return NODES.stream().filter(n -> !n.equals(node)).toArray(String[]::new);
    }
}
