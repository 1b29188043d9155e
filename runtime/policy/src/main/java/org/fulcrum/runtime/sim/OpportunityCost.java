package org.fulcrum.runtime.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.fulcrum.runtime.core.balance.AdmissionRule;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.Balance;
import org.fulcrum.runtime.core.balance.BestNode;
import org.fulcrum.runtime.core.balance.Cause;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.DrainPlanner;
import org.fulcrum.runtime.core.balance.JobAutomation;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Pace;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SentProcesses;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.core.balance.Trust;
import org.jspecify.annotations.Nullable;

/**
 * The policy {@code ours}, as used by real nodes. Each node decides with the code of {@code core/balance} and its own
 * knowledge. Before a move, the node asks the target node.
 */
final class OpportunityCost implements Policy {
    /** Time from the arrival of a process on its new node until its pace is checked, in seconds. */
    private static final double CHECK_DELAY_SECONDS = 4;

    /** Max age of a node's data with which the pace of a process is compared, in milliseconds. */
    private static final long MAX_DATA_AGE_MILLIS = 2_500;

    private final SplittableRandom random;
    private final @Nullable NodeState[] nodeStates;

    OpportunityCost(SplittableRandom random, int nodes) {
        this.random = random;
        nodeStates = new @Nullable NodeState[nodes];
    }

    private record PaceCheck(SimProcess process, int node, double checkAt) {}

    /** Data that a node stores between two decision rounds. */
    private static final class NodeState {
        final SentProcesses commitments = new SentProcesses();
        final Trust trust = new Trust();
        final ArrayDeque<PaceCheck> paceChecks = new ArrayDeque<>();
    }

    private NodeState nodeState(int node) {
        NodeState state = nodeStates[node];
        if (state == null) {
            state = new NodeState();
            nodeStates[node] = state;
        }
        return state;
    }

    @Override
    public boolean needsGossip() {
        return true;
    }

    @Override
    public int place(Simulation cluster, JobGenerator.Job job) {
        Parameters parameters = cluster.settings().parameters();
        if (!parameters.automation().placesProcesses()) {
            return job.node();
        }
        ProcessView process = new SimProcess(
                        job, cluster.nodes().get(job.node()).spec, cluster.now(), JobAutomation.NONE)
                .view(cluster.now());
        Optional<String> best = BestNode.place(
                        cluster.measured(job.node()),
                        process,
                        correctedNodes(cluster, job.node(), List.of()),
                        cluster.settings().rules(),
                        parameters)
                .node();
        int node = best.map(cluster::nodeNumber).orElse(job.node());
        if (node != job.node()) {
            if (refusal(cluster, node, process, 0).isPresent()) {
                return job.node();
            }
            nodeState(job.node()).commitments.sent(best.orElseThrow(), process, millis(cluster));
        }
        return node;
    }

    @Override
    public void decideMoves(Simulation cluster, SimNode node) {
        checkPace(cluster, node.number);
        Parameters parameters = cluster.settings().parameters();
        NodeView self = node.withoutLeaving(cluster.measured(node.number), cluster.now());
        boolean checksGuests = node.hasGuests() && cluster.distinguishesGuests();
        if (node.running.isEmpty()
                || (node.availability != Availability.DRAINING
                        && Balance.canSkipDecision(self, cluster.fastestSpeed(), checksGuests, parameters))) {
            return;
        }
        List<ProcessView> processes = node.processes(cluster.now());
        Situation situation = new Situation(
                self,
                processes,
                correctedNodes(cluster, node.number, processes),
                node.movesInFlight,
                cluster.settings().rules(),
                random.nextDouble());
        long startNanos = cluster.stopwatch();
        List<Decision> decisions = node.availability == Availability.DRAINING
                ? DrainPlanner.of(situation, parameters).steps()
                : Balance.decide(situation, parameters);
        cluster.statistics().countDecision(cluster.stopwatch() - startNanos);
        for (Decision decision : decisions) {
            if (node.movesInFlight < parameters.movesInFlight() && decision.automatic()) {
                carryOut(cluster, node, decision);
            }
        }
    }

