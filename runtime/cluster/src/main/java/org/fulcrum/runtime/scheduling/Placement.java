package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.BestNode;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.LoadText;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Pace;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Reservation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the best node for programs that start on this node, and moves them there. This applies to programs whose user
 * asked for it. If the policy allows it, this also applies to all other programs that use enough CPU time.
 *
 * <p>The programs are placed one after another. Each placed program counts as load for the next one, so programs that
 * start together do not all go to the same node. A program with no better node keeps running at home. If other moves
 * have distorted the figures for that decision, it is repeated when they have settled. Thread-safe.
 */
public final class Placement implements AutoCloseable {
    /** Max number of programs that wait to be placed. Further programs stay at home. */
    static final int MAX_WAITING = 256;

    private static final Logger LOG = LoggerFactory.getLogger(Placement.class);
    private static final long POLL_INTERVAL_MILLIS = 20;

    /**
     * Poll interval while no user waits for a placement, in milliseconds. A longer interval is enough here, because
     * these programs are only placed after they have used some CPU time.
     */
    private static final long SLOW_POLL_INTERVAL_MILLIS = 100;

    /** Time for which a child that will probably end soon is not moved, in milliseconds. */
    private static final long ENDING_STAY_MILLIS = 1_000;

    /** Max number of nodes that may refuse one program. A refusal because of a change in load does not count. */
    private static final int MAX_TRIES = 3;

    /** Assumed CPU demand of a new program, in cores. */
    private static final double ASSUMED_DEMAND = 1;

    private final BalanceInputs inputs;
    private final Engine engine;
    private final ProcessSender sender;
    private final LongSupplier nanoClock;
    private final BlockingQueue<PendingPlacement> arrivals = new LinkedBlockingQueue<>(MAX_WAITING);
    private final List<PendingPlacement> waiting = new ArrayList<>();
    private final SiblingLengths siblings = new SiblingLengths();
    private final Set<ProcessKey> leaving = ConcurrentHashMap.newKeySet();
    private final Thread thread = Thread.ofPlatform().daemon().name("placement").unstarted(this::run);

    /** Creates the placement of a node. */
    public Placement(BalanceInputs inputs, Engine engine, ProcessSender sender) {
        this(inputs, engine, sender, System::nanoTime);
    }

    Placement(BalanceInputs inputs, Engine engine, ProcessSender sender, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.inputs = inputs;
        this.engine = engine;
        this.sender = sender;
    }

    /** Starts the thread that places programs. */
    public void start() {
        thread.start();
    }

    /**
     * Called when a launcher has registered its process. The launcher will soon execute the program in this process.
     *
     * @param requested whether the user asked for the best node
     */
    public void launched(ProcessKey key, boolean requested) {
        enqueue(key, requested, ProcFs.executable(key.pid()));
    }

    /** Called when a child or later descendant of a managed process becomes managed, too. */
    public void descendantManaged(ProcessKey key) {
        enqueue(key, false, Optional.empty());
    }

    private void enqueue(ProcessKey key, boolean requested, Optional<String> launcher) {
        if (!requested && !inputs.parameters().get().automation().placesProcesses()
                || inputs.estimates().tie(key).isPresent()) {
            return;
        }
        if (!arrivals.offer(new PendingPlacement(key, requested, launcher, nanoClock.getAsLong()))) {
            LOG.warn(
                    LogEvent.PLACEMENT_SKIPPED,
                    "{} is not placed and stays at home: {} other programs are already waiting",
                    key,
                    MAX_WAITING);
        }
    }

