package org.fulcrum.runtime.scheduling;

import java.time.Instant;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.balancing.Ledger;
import org.fulcrum.runtime.api.balancing.NodeLoad;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.core.mpi.MpiPlan;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.security.Caller;

/**
 * Stores the decisions of load balancing about this node's programs, and measures their outcome. While a program stays
 * on its new node, its measured speed-up counts as run time that it saves or loses. Thread-safe.
 */
public final class BalanceReview {
    /** Time after a migration in which the speed is not measured, in milliseconds. */
    private static final long SETTLING_MILLIS = 2_000;

    /** Time after a migration at which its outcome is stored, in milliseconds. */
    static final long OUTCOME_MILLIS = 7_000;

    /** A planner gives up its check before this time, in milliseconds. */
    private static final long PLAN_MILLIS = 130_000;

    /** After this time, the old node may no longer be slower. In milliseconds. */
    static final long MAX_CREDIT_MILLIS = 3_600_000;

    /** A program that did less work per second before its migration has no meaningful speed-up. */
    private static final double MIN_SPEED = 0.02;

    private static final int MAX_COMMAND_CHARS = 256;

    private final BalanceInputs inputs;
    private final Ledger ledger;
    private final LongSupplier clockMillis;
    private final Map<Object, Review> reviews = new HashMap<>();
    private Map<Integer, HomeReport> homes = Map.of();

    /** A decision whose outcome is still measured or credited. */
    private final class Review {
        private final BalancingDecision decision;
        private final ProcessKey process;
        private final long sinceMillis = clockMillis.getAsLong();
        private final DoubleSummaryStatistics speeds = new DoubleSummaryStatistics();
        private long dueMillis;
        private long creditedMillis = sinceMillis;
        private double speedup;
        private boolean hasOutcome;

        Review(BalancingDecision decision, ProcessKey process, long waitMillis) {
            this.decision = decision;
            this.process = process;
            dueMillis = sinceMillis + waitMillis;
        }

        void storeOutcome() {
            if (!hasOutcome) {
                hasOutcome = true;
                if (speeds.getCount() > 0) {
                    speedup = speeds.getAverage() / decision.promise().speed();
                }
                List<NodeLoad> loads = inputs.loadsOf(
                        decision.promise().loads().stream().map(NodeLoad::node).toList());
                ledger.store(
                        decision.with(decision.command(), Optional.of(new BalancingDecision.Outcome(speedup, loads))));
            }
        }

        /** A program that gives way to others was not meant to become faster. */
        boolean earnsCredit() {
            MoveCause cause = MoveCause.parse(decision.cause());
            return speedup > 0 && (cause.isForSpeed() || cause == MoveCause.MEMORY);
        }
    }

    /** Creates the review of a node, with a monotonic clock. */
    public BalanceReview(BalanceInputs inputs, Ledger ledger, LongSupplier clockMillis) {
        this.inputs = inputs;
        this.ledger = ledger;
        this.clockMillis = clockMillis;
    }

    /** Receives each ended migration of a process whose home is this node. */
    public synchronized void moveEnded(Engine.EndedMove move) {
        if (!(move.activity().result().orElseThrow() instanceof MoveResult.Moved(MoveCost cost, var _))) {
            return;
        }
        ProcessKey process = move.activity().process();
        ledger.add(Gain.PAUSES, cost.frozenMillis() / 1e3);
        end(process);
        // The home node signs the order of a person as NAME@NODE, and that of another site's daemon in the same form.
        String asker = move.order().askedBy();
        boolean isOfPerson = asker.contains("@") && !asker.contains("/" + Caller.RUNTIME + "@");
        move.order()
                .motive()
                .filter(motive -> motive.promise().isPresent() && !isOfPerson)
                .ifPresent(motive -> {
                    String command = move.process().command().isEmpty()
                            ? commandOf(process)
                            : move.process().command();
                    begin(
                            process,
                            process,
                            decision(motive, move.process().uid(), command, process.toString(), cost.from(), cost.to()),
                            OUTCOME_MILLIS);
                });
    }

