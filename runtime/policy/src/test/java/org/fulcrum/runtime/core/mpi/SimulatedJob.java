package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;

/**
 * An MPI job in virtual time, with its planner. In each step, the ranks compute, exchange data, and wait for each
 * other. The CPUs are shared by a simulation of their own, so the planner's model is not compared with itself.
 */
final class SimulatedJob {
    static final long RANK_BYTES = 20_000_000;

    final MpiPlanner planner;
    final Map<String, Double> cores = new TreeMap<>();
    final Map<String, Double> strangers = new HashMap<>();
    final Map<String, Long> freeBytes = new HashMap<>();
    final Set<String> refusingNodes = new HashSet<>();
    final Set<Integer> stayingRanks = new HashSet<>();
    final List<String> placement;
    final List<Map<Integer, Double>> bytesPerStep = new ArrayList<>();

    /** CPU seconds per rank and step. */
    double[] work;

    double linkSpeed = 125e6;
    double noise = 0.03;
    double messagesPerStep = 2;
    Parameters parameters = Parameters.DEFAULT;

    /** Time per step that a placement costs without a cause that the ranks measure. */
    ToDoubleFunction<List<String>> hiddenSeconds = _ -> 0;

    int migrations;
    double steps;

    private final Random random = new Random(1);
    private final Map<String, Long> refusedUntil = new HashMap<>();
    private long nowMillis;

    SimulatedJob(List<String> placement, double[] work, int nodes, double coresPerNode) {
        this.placement = new ArrayList<>(placement);
        this.work = work;
        IntStream.rangeClosed(1, nodes).forEach(node -> cores.put("n" + node, coresPerNode));
        placement.forEach(_ -> bytesPerStep.add(new HashMap<>()));
        planner = new MpiPlanner(placement.size(), new LinkSpeeds(), 0);
    }

    /** Creates a job on nodes with one CPU, from lists with commas. */
    static SimulatedJob of(String placement, String work, int nodes) {
        return new SimulatedJob(List.of(placement.split(",", -1)), seconds(work), nodes, 1);
    }

    /** One unit of work takes 5 ms. */
    static double[] seconds(String units) {
        return Arrays.stream(units.split(",", -1))
                .mapToDouble(word -> 0.005 * Double.parseDouble(word))
                .toArray();
    }

    void connect(int a, int b, double bytes) {
        if (a != b) {
            bytesPerStep.get(a).put(b, bytes);
            bytesPerStep.get(b).put(a, bytes);
        }
    }

    double stepSeconds() {
        return stepSeconds(placement);
    }

    double stepSeconds(List<String> nodes) {
        return hiddenSeconds.applyAsDouble(nodes)
                + cores.keySet().stream()
                        .mapToDouble(node -> computingSeconds(nodes, node) + linkSeconds(nodes, node))
                        .max()
                        .orElseThrow();
    }

    private double computingSeconds(List<String> nodes, String node) {
        double[] ascending =
                ranksOn(nodes, node).mapToDouble(rank -> work[rank]).sorted().toArray();
        double seconds = 0;
        for (int i = 0; i < ascending.length; i++) {
            double running = ascending.length - i + strangers.getOrDefault(node, 0.0);
            double slowdown = Math.max(1, running / cores.getOrDefault(node, 0.0));
            seconds += (ascending[i] - (i == 0 ? 0 : ascending[i - 1])) * slowdown;
        }
        return seconds;
    }

    private double linkSeconds(List<String> nodes, String node) {
        double bytes = ranksOn(nodes, node)
                .boxed()
                .flatMap(rank -> bytesPerStep.get(rank).entrySet().stream())
                .filter(peer -> !nodes.get(peer.getKey()).equals(node))
                .mapToDouble(Map.Entry::getValue)
                .sum();
        return bytes / linkSpeed;
    }

    private static IntStream ranksOn(List<String> nodes, String node) {
        return IntStream.range(0, nodes.size()).filter(rank -> nodes.get(rank).equals(node));
    }

    void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowMillis += 1_000;
            double stepsNow = (1 + noise * random.nextGaussian()) / stepSeconds();
            steps += stepsNow;
            Map<String, Double> linkSeconds = new HashMap<>();
            for (int rank = 0; rank < work.length; rank++) {
                double link = linkSeconds.computeIfAbsent(placement.get(rank), node -> linkSeconds(placement, node));
                planner.add(sample(rank, stepsNow, link), nowMillis);
            }
            planner.nextPlan(this::cluster, nowMillis).ifPresent(this::carryOut);
        }
    }

    private RankSample sample(int rank, double stepsNow, double linkSeconds) {
        double computing = work[rank] * stepsNow * (1 + noise * random.nextGaussian());
        List<RankSample.Peer> peers = bytesPerStep.get(rank).entrySet().stream()
                .map(peer -> new RankSample.Peer(peer.getKey(), stepsNow, stepsNow * peer.getValue()))
                .toList();
        return new RankSample(
                rank,
                "n1:" + (100 + rank),
                placement.get(rank),
                new RankTimes(computing, Math.max(0, 1 - computing), linkSeconds * stepsNow, 0),
                messagesPerStep * stepsNow,
                peers,
                1,
                RANK_BYTES,
                nowMillis / 1e3,
                strangers.getOrDefault(placement.get(rank), 0.0),
                stayingRanks.contains(rank) ? "it has a GPU" : "");
    }

    private MpiPlanner.Cluster cluster() {
        long memory = 100L << 30;
        List<KnownNode> nodes = new ArrayList<>();
        cores.forEach((name, count) -> {
            double load = strangers.getOrDefault(name, 0.0) + Collections.frequency(placement, name);
            long used = (long) (parameters.room() * memory) - freeBytes.getOrDefault(name, memory / 2);
            nodes.add(new KnownNode(
                    new NodeView(name, "a", count, 1, load, 0, memory, used, 0, 0, Availability.OPEN), 0, 400e6));
        });
        return new MpiPlanner.Cluster(
                nodes, parameters, (process, node) -> refusedUntil.getOrDefault(process + node, 0L) > nowMillis);
    }

    private void carryOut(MpiPlan plan) {
        List<MpiPlan.Migration> done = new ArrayList<>();
        for (MpiPlan.Migration migration : plan.migrations()) {
            if (refusingNodes.contains(migration.to()) && !plan.isUndo()) {
                refusedUntil.put(migration.rank().process() + migration.to(), nowMillis + 30_000);
            } else {
                placement.set(migration.rank().rank(), migration.to());
                done.add(migration);
            }
        }
        migrations += done.size();
        nowMillis += 1_000;
        planner.planEnded(plan, done, parameters, nowMillis);
    }

    MpiJobStatus status() {
        return planner.status(cluster(), nowMillis);
    }

    double predictedSpeedup(int rank, String node) {
        String process = status().ranks().stream()
                .filter(known -> known.rank() == rank)
                .findFirst()
                .orElseThrow()
                .process();
        return planner.status(cluster(), Set.of(process), node, nowMillis).predictedSpeedup();
    }

    boolean isOwned() {
        return planner.ownershipOf(List.of(), parameters, nowMillis).isPlanned();
    }

    double leavingCost(int rank) {
        RankSample sample = sample(rank, 1, 0);
        return planner.ownershipOf(List.of(sample), parameters, nowMillis)
                .leavingCosts()
                .getOrDefault(sample.process(), Double.NaN);
    }
}
