package org.fulcrum.runtime.scheduling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.DrainSteps;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.rules.Reservation;

/** The plan of a drain that operators see before they order the drain. Thread-safe. */
public final class DrainPreview {
    /** Max number of targets that are asked per program. */
    private static final int MAX_ROUNDS = 3;

    /** Max number of open questions. A node answers at most 256 at a time. */
    private static final int MAX_OPEN_QUESTIONS = 16;

    /** No program is examined after this time, because a question for the plan times out after 5 s. */
    private static final Duration EXAMINATION_TIME = Duration.ofSeconds(3);

    private final BalanceInputs inputs;
    private final Engine engine;
    private final MoveOrders moves;
    private final DrainTargets targets;

    /** The reason why a program cannot move to its planned target. */
    private record Blocker(String text, boolean dependsOnTarget) {}

    /** The question whether a program can move to a target. */
    private record Question(String process, String target) {}

    /** Creates the preview for a node. */
    public DrainPreview(BalanceInputs inputs, Engine engine, MoveOrders moves) {
        this.inputs = inputs;
        this.engine = engine;
        this.moves = moves;
        this.targets = new DrainTargets(inputs, engine);
    }

    /**
     * Returns where each program would move if the node was drained now. Asks the home node of each program whether the
     * program can move, and waits for the answers. If a target refuses a program, the plan is made again with another
     * target. Programs that could not be examined within 3 s are listed with their planned target.
     */
    public DrainPlan plan() {
        long deadline = System.nanoTime() + EXAMINATION_TIME.toNanos();
        Semaphore permits = new Semaphore(MAX_OPEN_QUESTIONS);
        List<ProcessKey> programs = targets.programsHere();
        Map<String, Set<String>> failedTargets = new HashMap<>();
        Map<Question, CompletableFuture<Optional<Blocker>>> asked = new HashMap<>();
        for (int round = 1; ; round++) {
            DrainSteps drain = targets.select(programs, 0, failedTargets, Set.of());
            List<CompletableFuture<Optional<Blocker>>> answers = drain.steps().stream()
                    .map(step -> asked.computeIfAbsent(
                            new Question(step.process(), step.to()), question -> blocker(question, permits, deadline)))
                    .toList();
            boolean hasNewRefusal = false;
            for (int i = 0; i < answers.size(); i++) {
                Decision step = drain.steps().get(i);
                if (answers.get(i).join().filter(Blocker::dependsOnTarget).isPresent()) {
                    hasNewRefusal |= failedTargets
                            .computeIfAbsent(step.process(), id -> new HashSet<>())
                            .add(step.to());
                }
            }
            if (!hasNewRefusal || round == MAX_ROUNDS) {
                return plan(drain, answers.stream().map(CompletableFuture::join).toList());
            }
        }
    }

    private DrainPlan plan(DrainSteps drain, List<Optional<Blocker>> answers) {
        Map<String, String> commands = commands();
        List<DrainPlan.Departure> departures = new ArrayList<>();
        List<DrainPlan.BlockedProgram> staying = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            Decision step = drain.steps().get(i);
            ProcessKey key = NodeViews.processKey(step.process());
            String command = commands.getOrDefault(step.process(), "");
            Optional<String> reason = answers.get(i).map(Blocker::text);
            if (reason.isPresent()) {
                staying.add(new DrainPlan.BlockedProgram(key, command, reason.get()));
            } else {
                departures.add(new DrainPlan.Departure(key, command, step.to(), step.bytes()));
            }
        }
        drain.staying()
                .forEach(stay -> staying.add(new DrainPlan.BlockedProgram(
                        NodeViews.processKey(stay.process()), commands.getOrDefault(stay.process(), ""), stay.why())));
        return new DrainPlan(inputs.self(), departures, staying, deputies(), drain.seconds());
    }

    private CompletableFuture<Optional<Blocker>> blocker(Question question, Semaphore permits, long deadline) {
        if (!acquire(permits, deadline)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return moves.explain(NodeViews.processKey(question.process()), question.target())
                .whenComplete((verdict, failed) -> permits.release())
                .handle((verdict, failed) -> failed != null
                        ? Optional.of(new Blocker(NodeDrain.messageOf(failed), false))
                        : blocker(verdict));
    }

    private static boolean acquire(Semaphore permits, long deadline) {
        try {
            long leftNanos = deadline - System.nanoTime();
            return leftNanos > 0 && permits.tryAcquire(leftNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static Optional<Blocker> blocker(Verdict verdict) {
        boolean dependsOnTarget = verdict.reasons().stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                .noneMatch(Reservation::dependsOnlyOnProcess);
        return verdict.possible() ? Optional.empty() : Optional.of(new Blocker(verdict.blockers(), dependsOnTarget));
    }

    private Map<String, String> commands() {
        Map<String, String> commands = new HashMap<>();
        for (MemberTable.Row<NodeReport> row : inputs.rows().get()) {
            row.report().homes().forEach(home -> commands.put(row.name() + ":" + home.pid(), home.command()));
        }
        return commands;
    }

    private int deputies() {
        return (int) engine.homeProcesses().stream()
                .filter(home -> !home.node().equals(inputs.self()) && home.residency() != Residency.LOST)
                .count();
    }
}