    private void carryOut(Simulation cluster, SimNode node, Decision decision) {
        SimProcess process = node.running.stream()
                .filter(p -> p.id().equals(decision.process()))
                .findFirst()
                .orElseThrow();
        if (process.movesWhole
                && decision.cause() != Cause.DRAIN
                && !JobAutomation.pays(decision, cluster.settings().parameters())) {
            return;
        }
        ProcessView view = process.view(cluster.now());
        int to = cluster.nodeNumber(decision.to());
        boolean forItsGain = switch (decision.cause()) {
            case LOAD, SPEED, HOME -> true;
            case PRIORITY, MEMORY, OVERDUE, DRAIN -> false;
        };
        boolean home = to == process.job.node();
        Optional<String> refusal =
                home ? Optional.empty() : refusal(cluster, to, view, forItsGain ? decision.paceThere() : 0);
        if (refusal.isPresent()) {
            cluster.statistics().countRefusal();
            cluster.sendState(to, node.number);
            return;
        }
        nodeState(node.number).commitments.sent(decision.to(), view, millis(cluster));
        double seconds = cluster.move(process, to, decision);
        nodeState(node.number)
                .paceChecks
                .add(new PaceCheck(process, to, cluster.now() + seconds + CHECK_DELAY_SECONDS));
    }

    private static Optional<String> refusal(Simulation cluster, int node, ProcessView process, double promised) {
        SimNode target = cluster.nodes().get(node);
        return AdmissionRule.refusal(
                target.viewWithArrivals(cluster.now()),
                target.processes(cluster.now()),
                process,
                promised,
                cluster.settings().rules(),
                cluster.settings().parameters());
    }

    /**
     * Checks the processes that a node has sent away. Compares the pace of each process with the pace that its new node
     * has promised, and adjusts the trust in the new node.
     */
    private void checkPace(Simulation cluster, int node) {
        NodeState state = nodeStates[node];
        while (state != null && !state.paceChecks.isEmpty() && state.paceChecks.getFirst().checkAt <= cluster.now()) {
            PaceCheck sent = state.paceChecks.removeFirst();
            if (!sent.process.moving && sent.process.node == sent.node && Double.isNaN(sent.process.endedAt)) {
                checkPace(cluster, node, sent, state.trust);
            }
        }
    }

    private static void checkPace(Simulation cluster, int node, PaceCheck sent, Trust trust) {
        String name = cluster.nodes().get(sent.node).spec.name();
        cluster.knownNodes(node).stream()
                .filter(k -> k.node().name().equals(name) && k.ageMillis() <= MAX_DATA_AGE_MILLIS)
                .findFirst()
                .ifPresent(k -> trust.addObservation(
                        name,
                        Pace.current(k.node(), sent.process.view(cluster.now()), 0),
                        sent.process.rate,
                        millis(cluster)));
    }

    /**
     * Returns what a node knows about the other nodes. The home nodes of its guests send new data with the guests'
     * calls. Processes that the node has sent to another node are added to the data about that node. If earlier data
     * about a node was too optimistic, the load of that node is increased.
     */
    private List<KnownNode> correctedNodes(Simulation cluster, int node, List<ProcessView> processes) {
        Set<String> homes = new HashSet<>();
        for (ProcessView process : processes) {
            if (process.homeSecondsPerSecond() > 0
                    || !cluster.settings().rules().partners().isEmpty()) {
                homes.add(process.home());
            }
        }
        for (String home : homes) {
            int number = cluster.nodeNumber(home);
            if (number != node) {
                cluster.sendState(number, node);
            }
        }
        List<KnownNode> known = cluster.knownNodes(node);
        NodeState state = nodeStates[node];
        if (state == null) {
            return known;
        }
        long now = millis(cluster);
        List<KnownNode> corrected = new ArrayList<>(known.size());
        for (KnownNode k : known) {
            corrected.add(state.trust.corrected(state.commitments.corrected(k, now), now));
        }
        return corrected;
    }

    private static long millis(Simulation cluster) {
        return Math.round(cluster.now() * 1000);
    }
}
