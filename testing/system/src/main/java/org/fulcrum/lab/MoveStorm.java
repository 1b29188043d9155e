package org.fulcrum.lab;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Moves one program many times, after random pauses and to random nodes, also to its home node. The same seed gives the
 * same pauses and the same targets.
 */
public final class MoveStorm {
    private static final Set<String> NORMAL_REFUSALS =
            Set.of("needs-home", "not-now", "there-already", "unknown-process");
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int MAX_REFUSALS = 200;
    private static final long MAX_CANCEL_DELAY_NANOS = 300_000_000;

    /** With a short wanted pause, small programs have rounds too, and are slowed down. */
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(1), Duration.ofMillis(20), Duration.ofMillis(20), Duration.ofMillis(300));

    private final LabNode home;
    private final int pid;
    private final Random random;
    private final long maxPauseNanos;
    private final Runnable onMoved;
    private final List<String> successfulMoves = new ArrayList<>();
    private final List<String> failedMoves = new ArrayList<>();
    private List<String> firstTargets = List.of();
    private int refusals;
    private int cancelledMoves;
    private boolean varies;
    private boolean ended;

    /**
     * Creates a storm for the process {@code pid} of a node. The pauses between moves are at most {@code longestPause}.
     */
    public MoveStorm(LabNode home, int pid, long seed, Duration longestPause) {
        this(home, pid, seed, longestPause, () -> {});
    }

    /** Creates a storm that also runs {@code onMoved} after each successful move. */
    public MoveStorm(LabNode home, int pid, long seed, Duration longestPause, Runnable onMoved) {
        this.onMoved = onMoved;
        this.home = home;
        this.pid = pid;
        random = new Random(seed);
        maxPauseNanos = longestPause.toNanos();
    }

    /** Sets the targets of the first moves. Later moves have random targets. */
    public void follow(List<String> targets) {
        firstTargets = List.copyOf(targets);
    }

    /** Moves the program until this many moves have succeeded, a move has failed, or the program has ended. */
    public void run(int moves) {
        run(() -> successfulMoves.size() < moves && failedMoves.isEmpty());
    }

    /** Moves the program until {@code shouldContinue} returns false or the program has ended. */
    public void run(BooleanSupplier shouldContinue) {
        while (shouldContinue.getAsBoolean() && !ended) {
            // A random pause, which does not wait for any event.
            LockSupport.parkNanos(random.nextLong(maxPauseNanos));
            Optional<JsonObject> process = home.process(home.name(), pid);
            if (process.isEmpty() || isLost(process.get())) {
                ended = true;
            } else {
                String target = nextTarget(process.get().get("node").getAsString());
                recordAnswer(varies ? moveWithVariation(target) : home.migrate(pid, target));
            }
        }
    }

    /** Gives later moves random wanted pauses, and cancels a fifth of them at a random time. */
    public void varyMoves() {
        varies = true;
    }

    private JsonObject moveWithVariation(String target) {
        Duration pause = PAUSES.get(random.nextInt(PAUSES.size()));
        long delayNanos = random.nextLong(MAX_CANCEL_DELAY_NANOS);
        CompletableFuture<Boolean> cancellation = random.nextInt(5) > 0
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.supplyAsync(
                        () -> home.cancel(Integer.toString(pid)),
                        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, Lab.OWN_THREAD));
        JsonObject answer = home.migrate(pid, target, pause);
        cancellation.join();
        return answer;
    }

    /** Returns the number of moves that were cancelled. */
    public int cancelledMoves() {
        return cancelledMoves;
    }

    /** Never returns the current node. A program that has come home by itself gets a random target instead of home. */
    private String nextTarget(String here) {
        List<String> others = NODES.stream().filter(n -> !n.equals(here)).toList();
        int done = successfulMoves.size();
        return done < firstTargets.size() && others.contains(firstTargets.get(done))
                ? firstTargets.get(done)
                : others.get(random.nextInt(others.size()));
    }

    private static boolean isLost(JsonObject process) {
        return process.get("residency").getAsString().equals("LOST");
    }

    private void recordAnswer(JsonObject answer) {
        JsonObject result = answer.getAsJsonObject("result");
        if (result == null) {
            recordRefusal(answer, List.of(answer));
            return;
        }
        String outcome = result.get("outcome").getAsString();
        switch (outcome) {
            case "moved" -> {
                successfulMoves.add(result.get("text").getAsString());
                refusals = 0;
                onMoved.run();
            }
            case "ended" -> ended = true;
            case "refused" ->
                recordRefusal(answer, result.getAsJsonArray("reasons").asList());
            default -> {
                if (varies && result.toString().contains("\"cancelled\"")) {
                    cancelledMoves++;
                } else if (outcome.equals("rolled-back")) {
                    recordRefusal(answer, result.getAsJsonArray("reasons").asList());
                } else {
                    failedMoves.add(answer.toString());
                }
            }
        }
    }

    /**
     * Records a refused move. A refusal is normal if the program has just ended, needs its home, or is already being
     * moved. Then the next move is tried. After 200 refusals in a row, the move counts as failed.
     */
    private void recordRefusal(JsonObject answer, List<? extends JsonElement> reasons) {
        boolean passing = reasons.stream()
                .map(r -> r.getAsJsonObject().get("code").getAsString())
                .allMatch(NORMAL_REFUSALS::contains);
        refusals++;
        if (!passing || refusals > MAX_REFUSALS) {
            failedMoves.add(answer.toString());
        }
    }

    /** Returns the node's answer to each successful move. */
    public List<String> successfulMoves() {
        return successfulMoves;
    }

    /** Returns the answers to failed moves. Refusals because of the program's current state are not included. */
    public List<String> failedMoves() {
        return failedMoves;
    }
}
