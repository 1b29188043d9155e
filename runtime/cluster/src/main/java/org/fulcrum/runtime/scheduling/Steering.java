package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.AdmissionRule;
import org.fulcrum.runtime.core.balance.Balance;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Outlook;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.rules.Reservation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves processes from this node to better nodes. At each heartbeat, and when a process has arrived or left, checks
 * whether a process on this node would run better on another node. Orders the move, or only recommends it if the policy
 * does not allow automatic moves. Also decides whether this node accepts a process that another node sends.
 * Thread-safe.
 */
public final class Steering {
    /**
     * Max number of decision rounds per heartbeat. A new round is needed if the selected nodes have recently refused
     * the processes.
     */
    private static final int MAX_ROUNDS = 3;

    /** Time over which the figures of this node are averaged, in milliseconds. */
    static final long AVERAGE_MILLIS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(Steering.class);

    private final BalanceInputs inputs;
    private final ProcessSender sender;
    private final LocalProcesses localProcesses;
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final Map<String, ProcessView> leaving = new HashMap<>();
    private final PaceFeedback paceFeedback;
    private final Optional<DecisionListener> decisionListener;
    private NodeView thisNode = NodeViews.NO_NODE;
    private List<ProcessView> processes = List.of();
    private List<Recommendation> recommendations = List.of();

    /**
     * Creates the steering of a node.
     *
     * @param sender orders the moves
     * @param clockMillis a monotonic clock, in milliseconds
     * @param decisionListener receives each decision round
     */
    public Steering(
            BalanceInputs inputs,
            ProcessSender sender,
            LongSupplier clockMillis,
            Optional<DecisionListener> decisionListener) {
        this.inputs = inputs;
        this.sender = sender;
        this.decisionListener = decisionListener;
        this.localProcesses = new LocalProcesses(inputs.self(), inputs.site(), clockMillis);
        this.paceFeedback = new PaceFeedback(inputs.site(), inputs.estimates(), clockMillis);
    }

    /** Runs one decision round with the latest report of this node, and orders the decided moves. */
    public synchronized void runRound(NodeReport own) {
        thisNode = withoutLeaving(NodeViews.nodeView(own));
        // A closed node makes no decisions, and accepts no process.
        boolean needsNoProcesses = own.homes().isEmpty() && own.guests().isEmpty()
                || !own.availability().isOpen() && decisionListener.isEmpty();
        boolean needsNoMembers = needsNoProcesses && !paceFeedback.hasPending() && decisionListener.isEmpty();
        List<MemberTable.Row<NodeReport>> members =
                needsNoMembers ? List.of() : inputs.rows().get();
        processes = needsNoProcesses ? List.of() : localProcesses.list(own, members, inputs.estimates());
        paceFeedback.evaluate(members);
        Parameters current = inputs.parameters().get();
        List<MemberTable.Row<NodeReport>> attached = inputs.partnerSites().attached(members);
        List<KnownNode> others = inputs.otherNodes(attached);
        SiteRules rules = inputs.partnerSites().rules(attached);
        boolean skipDecision = processes.isEmpty()
                || !own.availability().isOpen()
                || Balance.canSkipDecision(thisNode, maxSpeed(others), guestsCallHome(), current);
        List<Decision> decisions = skipDecision ? List.of() : decide(others, rules, current);
        decisionListener.ifPresent(c -> c.roundEnded(situation(others, rules), decisions));
        decisions.stream().filter(Decision::automatic).forEach(decision -> carryOut(decision, own));
        recommendations = decisions.stream()
                .filter(d -> !d.automatic())
                .map(Steering::recommendation)
                .toList();
    }

    private Situation situation(List<KnownNode> others, SiteRules rules) {
        List<ProcessView> staying = new ArrayList<>();
        NodeView node = thisNode;
        for (ProcessView process : processes) {
            if (leaving.containsKey(process.id())) {
                continue;
            }
            if (LocalProcesses.isLeaving(process)) {
                node = node.minus(process); // on the order of a person or of an MPI planner
            } else {
                staying.add(process);
            }
        }
        return new Situation(node, staying, others, leaving.size(), rules, random.nextDouble());
    }

    /**
     * Returns this node without the processes that are leaving it now. Processes that have already left are no longer
     * included in the node's figures.
     */
    private NodeView withoutLeaving(NodeView node) {
        NodeView remaining = node;
        for (ProcessView process : leaving.values()) {
            remaining = remaining.minus(process);
        }
        return remaining;
    }

    private static double maxSpeed(List<KnownNode> others) {
        return others.stream().mapToDouble(k -> k.node().speed()).max().orElse(0);
    }

    private boolean guestsCallHome() {
        return processes.stream().anyMatch(p -> !p.home().equals(inputs.self()) && p.homeSecondsPerSecond() > 0);
    }