    private ProcessView assumedProcess(ProcessStatus home) {
        return NodeViews.processView(
                home.key(),
                inputs.site(),
                home.uid(),
                0,
                ASSUMED_DEMAND,
                home.terms().otherSites());
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                if (waiting.isEmpty() && !siblings.isWatching()) {
                    waiting.add(arrivals.take());
                }
                step();
                Thread.sleep(
                        waiting.stream().anyMatch(PendingPlacement::requestedByUser)
                                ? POLL_INTERVAL_MILLIS
                                : SLOW_POLL_INTERVAL_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Checks each waiting program once. Only the thread of this placement calls this, or a test that starts none. */
    void step() {
        arrivals.drainTo(waiting, MAX_WAITING - waiting.size());
        Map<ProcessKey, ProcessStatus> homes =
                engine.homeProcesses().stream().collect(Collectors.toMap(ProcessStatus::key, home -> home));
        boolean settled = inputs.estimates().areSettled();
        siblings.update(
                key -> Optional.ofNullable(homes.get(key)).map(ProcessStatus::residency),
                PendingPlacement::totalMillis,
                nanoClock.getAsLong());
        List.copyOf(waiting).forEach(program -> check(program, Optional.ofNullable(homes.get(program.key())), settled));
    }

    /** Checks one program. An error ends only the placement of this program, not of the others. */
    private void check(PendingPlacement program, Optional<ProcessStatus> home, boolean settled) {
        try {
            if (checkAndPlace(program, home, settled)) {
                waiting.remove(program);
            }
        } catch (OperatorException | RuntimeException e) {
            LOG.warn(
                    LogEvent.PLACEMENT_SKIPPED,
                    "{} is not placed and keeps running at home: {}",
                    program.key(),
                    String.valueOf(e.getMessage()));
            waiting.remove(program);
        }
    }

    /** Returns whether the program no longer waits. */
    private boolean checkAndPlace(PendingPlacement program, Optional<ProcessStatus> home, boolean settled)
            throws OperatorException {
        return switch (home.map(process -> program.check(process, nanoClock.getAsLong()))
                .orElse(PendingPlacement.State.DONE)) {
            case WAITING -> false;
            case LOADING -> {
                inputs.estimates()
                        .addShortStayReason(
                                program.key().toString(), "it is still loading its files", Steering.AVERAGE_MILLIS);
                yield false;
            }
            case READY ->
                switch (RankStart.of(program, engine, inputs.parameters().get())) {
                    case TOO_EARLY -> false;
                    case FOR_PLANNER -> true;
                    case LIKE_ANY_PROGRAM ->
                        !endsSoon(program)
                                && (settled || !program.isPostponed())
                                && place(program, assumedProcess(home.orElseThrow()));
                };
            case DONE -> true;
        };
    }

    private boolean endsSoon(PendingPlacement program) {
        boolean endsSoon = program.kindOfChild()
                .filter(kind -> siblings.endsSoon(
                        program.key(), kind, PendingPlacement.totalMillis(program.key()), nanoClock.getAsLong()))
                .isPresent();
        if (endsSoon) {
            inputs.estimates()
                    .addShortStayReason(
                            program.key().toString(),
                            "it will probably end soon, like its siblings",
                            ENDING_STAY_MILLIS);
        }
        return endsSoon;
    }

    /** Returns false if the decision is postponed. */
    private boolean place(PendingPlacement program, ProcessView process) throws OperatorException {
        boolean settled = inputs.estimates().areSettled();
        List<MemberTable.Row<NodeReport>> members =
                inputs.partnerSites().attached(inputs.rows().get());
        NodeView here = currentLoad(inputs.ownReport(members), program.key());
        List<KnownNode> candidates = candidates(program.key(), members);
        BestNode.Choice choice = BestNode.place(
                here,
                process,
                candidates,
                inputs.partnerSites().rules(members),
                inputs.parameters().get());
        String to = choice.node().orElse(inputs.self());
        if (!to.equals(inputs.self())) {
            leaving.add(program.key());
            startMove(program, process, to, motive(process, here, candidates, choice));
            return true;
        }
        if (!program.isPostponed()) {
            LOG.info(LogEvent.PLACEMENT_SKIPPED, "{} starts at home: {}", program.key(), choice.reason());
        }
        program.postpone();
        return settled;
    }

    /**
     * Returns the current load of this node without a program. The measured figures are averages over about 3 s, so
     * they must be corrected. Programs that have just left are still included in them, and programs that have just
     * started are not fully included.
     */
    private NodeView currentLoad(NodeReport own, ProcessKey without) {
        Map<ProcessKey, HomeReport> reports = own.homes().stream()
                .filter(home -> home.node().equals(inputs.self()))
                .collect(Collectors.toMap(home -> new ProcessKey(inputs.self(), home.pid()), home -> home));
        Map<ProcessKey, Double> newPrograms = newPrograms(reports);
        NodeView node = inputs.estimates().withExpectedProcesses(NodeViews.nodeView(own));
        Set<ProcessKey> atHome = atHome();
        for (HomeReport home : reports.values()) {
            ProcessKey key = new ProcessKey(inputs.self(), home.pid());
            if (key.equals(without) || newPrograms.containsKey(key) || !atHome.contains(key)) {
                node = node.minus(
                        NodeViews.processView(key, inputs.site(), home.uid(), 0, reportedDemand(home), false));
            }
        }
        newPrograms.remove(without);
        for (Map.Entry<ProcessKey, Double> newProgram : newPrograms.entrySet()) {
            node = node.plus(
                    NodeViews.processView(newProgram.getKey(), inputs.site(), 0, 0, newProgram.getValue(), false));
        }
        return node;
    }

    /** Returns this node's own processes that run here and are not being moved by this class. */
    private Set<ProcessKey> atHome() {
        return engine.homeProcesses().stream()
                .filter(home -> home.residency() == Residency.AT_HOME)
                .map(ProcessStatus::key)
                .filter(key -> !leaving.contains(key))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the assumed CPU demand of new programs on this node, in cores. These programs are too young to be fully
     * included in the measured averages.
     */
    private Map<ProcessKey, Double> newPrograms(Map<ProcessKey, HomeReport> reports) {
        Set<ProcessKey> requested = waiting.stream()
                .filter(PendingPlacement::requestedByUser)
                .map(PendingPlacement::key)
                .collect(Collectors.toSet());
        Map<ProcessKey, Double> newPrograms = new HashMap<>();
        for (ProcessKey key : atHome()) {
            HomeReport report = reports.get(key);
            if (report == null || report.aliveMillis() < Steering.AVERAGE_MILLIS) {
                boolean computes =
                        requested.contains(key) || ProcFs.state(key.pid()).equals(Optional.of('R'));
                newPrograms.put(key, computes ? ASSUMED_DEMAND : 0);
            }
        }
        return newPrograms;
    }

    /** Returns the part of a process's CPU demand that the node's measured demand already includes, in cores. */
    private static double reportedDemand(HomeReport home) {
        return home.demand() * Math.min(1, (double) home.aliveMillis() / Steering.AVERAGE_MILLIS);
    }

    /**
     * Returns the demand of another node's new programs that its average lacks, in cores. Without it, the nodes of a
     * job that starts everywhere at once would each seem the most crowded, and would swap programs.
     */
    private static double unreportedDemand(NodeReport other) {
        double listed = 0;
        double young = 0;
        for (HomeReport home : other.homes()) {
            if (home.node().equals(other.name())) {
                double demand = home.aliveMillis() == 0 ? ASSUMED_DEMAND : home.demand();
                listed += demand;
                young += demand - reportedDemand(home);
            }
        }
        // In a large site, the list can be older than the average.
        return Math.max(0, Math.min(young, listed - other.reading().demand()));
    }

    private static KnownNode withDemand(KnownNode known, ProcessKey anyKey, double added) {
        NodeView node = known.node();
        return added == 0
                ? known
                : new KnownNode(
                        node.plus(NodeViews.processView(anyKey, node.site(), 0, 0, added, false)),
                        known.ageMillis(),
                        known.bytesPerSecond());
    }

    private List<KnownNode> candidates(ProcessKey key, List<MemberTable.Row<NodeReport>> members)
            throws OperatorException {
        CpuFeatures needs = engine.cpuNeeds(key.pid());
        List<MemberTable.Row<NodeReport>> suitable = members.stream()
                .filter(row -> NodeViews.accepts(row.report(), needs))
                .toList();
        Map<String, Double> unreported = suitable.stream()
                .collect(Collectors.toMap(MemberTable.Row::name, row -> unreportedDemand(row.report())));
        return inputs.otherNodes(suitable).stream()
                .map(k -> withDemand(k, key, unreported.getOrDefault(k.node().name(), 0.0)))
                .filter(k ->
                        !inputs.estimates().refused(key.toString(), k.node().name()))
                .toList();
    }

    private MoveOrder.Motive motive(
            ProcessView process, NodeView here, List<KnownNode> candidates, BestNode.Choice choice) {
        NodeView there = candidates.stream()
                .map(KnownNode::node)
                .filter(node -> choice.node().equals(Optional.of(node.name())))
                .findFirst()
                .orElseThrow();
        PromisedGain promise = new PromisedGain(
                Pace.afterMove(there, process, 0) / Pace.afterMove(here, process, 0),
                0,
                Stream.of(here.plus(process), there).map(NodeViews::loadOf).toList(),
                List.of(choice.reason()));
        return new MoveOrder.Motive(
                MoveCause.PLACEMENT,
                "is placed when it starts: " + LoadText.ofLoad(here.plus(process), List.of(), there),
                Pace.afterMove(there, process, inputs.parameters().get().margin()),
                process.cpuDemand(),
                Optional.of(promise));
    }

    private void startMove(PendingPlacement program, ProcessView process, String to, MoveOrder.Motive motive) {
        LOG.info(LogEvent.MOVE_DECIDED, "moving {} to {}: it {}", program.key(), to, motive.reason());
        long bytes =
                ProcFs.privateBytes(program.key().pid()) + inputs.estimates().missingFileBytes(program.key());
        CompletableFuture<?> unusedEnd = sender.send(process, to, motive, inputs.timingFor(bytes, to))
                .whenComplete((result, failed) -> moveEnded(program, process, to, result, failed));
    }

    private void moveEnded(
            PendingPlacement program,
            ProcessView process,
            String to,
            @Nullable MoveResult result,
            @Nullable Throwable failed) {
        leaving.remove(program.key());
        if (result instanceof MoveResult.Moved) {
            return;
        }
        String text = result == null ? String.valueOf(failed) : result.describe();
        boolean tryOtherNode = result instanceof MoveResult.Refused refused
                && refused.reasons().stream().noneMatch(Reservation::dependsOnlyOnProcess);
        LOG.info(LogEvent.PLACEMENT_SKIPPED, "{} is not placed on {}: {}", program.key(), to, text);
        if (result instanceof MoveResult.Refused refusal) {
            inputs.estimates().addRefusal(process.id(), to, refusal);
        } else {
            inputs.estimates().addRefusal(process.id(), to, text);
        }
        boolean onlyLoad = result instanceof MoveResult.Refused refused && Reservation.dependsOnlyOnLoad(refused);
        if (onlyLoad || tryOtherNode && program.countRetry() + 1 < MAX_TRIES) {
            boolean unusedRoom = arrivals.offer(program);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
