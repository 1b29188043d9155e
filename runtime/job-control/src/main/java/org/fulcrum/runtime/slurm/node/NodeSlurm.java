package org.fulcrum.runtime.slurm.node;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.scheduling.BalanceInputs;
import org.fulcrum.runtime.scheduling.HomeReturns;
import org.fulcrum.runtime.scheduling.NodeDrain;

/** Connects the parts with which a node respects Slurm. Without Slurm, they do nothing. Thread-safe. */
public final class NodeSlurm implements SlurmAdmission, AutoCloseable {
    private static final long PROLOG_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PROLOG_POLL_NANOS = 50_000_000;

    private final Engine engine;
    private final AwayProcesses away;
    private final SlurmWatch watch;
    private final SlurmGuests guests;
    private final SlurmSurvey survey = new SlurmSurvey();

    /** Creates the parts, and keeps the balance from moving processes out of their allocation. */
    public NodeSlurm(
            LiveConfig config,
            Engine engine,
            AwayProcesses away,
            BalanceInputs inputs,
            HomeReturns returns,
            NodeDrain drain) {
        String self = config.current().name();
        this.engine = engine;
        this.away = away;
        watch = new SlurmWatch(
                self,
                () -> inputs.rows().get().size(),
                drain,
                () -> config.current().slurm());
        guests = new SlurmGuests(self, watch, engine, returns);
        inputs.estimates().setTies(away::tie);
        watch.start();
    }

    /** Returns what follows the state of this node in Slurm. */
    public SlurmWatch watch() {
        return watch;
    }

    /** Empties this node whenever its state in Slurm demands that, as far as {@code slurm.follow} allows it. */
    public void follow(SlurmWatch.JobDrains drains) {
        watch.follow(drains);
    }

    @Override
    public NodeAvailability afterOrder(NodeAvailability own) {
        if (own.isOpen()) {
            watch.awaitRefresh();
        }
        return availability(own);
    }

    /** Applies the rules after each report of this node. Does not block. */
    public void update(NodeReport own) {
        watch.checkDrain();
        guests.update(own);
        away.update(engine.homeProcesses());
    }

    /** Returns the availability that other nodes must see: a node that Slurm has closed is cordoned. */
    public NodeAvailability availability(NodeAvailability own) {
        return watch.node()
                .filter(node -> own.isOpen() && node.isClosed() && !node.isDrainedByFulcrum())
                .map(node -> new NodeAvailability(
                        NodeAvailability.State.CORDONED,
                        PlainText.shortened(node.reason(), NodeAvailability.MAX_REASON_CHARS),
                        SlurmWatch.SLURM,
                        watch.closedSince(),
                        0,
                        List.of()))
                .orElse(own);
    }

    @Override
    public Optional<String> guestRefusal(Reservation.Request request) {
        return guests.refusal(request);
    }

    @Override
    public Optional<String> homeRefusal() {
        return guests.homeRefusal();
    }

    /** Returns Slurm's nodes and jobs for a console: one node completely, or all nodes if the name is empty. */
    public SlurmOverview overview(Visibility view, String node) throws OperatorException {
        if (!watch.isPresent()) {
            throw new OperatorException("no-slurm", "this node is not a Slurm node");
        }
        return survey.overview(view, node);
    }

    /** Applies the limits that a home node has sent. Returns the usage of its guests. */
    public String receiveLimits(String home, String json) {
        return JobLimits.GSON.toJson(guests.receive(home, JobLimits.GSON.fromJson(json, JobLimits.class)));
    }

    /** Waits up to 10 s until the guests have left what Slurm has just allocated. Returns whether they have. */
    public boolean makeRoom() {
        long deadline = System.nanoTime() + PROLOG_TIMEOUT_NANOS;
        if (!engine.guests().isEmpty() || engine.arrivingGuests() > 0) {
            watch.refresh();
        }
        while (!guests.enforce()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(PROLOG_POLL_NANOS);
        }
        return true;
    }

    /** Returns whether a process must stay in the allocation of a Slurm job, unless a person moves it. */
    public boolean isBound(int pid) {
        return away.isBound(pid);
    }

    /** Returns a test for the nodes that a process may use without a person's order. May wait for the controller. */
    public Predicate<String> allowedNodes(int pid) {
        return away.allowedNodes(pid);
    }

    /** Returns what the processes of a Slurm job have used on other nodes. */
    public AwayUsage usageAway(String slurmId) {
        return away.usage(slurmId);
    }

    @Override
    public void close() {
        watch.close();
    }
}
