package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.fulcrum.runtime.core.balance.Availability;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.JobAutomation;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Pace;

/**
 * One run of a scenario under one policy, on one thread. Events happen in the order of their times. Events with equal
 * times happen in the order of their creation. All random numbers depend only on the seed, so that the same seed gives
 * exactly the same result.
 */
final class Simulation {
    /** Time from the start of a process until it reaches its full memory size, in seconds. */
    private static final double GROWTH_SECONDS = 2;

    /** Max rounding error of the work at the time of a fork, in seconds. */
    private static final double FORK_ROUNDING_SECONDS = 1e-4;

    private static final int EVENTS_PER_REPORT = 256;

    private final Scenario scenario;
    private final List<JobGenerator.Job> jobs;
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final List<SimProcess> processes = new ArrayList<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final NodeView[] measured;
    private final GossipModel gossip;
    private final Policy policy;
    private final SplittableRandom noise;
    private final RunStatistics statistics = new RunStatistics();
    private final RunObserver observer;
    private final double fastestSpeed;
    private final boolean distinguishesGuests;
    private double now;
    private double lastEnd;
    private long order;
    private int ended;

    private record Event(double at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Double.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /** Prepares a run. */
    Simulation(Scenario scenario, List<JobGenerator.Job> jobs, String policyName, long seed, RunObserver observer) {
        this.scenario = scenario;
        this.jobs = jobs;
        this.observer = observer;
        SplittableRandom random = new SplittableRandom(seed);
        noise = random.split();
        int count = scenario.nodes().size();
        GossipReceivers partners = new GossipReceivers(
                scenario.nodes().stream().map(Scenario.Node::site).toList(),
                !settings().rules().partners().isEmpty(),
                random.split());
        gossip = settings().realTables()
                ? new MemberTableGossip(
                        scenario.nodes().stream().map(Scenario.Node::name).toList(),
                        partners,
                        settings().window(),
                        settings().linkBytesPerSecond())
                : new WindowGossip(
                        count, partners, settings().window(), settings().linkBytesPerSecond());
        policy = Policy.create(policyName, random.split(), count);
        measured = new NodeView[count];
        for (Scenario.Node spec : scenario.nodes()) {
            SimNode node = new SimNode(nodes.size(), spec);
            node.updateRates();
            measured[nodes.size()] = node.view(0);
            numbers.put(spec.name(), nodes.size());
            nodes.add(node);
        }
        fastestSpeed = scenario.nodes().stream()
                .mapToDouble(Scenario.Node::speed)
                .max()
                .orElse(0);
        distinguishesGuests =
                !settings().rules().partners().isEmpty() || jobs.stream().anyMatch(j -> j.homeSecondsPerSecond() > 0);
        SplittableRandom phases = random.split();
        if (policy.needsGossip()) {
            for (SimNode node : nodes) {
                schedule(phases.nextDouble() * settings().beatSeconds(), () -> beat(node));
            }
        }
        scenario.changes().forEach(change -> schedule(change.atSeconds(), () -> change(change, true)));
        if (!jobs.isEmpty()) {
            schedule(jobs.getFirst().startSeconds(), () -> start(0));
        }
    }

    /** Runs the simulation until every job has ended, or until the end time of the scenario. */
    Outcome run(String policyName) {
        long handled = 0;
        while (!events.isEmpty() && ended < jobs.size()) {
            Event event = events.remove();
            if (event.at > settings().untilSeconds()) {
                break;
            }
            now = event.at;
            event.action.run();
            if (handled++ % EVENTS_PER_REPORT == 0) {
                observer.onProgress(policyName, now, ended, jobs.size());
            }
        }
        observer.onEnd();
        return Outcome.of(policyName, jobs, processes, lastEnd, statistics, scenario);
    }

    double now() {
        return now;
    }

    Scenario.Settings settings() {
        return scenario.settings();
    }

    List<SimNode> nodes() {
        return nodes;
    }

    RunStatistics statistics() {
        return statistics;
    }

    long stopwatch() {
        return observer.nanos();
    }

    double fastestSpeed() {
        return fastestSpeed;
    }

    /**
     * Returns true if the nodes must distinguish guests from other processes. This is so if jobs make calls to their
     * home node, or if sites are partners.
     */
    boolean distinguishesGuests() {
        return distinguishesGuests;
    }

    int nodeNumber(String node) {
        return numbers.getOrDefault(node, -1);
    }

    /** Returns the state of a node at its latest heartbeat or change. */
    NodeView measured(int node) {
        return measured[node];
    }

    List<KnownNode> knownNodes(int node) {
        return gossip.knownNodes(node, now);
    }

    boolean acceptsProcesses(int node) {
        return nodes.get(node).availability == Availability.OPEN && nodes.get(node).speed > 0;
    }

    /**
     * Sends the current state of a node to another node. The state includes the processes that are moving to the node.
     */
    void sendState(int node, int to) {
        gossip.learn(to, node, nodes.get(node).viewWithArrivals(now), now);
    }

    /**
     * Starts to move a process to another node. The process continues here during most of the copy. The move fails if
     * the process ends or goes home meanwhile.
     *
     * @return the duration of the move, in seconds
     */
    double move(SimProcess process, int to, Decision decision) {
        statistics.countMove(decision, now);
        SimNode from = nodes.get(process.node);
        SimNode target = nodes.get(to);
        double copySeconds = begin(process, target);
        double lostSeconds =
                Pace.lostCopySeconds(copySeconds, settings().parameters().limits());
        int number = process.moves;
        Runnable pause = () -> {
            if (process.moves == number && Double.isNaN(process.endedAt)) {
                freeze(process, target, lostSeconds);
            } else {
                from.movesInFlight--;
                target.arriving.remove(process);
            }
        };
        if (lostSeconds < copySeconds) {
            schedule(now + copySeconds - lostSeconds, pause);
        } else {
            pause.run();
        }
        return Pace.FIXED_MOVE_SECONDS + copySeconds;
    }

    /** Registers a move. Returns the time in which the memory travels. */
    private double begin(SimProcess process, SimNode target) {
        SimNode from = nodes.get(process.node);
        from.movesInFlight++;
        target.arriving.add(process);
        process.moving = true;
        process.moves++;
        return process.bytesToMove() / (settings().linkBytesPerSecond() / from.movesInFlight);
    }

    private void freeze(SimProcess process, SimNode target, double copySeconds) {
        SimNode from = nodes.get(process.node);
        from.advance(now);
        from.running.remove(process);
        nodeChanged(from);
        if (process.movesWhole) {
            process.job = process.job.with(process.job.number(), target.number);
            process.home = target.spec;
        }
        double extraSeconds = process.movesWhole ? JobAutomation.EXTRA_MOVE_SECONDS : 0;
        schedule(now + extraSeconds + Pace.FIXED_MOVE_SECONDS + copySeconds, () -> {
            from.movesInFlight--;
            target.arriving.remove(process);
            process.moving = false;
            arrive(process, target);
            policy.decideMoves(this, from);
        });
    }

    private void schedule(double seconds, Runnable action) {
        events.add(new Event(seconds, order++, action));
    }

    /** Runs one heartbeat of a node: the node measures itself, sends gossip, and decides about moves. */
    private void beat(SimNode node) {
        measured[node.number] = node.view(measurementError());
        gossip.beat(node.number, node.reportedView(measurementError()), now);
        policy.decideMoves(this, node);
        schedule(now + settings().beatSeconds(), () -> beat(node));
    }

    private double measurementError() {
        double maxError = settings().noise();
        return maxError == 0 ? 0 : maxError * (2 * noise.nextDouble() - 1);
    }

    private void start(int number) {
        JobGenerator.Job job = jobs.get(number);
        int startNode = job.placedByPolicy() ? policy.place(this, job) : job.startNode();
        if (job.behavior().hasBestHome()) {
            job = job.with(number, startNode);
        }
        SimProcess process = new SimProcess(
                job, nodes.get(job.node()).spec, now, settings().parameters().jobMoves());
        processes.add(process);
        arrive(process, nodes.get(startNode));
        if (job.bytes() > process.bytes) {
            schedule(now + GROWTH_SECONDS, () -> grow(process));
        }
        if (number + 1 < jobs.size()) {
            schedule(jobs.get(number + 1).startSeconds(), () -> start(number + 1));
        }
    }

    private void grow(SimProcess process) {
        process.bytes = process.job.bytes();
        SimNode node = nodes.get(process.node);
        if (node.running.contains(process)) {
            node.advance(now);
            nodeChanged(node);
        }
    }

    private void arrive(SimProcess process, SimNode node) {
        node.advance(now);
        process.arrive(node.number, now);
        node.running.add(process);
        nodeChanged(node);
    }

    /**
     * Computes new rates after a change of a node, and schedules an event for the next process that ends. The previous
     * event of this kind is ignored, because its version is old.
     */
    private void nodeChanged(SimNode node) {
        node.updateRates();
        int version = ++node.version;
        measured[node.number] = node.view(0);
        double first = node.firstEnd();
        if (first < Double.POSITIVE_INFINITY) {
            schedule(Math.max(now, first), () -> end(node, version));
        }
    }

    private void end(SimNode node, int version) {
        if (version != node.version) {
            return;
        }
        node.advance(now);
        node.running.removeIf(p -> {
            boolean done = p.workDone >= p.job.length() * (1 - 1e-9);
            if (done) {
                p.endedAt = now;
                lastEnd = now;
                ended++;
            }
            return done;
        });
        for (SimProcess p : List.copyOf(node.running)) {
            if (p.workDone >= p.nextFork - FORK_ROUNDING_SECONDS) {
                p.homecomings++;
                statistics.countHomecoming(p.id(), now);
                SimNode home = nodes.get(p.job.node());
                freeze(p, home, begin(p, home));
            }
        }
        nodeChanged(node);
    }

    private void change(Scenario.Change change, boolean on) {
        SimNode node = nodes.get(change.node());
        node.advance(now);
        double value = on ? change.value() : 0;
        switch (change.kind()) {
            case DRAIN -> node.availability = Availability.DRAINING;
            case CORDON -> node.availability = Availability.CORDONED;
            case OPEN -> node.availability = Availability.OPEN;
            case SPEED -> node.speed = value;
            case BACKGROUND -> node.background = value;
            case MEMORY -> node.backgroundBytes = (long) value;
        }
        nodeChanged(node);
        if (change.toggleSeconds() > 0) {
            schedule(now + change.toggleSeconds(), () -> change(change, !on));
        }
    }
}