    /** Receives the migration of a whole job, whose speed this node can no longer measure. */
    synchronized void jobMoved(String id, HomeReport first, String to, MoveOrder.Motive motive) {
        begin(
                id,
                new ProcessKey(inputs.self(), first.pid()),
                decision(motive, first.uid(), first.command(), "job " + id, inputs.self(), to),
                OUTCOME_MILLIS);
    }

    /** Receives the migrations of an MPI plan that have succeeded. {@code rank} is a process of the job. */
    synchronized void planEnded(
            MpiJobId job, ProcessKey rank, MpiPlan plan, List<MpiPlan.Migration> done, MoveOrder.Motive motive) {
        BalancingDecision decision = decision(
                motive,
                job.uid(),
                commandOf(rank),
                done.size() + " of " + job.size() + " ranks",
                names(done.stream().map(migration -> migration.rank().node())),
                names(done.stream().map(MpiPlan.Migration::to)));
        begin(job, rank, decision, plan.isUndo() ? OUTCOME_MILLIS : PLAN_MILLIS);
    }

    /** Receives the speed-up that the planner of a job has measured after its last plan. */
    synchronized void planChecked(MpiJobId job, double speedup) {
        Optional.ofNullable(reviews.get(job)).ifPresent(review -> {
            review.speedup = speedup;
            review.dueMillis = review.sinceMillis + OUTCOME_MILLIS; // the reported loads are means of some seconds
        });
    }

    private static String names(Stream<String> nodes) {
        List<String> all = nodes.distinct().sorted().toList();
        return all.size() > 3 ? all.size() + " nodes" : String.join(",", all);
    }

    private String commandOf(ProcessKey process) {
        return Optional.ofNullable(homes.get(process.pid()))
                .map(HomeReport::command)
                .orElse("");
    }

    private static BalancingDecision decision(
            MoveOrder.Motive motive, int uid, String command, String subject, String from, String to) {
        return new BalancingDecision(
                UUID.randomUUID().toString(),
                Instant.ofEpochMilli(System.currentTimeMillis()),
                motive.cause().word(),
                uid,
                PlainText.shortened(command, MAX_COMMAND_CHARS),
                subject,
                from,
                to,
                motive.reason(),
                motive.promise().orElseThrow(),
                Optional.empty());
    }

    private void begin(Object key, ProcessKey process, BalancingDecision decision, long waitMillis) {
        end(key);
        reviews.put(key, new Review(decision, process, waitMillis));
        ledger.store(decision);
    }

    private void end(Object key) {
        Optional.ofNullable(reviews.remove(key)).ifPresent(Review::storeOutcome);
    }

    /** Measures and credits the migrated programs. Called at each heartbeat. */
    public synchronized void update(NodeReport own) {
        homes = own.homes().stream().collect(Collectors.toMap(HomeReport::pid, home -> home, (first, _) -> first));
        List<MemberTable.Row<NodeReport>> rows =
                reviews.isEmpty() ? List.of() : inputs.rows().get();
        long now = clockMillis.getAsLong();
        reviews.values().removeIf(review -> !continues(review, rows, now));
    }

    private boolean continues(Review review, List<MemberTable.Row<NodeReport>> rows, long now) {
        if (!review.hasOutcome
                && now - review.sinceMillis >= SETTLING_MILLIS
                && review.decision.promise().speed() >= MIN_SPEED) {
            NodeViews.reportOf(review.decision.to(), rows)
                    .map(host -> NodeViews.speedOf(review.process, host))
                    .filter(speed -> speed > 0)
                    .ifPresent(review.speeds::accept);
        }
        if (now < review.dueMillis) {
            return true;
        }
        review.storeOutcome();
        boolean isCredited = review.earnsCredit()
                && homes.containsKey(review.process.pid())
                && now - review.sinceMillis <= MAX_CREDIT_MILLIS;
        if (isCredited) {
            double seconds = (review.speedup - 1) * (now - review.creditedMillis) / 1e3;
            ledger.add(seconds > 0 ? Gain.RUN_TIME_SAVED : Gain.RUN_TIME_LOST, Math.abs(seconds));
            review.creditedMillis = now;
        }
        return isCredited;
    }
}
