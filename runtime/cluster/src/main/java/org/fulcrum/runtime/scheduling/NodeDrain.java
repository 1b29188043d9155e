package org.fulcrum.runtime.scheduling;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeAvailability.Order;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.DrainSteps;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.Engine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores whether this node accepts processes. While the node is drained, moves its programs to other nodes. The node
 * does this itself, so the drain continues if the console that ordered it is closed. The state is stored in a file, so
 * the drain also continues after a restart of the runtime. Thread-safe.
 */
public final class NodeDrain implements AutoCloseable {
    /**
     * Max number of programs that leave the node at the same time. More simultaneous moves would share the network, and
     * each program would be frozen longer.
     */
    static final int MAX_IN_FLIGHT = 2;

    /** Min time before the next attempt to move a program that could not leave or has returned, in milliseconds. */
    static final long RETRY_MILLIS = 3_000;

    /** Time after which a move that has not ended is listed among the stuck programs, in milliseconds. */
    static final long SLOW_MILLIS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(NodeDrain.class);
    private static final long POLL_INTERVAL_MILLIS = 250;
    private static final int MAX_PLANNED = 64;
    private static final int MAX_LINE_CHARS = 400;
    private static final long PLAN_LIFE_NANOS = 2_000_000_000;

    private final BalanceInputs inputs;
    private final Engine engine;
    private final ProcessSender sender;
    private final DrainTargets targets;
    private final AvailabilityFile file;
    private final Runnable onChange;
    private final LongSupplier clockNanos;
    private final Map<ProcessKey, Attempt> attempts = new HashMap<>();

    /** The next moves of the latest plan. When a move ends, the next one starts without a new plan. */
    private final Queue<Decision> planned = new ArrayDeque<>();

    /** Nodes to which a program could not move, for example because of their processor or kernel; by program id. */
    private final Map<String, Set<String>> failedTargets = new HashMap<>();

    private final Set<String> usedTargets = new HashSet<>();

    private final Thread thread = Thread.ofPlatform().daemon().name("drainage").unstarted(this::run);
    private volatile NodeAvailability availability;
    private volatile Optional<JobDrainOrder> jobOrder;
    private volatile boolean drainStored;
    private Supplier<List<NodeNeed>> jobNeeds = List::of;
    private boolean stopping;
    private long plannedNanos;

    /** The latest attempt to move a program to another node. */
    private static final class Attempt {
        private boolean inProgress = true;
        private String failure = "";
        private String target = "";

        /** Time at which the attempt has begun, or else ended. */
        private long sinceNanos;
    }

    /**
     * Creates the drain control of a node.
     *
     * @param onChange called when other members must learn about a change of the availability
     */
    public NodeDrain(
            BalanceInputs inputs, Engine engine, ProcessSender sender, AvailabilityFile file, Runnable onChange) {
        this(inputs, engine, sender, file, onChange, System::nanoTime);
    }

    NodeDrain(
            BalanceInputs inputs,
            Engine engine,
            ProcessSender sender,
            AvailabilityFile file,
            Runnable onChange,
            LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.inputs = inputs;
        this.engine = engine;
        this.sender = sender;
        this.targets = new DrainTargets(inputs, engine);
        this.file = file;
        this.onChange = onChange;
        availability = file.read();
        drainStored = availability.isDrainOrdered();
        jobOrder = drainStored ? file.readJobOrder() : Optional.empty();
        updateEngine();
    }

    /** Starts the thread that moves programs away while the node is drained. */
    public void start() {
        thread.start();
    }

    /** Returns whether the node accepts processes, and who decided this. */
    public NodeAvailability availability() {
        return availability;
    }

    /** Returns whether a person has ordered a drain. The stop of the runtime does not count. */
    public boolean isDrainStored() {
        return drainStored;
    }

    /** Returns the options of the drain if jobs leave as a whole. This class then moves only the guests. */
    public Optional<JobDrainOrder> jobOrder() {
        return jobOrder;
    }

    /** Sets the source of the jobs that still need this node. The source must not block. */
    public synchronized void setJobNeeds(Supplier<List<NodeNeed>> needs) {
        jobNeeds = needs;
    }

    /** Carries out an order: cordon, drain or open. {@code by} names the user and node that give the order. */
    public NodeAvailability changeAvailability(Order order, String reason, String by) throws OperatorException {
        return changeAvailability(order, reason, by, Optional.empty());
    }

    /** Carries out an order, which may be a drain of whole jobs. */
    public synchronized NodeAvailability changeAvailability(
            Order order, String reason, String by, Optional<JobDrainOrder> jobs) throws OperatorException {
        if (reason.length() > NodeAvailability.MAX_REASON_CHARS) {
            throw new OperatorException(
                    "bad-request", "a reason can have at most " + NodeAvailability.MAX_REASON_CHARS + " characters");
        }
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        NodeAvailability next = switch (order) {
            case OPEN -> NodeAvailability.OPEN;
            case CORDON -> new NodeAvailability(State.CORDONED, reason, by, now, 0, List.of());
            case DRAIN ->
                new NodeAvailability(
                        State.DRAINING, reason, by, now, targets.programsHere().size(), List.of());
        };
        save(next, jobs);
        LOG.info(LogEvent.NODE_AVAILABILITY, "{} ordered {}: this node is now {}", by, order, next.describe());
        attempts.values().removeIf(attempt -> !attempt.inProgress);
        jobOrder = jobs;
        drainStored = next.isDrainOrdered();
        failedTargets.clear();
        usedTargets.clear();
        planned.clear();
        setAvailability(next);
        return next;
    }

