package org.fulcrum.lab;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.fulcrum.lab.Lab.CommandResult;

/**
 * An MPI job under Fulcrum, started on the first node of a lab. The processes of the job are called ranks. Thread-safe.
 */
public final class MpiJob {
    private static final String FIRST_NODE = "n1";
    private static final long MAX_PAUSE_NANOS = 100_000_000;
    private static final long POLL_INTERVAL_NANOS = 50_000_000;

    /** Timeout until all nodes know that a process has ended, in nanoseconds. */
    private static final long END_TIMEOUT_NANOS = 20_000_000_000L;

    /**
     * Answers that do not count as failures. All ranks of a job can end before a move begins, and nodes can be drained
     * during the job.
     */
    private static final List<String> NORMAL_OUTCOMES =
            List.of("ended", "not-now", "there-already", "unknown-process", "cordoned");

    private final Lab lab;
    private final LabNode firstNode;
    private final String program;
    private final Duration timeout;
    private final CompletableFuture<CommandResult> end;
    private final List<String> nodes;
    private final Set<String> excludedNodes = ConcurrentHashMap.newKeySet();
    private final Map<String, LabNode> homes = new ConcurrentHashMap<>();
    private final Map<String, Integer> moves = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /** Starts a job whose ranks are moved between the first three nodes. */
    public MpiJob(Lab lab, Duration timeout, String program, List<String> words) {
        this(lab, List.of(FIRST_NODE, "n2", "n3"), timeout, program, words);
    }

    /**
     * Starts a job.
     *
     * @param nodes nodes between which the ranks are moved
     * @param program part of the ranks' command line that identifies them
     * @param words arguments of {@code fulcrum mpirun}
     */
    public MpiJob(Lab lab, List<String> nodes, Duration timeout, String program, List<String> words) {
        this(lab, nodes, timeout, program, List.of("fulcrum", "mpirun"), words);
    }

    /** Starts a job with the mpirun of a certain MPI. Its ranks are moved between the first three nodes. */
    public MpiJob(Lab lab, Mpi mpi, Duration timeout, String program, List<String> words) {
        this(
                lab,
                List.of(FIRST_NODE, "n2", "n3"),
                timeout,
                program,
                List.of("FULCRUM_MPIRUN=" + mpi.command("mpirun"), "fulcrum", "mpirun"),
                words);
    }

    /** Starts a job with another launcher. Variables for it may stand in front of its name. */
    public MpiJob(
            Lab lab, List<String> nodes, Duration timeout, String program, List<String> launcher, List<String> words) {
        this.lab = lab;
        this.nodes = List.copyOf(nodes);
        this.program = program;
        this.timeout = timeout;
        firstNode = LabNode.of(lab, FIRST_NODE);
        // The lab runs all commands as root. Open MPI accepts this only with these variables.
        List<String> command =
                new ArrayList<>(List.of("env", "OMPI_ALLOW_RUN_AS_ROOT=1", "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1"));
        command.addAll(launcher);
        command.addAll(words);
        end = CompletableFuture.supplyAsync(
                () -> lab.exec(firstNode.name(), timeout, command.toArray(String[]::new)), Lab.OWN_THREAD);
    }

    /** Returns the running ranks on all nodes, without the launcher. */
    public List<JsonObject> ranks() {
        return firstNode.processes().stream()
                .filter(p -> p.get("command").getAsString().contains(program)
                        && !p.get("command").getAsString().contains("mpirun")
                        && !p.get("residency").getAsString().equals("LOST"))
                .toList();
    }

    /** Waits until this number of ranks runs, and returns the ranks. Returns fewer if the job has ended before. */
    public List<JsonObject> awaitRanks(int count) {
        Waits.until(count + " ranks are running", timeout, () -> hasEnded() || ranks().size() >= count);
        return ranks();
    }

    /** Returns true if mpirun has ended. */
    public boolean hasEnded() {
        return end.isDone();
    }