    /**
     * Returns the moves to order. If a selected node has recently refused the process, the decision is repeated without
     * that node.
     */
    private List<Decision> decide(List<KnownNode> others, SiteRules rules, Parameters current) {
        Set<String> excluded = new HashSet<>();
        List<Decision> best = List.of();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<KnownNode> candidates = others.stream()
                    .filter(k -> !excluded.contains(k.node().name()))
                    .toList();
            List<Decision> decisions = SpeedHolds.decide(situation(candidates, rules), current, inputs.estimates());
            best = decisions.stream()
                    .filter(d -> !inputs.estimates().refused(d.process(), d.to()))
                    .toList();
            decisions.stream()
                    .filter(d -> inputs.estimates().refused(d.process(), d.to()))
                    .forEach(d -> excluded.add(d.to()));
            if (!best.isEmpty() || decisions.isEmpty()) {
                return best;
            }
        }
        return best;
    }

    static MoveCause causeOf(Decision decision) {
        return switch (decision.cause()) {
            case PRIORITY -> MoveCause.PRIORITY;
            case MEMORY -> MoveCause.MEMORY;
            case OVERDUE -> MoveCause.OVERDUE;
            case HOME -> MoveCause.HOME;
            case LOAD -> MoveCause.LOAD;
            case SPEED -> MoveCause.SPEED;
            case DRAIN -> MoveCause.DRAIN;
        };
    }

    private void carryOut(Decision decision, NodeReport own) {
        ProcessView process = processes.stream()
                .filter(p -> p.id().equals(decision.process()))
                .findFirst()
                .orElseThrow();
        MoveOrder.Motive motive = inputs.motiveOf(
                decision, process.cpuDemand(), NodeViews.speedOf(NodeViews.processKey(process.id()), own));
        LOG.info(
                LogEvent.MOVE_DECIDED,
                "moving {} to {}: it {}; {}",
                process.id(),
                decision.to(),
                motive.reason(),
                decision.reasons());
        leaving.put(decision.process(), process);
        CompletableFuture<?> unusedEnd = sender.send(
                        process, decision.to(), motive, inputs.timingFor(process.bytes(), decision.to()))
                .whenComplete((result, failed) -> moveEnded(decision, result, failed));
    }

    /**
     * Returns what this node would do next. {@code seesReasonsOf} tests whether the reader may see details of a user.
     */
    public synchronized LoadOutlook outlook(IntPredicate seesReasonsOf) {
        List<MemberTable.Row<NodeReport>> attached =
                inputs.partnerSites().attached(inputs.rows().get());
        Situation now =
                situation(inputs.otherNodes(attached), inputs.partnerSites().rules(attached));
        Parameters current = inputs.parameters().get();
        Optional<Decision> next = Outlook.atMemoryThreshold(now, current);
        String obstacle = !leaving.isEmpty()
                ? ""
                : !recommendations.isEmpty()
                        ? "the policy lets nodes only recommend migrations"
                        : Outlook.obstacle(
                                now,
                                current,
                                process -> !process.user().isEmpty()
                                        && seesReasonsOf.test(Integer.parseInt(process.user())));
        return new LoadOutlook(
                next.map(Decision::process).orElse(""), next.map(Decision::to).orElse(""), obstacle);
    }

    private synchronized void moveEnded(Decision decision, @Nullable MoveResult result, @Nullable Throwable failed) {
        leaving.remove(decision.process());
        if (result instanceof MoveResult.Moved) {
            paceFeedback.schedule(decision.process(), decision.to());
        } else {
            inputs.estimates().addFailure(decision.process(), decision.to(), result, failed);
        }
    }

    /** Returns the moves from the latest decision round that the policy does not allow to be made automatically. */
    public synchronized List<Recommendation> recommendations() {
        return recommendations;
    }

    private static Recommendation recommendation(Decision d) {
        return new Recommendation(
                NodeViews.processKey(d.process()),
                d.from(),
                d.to(),
                d.cause().phrase(),
                d.gainSeconds(),
                d.bytes(),
                d.reasons());
    }

    /**
     * Returns why this node refuses a process that another node wants to send; empty if this node accepts it. If the
     * request reserves a place, the accepted process counts as load of this node from now on. For moves that people
     * have ordered, only the site of the process is checked.
     */
    public synchronized Optional<String> refusal(Reservation.Request request) {
        if (request.process().home().equals(inputs.self())) {
            return Optional.empty();
        }
        Optional<String> siteRefusal = inputs.partnerSites().refusal(request.site());
        if (siteRefusal.isPresent() || request.motive().isEmpty()) {
            return siteRefusal;
        }
        MoveOrder.Motive motive = request.motive().get();
        ProcessView process = NodeViews.processView(
                request.process(), request.site(), request.uid(), request.bytes(), motive.cpuDemand(), true);
        SiteRules rules = inputs.partnerSites().rules(inputs.rows().get());
        Optional<String> refusal = AdmissionRule.refusal(
                inputs.estimates().withExpectedProcesses(thisNode),
                processes,
                process,
                motive.expectedPace(),
                rules,
                inputs.parameters().get());
        if (refusal.isEmpty() && request.moveId() != 0) {
            inputs.estimates().sent(inputs.self(), process);
        }
        return refusal;
    }
}