    /** Lets the drain of the jobs free one job from its terminal and its pipes. */
    public synchronized void free(String subject) throws OperatorException {
        Optional<JobDrainOrder> next = Optional.of(jobOrder.filter(_ -> !stopping)
                .orElseThrow(
                        () -> new OperatorException("not-drained", inputs.self() + " is not being drained of its jobs"))
                .withFreed(subject));
        save(availability, next);
        jobOrder = next;
    }

    private void save(NodeAvailability next, Optional<JobDrainOrder> jobs) throws OperatorException {
        try {
            file.write(next, jobs);
        } catch (IOException e) {
            throw new OperatorException(
                    "not-kept", "node " + inputs.self() + " cannot save its new availability: " + e.getMessage());
        }
    }

    /**
     * Moves all guests to other nodes before the runtime stops. From now on, the node accepts no processes. There is
     * one attempt per guest. The node's own programs stay, because they can run without the runtime. Returns when all
     * attempts have ended or the timeout has expired. After a restart of the runtime, the previous availability applies
     * again.
     */
    public void moveGuestsAway(long timeoutMillis) throws InterruptedException {
        synchronized (this) {
            stopping = true;
            attempts.clear();
            planned.clear();
            setAvailability(new NodeAvailability(
                    State.DRAINING,
                    "its daemon stops",
                    NodeAvailability.ITSELF,
                    Instant.ofEpochMilli(System.currentTimeMillis()),
                    programsToMove().size(),
                    List.of()));
        }
        long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
        while (hasLeavingPrograms() && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    private synchronized boolean hasLeavingPrograms() {
        return programsToMove().stream().anyMatch(key -> {
            Attempt attempt = attempts.get(key);
            return attempt == null || attempt.inProgress;
        });
    }

    private synchronized void setAvailability(NodeAvailability newAvailability) {
        boolean unchanged = newAvailability.equals(availability);
        availability = newAvailability;
        notifyAll();
        updateEngine();
        if (!unchanged) {
            onChange.run();
        }
    }

    private void updateEngine() {
        engine.setGuestRefusal(
                availability.isOpen()
                        ? Optional.empty()
                        : Optional.of(inputs.self() + " is " + availability.describe()));
    }

    /** Returns the programs that must leave the node. */
    private List<ProcessKey> programsToMove() {
        return stopping || jobOrder.isPresent() ? targets.guests().toList() : targets.programsHere();
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                awaitDrainOrder();
                checkSafely();
                Thread.sleep(POLL_INTERVAL_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitDrainOrder() throws InterruptedException {
        while (!availability.isDrainOrdered()) {
            wait();
        }
    }

    /**
     * Calls {@link #check} and logs any error. An error must not end the drain, because the node would never become
     * empty and nobody would notice.
     */
    private void checkSafely() {
        try {
            check();
        } catch (RuntimeException | Error e) {
            LOG.error(
                    LogEvent.INTERNAL_ERROR,
                    "checking the drain of {} failed, trying again in {} ms",
                    inputs.self(),
                    POLL_INTERVAL_MILLIS,
                    e);
        }
    }

    /**
     * Moves some of the programs that must leave, and updates the availability. Waits until this node's own report
     * exists. Before that, the runtime may still be taking over programs from the previous runtime and could miss some
     * of them.
     */
    synchronized void check() {
        if (!availability.isDrainOrdered()
                || NodeViews.reportOf(inputs.self(), inputs.rows().get()).isEmpty()) {
            return;
        }
        int arriving = engine.arrivingGuests();
        List<ProcessKey> programs = programsToMove();
        attempts.keySet().retainAll(Set.copyOf(programs));
        failedTargets.keySet().removeIf(id -> !attempts.containsKey(NodeViews.processKey(id)));
        startMoves(programs);
        List<NodeNeed> jobs = jobOrder.isPresent() ? jobNeeds.get() : List.of();
        Stream<String> stuckJobs = jobs.stream()
                .filter(need -> !need.underWay())
                .map(need -> PlainText.shortened(need.describe(), MAX_LINE_CHARS));
        List<String> stuck = Stream.concat(programs.stream().flatMap(this::failure), stuckJobs)
                .limit(NodeAvailability.MAX_STUCK)
                .toList();
        int left = arriving + programs.size() + jobs.size();
        setAvailability(availability.withState(left == 0 ? State.DRAINED : State.DRAINING, left, stuck));
    }

    private void startMoves(List<ProcessKey> programs) {
        if (planned.size() > MAX_PLANNED / 2 && clockNanos.getAsLong() - plannedNanos < PLAN_LIFE_NANOS) {
            startPlannedMoves(); // planning takes time on a node with many programs
            return;
        }
        List<ProcessKey> due = programs.stream().filter(this::isDue).toList();
        planned.clear();
        plannedNanos = clockNanos.getAsLong();
        if (due.isEmpty()) {
            return;
        }
        DrainSteps drain = targets.select(due, movesInProgress(), failedTargets, usedTargets);
        drain.staying().forEach(stay -> endAttempt(newAttempt(NodeViews.processKey(stay.process())), stay.why()));
        // Programs whose moves fail slowly must not keep the others from their turn.
        drain.steps().stream()
                .sorted(Comparator.comparingLong(this::lastAttemptNanos))
                .limit(MAX_PLANNED)
                .forEach(planned::add);
        startPlannedMoves();
    }

    /** Returns the time of the last attempt for a program, or the earliest time if there was none. */
    private long lastAttemptNanos(Decision step) {
        Attempt attempt = attempts.get(NodeViews.processKey(step.process()));
        return attempt == null ? Long.MIN_VALUE : attempt.sinceNanos;
    }

    private void startPlannedMoves() {
        while (!planned.isEmpty() && movesInProgress() < MAX_IN_FLIGHT) {
            startMove(planned.remove());
        }
    }

    private int movesInProgress() {
        return (int) attempts.values().stream().filter(a -> a.inProgress).count();
    }

    private boolean isDue(ProcessKey key) {
        Attempt attempt = attempts.get(key);
        return attempt == null || !stopping && !attempt.inProgress && millisSince(attempt) >= RETRY_MILLIS;
    }

    private Stream<String> failure(ProcessKey key) {
        Attempt attempt = attempts.get(key);
        if (attempt != null && attempt.inProgress && millisSince(attempt) > SLOW_MILLIS) {
            return Stream.of(
                    key + ": its move to " + attempt.target + " has taken more than " + SLOW_MILLIS / 1000 + " s");
        }
        return attempt == null || attempt.failure.isEmpty() ? Stream.empty() : Stream.of(key + ": " + attempt.failure);
    }

    private long millisSince(Attempt attempt) {
        return TimeUnit.NANOSECONDS.toMillis(clockNanos.getAsLong() - attempt.sinceNanos);
    }

    private Attempt newAttempt(ProcessKey key) {
        Attempt attempt = new Attempt();
        attempt.sinceNanos = clockNanos.getAsLong();
        Optional<Attempt> previous = Optional.ofNullable(attempts.put(key, attempt));
        previous.ifPresent(f -> attempt.failure = f.failure);
        return attempt;
    }

    private void startMove(Decision step) {
        ProcessKey key = NodeViews.processKey(step.process());
        Attempt attempt = newAttempt(key);
        attempt.target = step.to();
        usedTargets.add(step.to());
        String why = stopping
                ? step.cause().phrase()
                : ReasonMarks.withPerson(step.cause().phrase(), availability.orderedBy());
        LOG.info(LogEvent.MOVE_DECIDED, "moving {} to {}: it {}; {}", key, step.to(), why, step.reasons());
        ProcessView process = NodeViews.processView(key, inputs.site(), 0, step.bytes(), 1, false);
        // The runtime of a stopping node has little time.
        MoveTiming timing = stopping
                ? MoveTiming.AT_ONCE
                : MoveTiming.before(
                        jobOrder.flatMap(JobDrainOrder::deadline), 1.0 / Math.max(1, availability.remaining()));
        // The order is given inside a future, so that an exception ends the attempt too.
        CompletableFuture<?> unusedEnd = CompletableFuture.completedFuture(process)
                .thenCompose(p -> sender.send(p, step.to(), new MoveOrder.Motive(MoveCause.DRAIN, why, 0, 1), timing))
                .whenComplete((result, failed) -> {
                    String failure = failed != null ? messageOf(failed) : result.succeeded() ? "" : result.describe();
                    synchronized (this) {
                        endAttempt(attempt, failure);
                        if (!failure.isEmpty()) {
                            addFailedTarget(step);
                        } else {
                            startPlannedMoves();
                        }
                    }
                });
    }

    /** A target fails twice only after all others have failed. All targets then get another turn. */
    private void addFailedTarget(Decision step) {
        Set<String> failed = failedTargets.computeIfAbsent(step.process(), id -> new HashSet<>());
        if (!failed.add(step.to())) {
            failed.retainAll(Set.of(step.to()));
        }
    }

    private void endAttempt(Attempt attempt, String failure) {
        attempt.inProgress = false;
        attempt.failure = failure;
        attempt.sinceNanos = clockNanos.getAsLong();
    }

    /** Returns the message of the error that made a request fail. */
    static String messageOf(Throwable failed) {
        Throwable cause = failed.getCause() == null ? failed : failed.getCause();
        return String.valueOf(cause.getMessage());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