    /** Excludes a node from the targets of random moves, or includes the node again. */
    public void setExcluded(String node, boolean out) {
        boolean unusedChanged = out ? excludedNodes.add(node) : excludedNodes.remove(node);
    }

    /** Waits until mpirun has ended and no node lists its ranks any more. Returns the result of mpirun. */
    public CommandResult end() {
        CommandResult ended = end.join();
        long deadline = System.nanoTime() + END_TIMEOUT_NANOS;
        while (!ranks().isEmpty() && System.nanoTime() < deadline) {
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        return ended;
    }

    /**
     * Moves random ranks, several at the same time, until {@code shouldContinue} returns false or the job has ended.
     */
    public void moveInParallel(long seed, int threads, BooleanSupplier shouldContinue) throws InterruptedException {
        List<Thread> storms = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            long ownSeed = seed + i;
            storms.add(Thread.ofPlatform().name("storm").start(() -> moveRandomly(ownSeed, shouldContinue)));
        }
        for (Thread storm : storms) {
            storm.join();
        }
    }

    /** Moves random ranks, one after the other, until {@code shouldContinue} returns false or the job has ended. */
    public void moveRandomly(long seed, BooleanSupplier shouldContinue) {
        Random random = new Random(seed);
        while (shouldContinue.getAsBoolean() && !hasEnded() && failures.isEmpty()) {
            // A random pause, which does not wait for any event.
            LockSupport.parkNanos(random.nextLong(MAX_PAUSE_NANOS));
            List<JsonObject> ranks = ranks();
            if (!ranks.isEmpty()) {
                move(ranks.get(random.nextInt(ranks.size())), random);
            }
        }
    }

    /** Moves random ranks until each rank was moved and the total number of moves is at least {@code minMoves}. */
    public void moveRandomly(long seed, int minMoves) {
        int rankCount = ranks().size();
        moveRandomly(seed, () -> moves.size() < rankCount || totalMoves() < minMoves);
    }

    /** Returns the total number of moves of all ranks. */
    public int totalMoves() {
        return moves.values().stream().mapToInt(n -> n).sum();
    }

    /**
     * Asks the program {@code exchange} or {@code ep} to end, by the signal SIGUSR1. Rank 0 then informs the other
     * ranks. This signal kills other programs.
     */
    public void requestEnd() {
        for (JsonObject rank : ranks()) {
            String pid = rank.get("pid").getAsString();
            // errors are ignored: the rank may have ended
            lab.exec(rank.get("home").getAsString(), "kill", "-USR1", pid);
        }
    }

    private void move(JsonObject rank, Random random) {
        List<String> others = nodes.stream()
                .filter(node -> !node.equals(rank.get("node").getAsString()) && !excludedNodes.contains(node))
                .toList();
        move(rank, others.get(random.nextInt(others.size())));
    }

    /** Moves a rank and counts the move. Returns the answer in the format of {@code fulcrum migrate --json}. */
    public JsonObject move(JsonObject rank, String to) {
        String home = rank.get("home").getAsString();
        int pid = rank.get("pid").getAsInt();
        JsonObject answer =
                homes.computeIfAbsent(home, name -> LabNode.of(lab, name)).migrate(pid, to);
        JsonObject result = answer.getAsJsonObject("result");
        String outcome = result == null ? "" : result.get("outcome").getAsString();
        if (outcome.equals("moved")) {
            moves.merge(home + ":" + pid, 1, Integer::sum);
        } else if (!isNormal(answer)) {
            failures.add(rank + " -> " + answer);
        }
        return answer;
    }

    private static boolean isNormal(JsonObject answer) {
        return NORMAL_OUTCOMES.stream().anyMatch(code -> answer.toString().contains("\"" + code + "\""));
    }

    /** Returns the number of moves per rank. The key contains the rank's home node and process id. */
    public Map<String, Integer> moves() {
        return Map.copyOf(moves);
    }

    /** Returns the moves that failed although the rank was running. */
    public List<String> failures() {
        return List.copyOf(failures);
    }
}
