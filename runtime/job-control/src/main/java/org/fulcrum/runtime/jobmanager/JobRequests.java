package org.fulcrum.runtime.jobmanager;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.cluster.request.JobRequestHandler;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.jobmanager.order.JobAccess;
import org.fulcrum.runtime.jobmanager.order.OrderLeader;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.readiness.DaemonSurvey;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;
import org.fulcrum.runtime.slurm.room.RoomMaker;

/** Answers the requests about the jobs of a node. Thread-safe. */
record JobRequests(
        String self,
        NodeJobs.Parts parts,
        JobRegistry registry,
        JobListing listing,
        JobOverview overview,
        JobOrders orders,
        PartTransfers partTransfers,
        DrainRequests drain,
        StoredJobs stored,
        StoreWatch storeWatch,
        ProtectedJobs protection,
        SlurmJobs slurm,
        RoomMaker rooms,
        DaemonSurvey survey,
        IntFunction<String> userNames)
        implements JobRequestHandler {

    @Override
    public Object answer(JobRequest<?> request, Caller caller) throws OperatorException {
        // A platform thread, because moves trace processes and block in system calls.
        FutureTask<Object> task = new FutureTask<>(() -> carryOut(request, caller));
        Thread.ofPlatform().daemon().name("job request").start(task);
        try {
            return task.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new OperatorException("stopping", "node " + self + " is stopping");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof OperatorException refused) {
                throw refused;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }

    private Object carryOut(JobRequest<?> request, Caller caller) throws OperatorException {
        return switch (request) {
            case JobOrder<?> r -> lead(r, caller);
            case PartStep<?> r -> step(r, caller);
            case RebootRequest<?> r -> parts.reboots().answer(r, caller, forReboot());
            case JobRequest.ListJobs r -> JobJson.text(listing.rows(r.job(), viewOf(caller)));
            case JobRequest.ListStored r -> JobJson.text(stored.rows(r.job(), viewOf(caller)));
            case JobRequest.Overview _ ->
                overview.of(
                        viewOf(caller),
                        new JobOverview.Storage(
                                stored.rowsOf(storeWatch.forConsoles(), viewOf(caller)),
                                storeWatch.restartsFor(viewOf(caller)),
                                stored.slurm()::handleOf),
                        traits(),
                        drain::switchOffAnswer);
            case JobRequest.SurveySlurm r -> parts.slurm().overview(viewOf(caller), r.node());
            case JobRequest.Free r -> drain.free(r.subject());
            case JobRequest.Readiness r -> survey.ofNode(r.sharedDirectories());
            case JobRequest.Identify r -> identify(r.pid());
            case JobRequest.Resolve r ->
                orders.openMove(r.job()).isPresent() || parts.store().isEmpty()
                        ? orders.resolve(r.job(), r.resumes(), caller)
                        : stored.resolve(r, caller);
            case JobRequest.Drain r -> {
                NodeAvailability availability = drain.order(drainOrder(r.options()), r.reason(), caller.toString());
                parts.membership().reportNow();
                if (r.options().onlyCloses()) { // the next order may already need the drain in Slurm
                    parts.slurm().watch().awaitRefresh();
                }
                yield availability;
            }
            case JobRequest.PlanJobDrain r ->
                JobJson.text(drain.plan(drainOrder(r.options()), r.rebootOrder(), forReboot()));
            case JobRequest.DrainState _ -> JobJson.text(drainState());
            case JobRequest.SlurmLimits r ->
                new JsonText(
                        parts.slurm().receiveLimits(caller.node(), r.limits().text()));
            case JobRequest.Unmanaged _ -> drain.unmanaged(userNames);
            case JobRequest.CheckStore r ->
                JobJson.text(StoreReport.of(self, parts.store(), parts.moves(), r.reseals()));
            case JobRequest.HandOver r -> slurm.handOver(r, caller.node());
            case JobRequest.StoreParts r -> slurm.storeParts(r);
            case JobRequest.ShowScheduleSettings _ -> rooms.settings();
            case JobRequest.ListRooms r -> viewOf(caller).isViewer() ? rooms.decisions(r, caller) : List.of();
            case JobRequest.MakeRoom r -> rooms.apply(r, caller);
            case JobRequest.MoveForRoom r -> new RoomMoves(orders.mover(), this::isAutomatic).move(r, caller);
            case JobRequest.Preempt r -> {
                slurm.check(r.slurmId());
                yield self;
            }
        };
    }

    private Object step(PartStep<?> part, Caller caller) throws OperatorException {
        return switch (part.action()) {
            case JobAction.Explain a -> orders.explain(orders.movableJob(part, caller), a);
            case JobAction.Migrate a -> orders.migrate(orders.movableJob(part, caller), a, caller);
            case JobAction.Hibernate a -> orders.hibernate(orders.movableJob(part, caller), a, caller);
            case JobAction.Checkpoint _ -> protection.checkpoint(orders.movableJob(part, caller));
            case JobAction.Resume a -> stored.resume(part.job(), a, caller);
            case JobAction.Resubmit a -> stored.resubmit(part.job(), a, caller);
            case JobAction.Update a -> slurm.update(orders.controlledJob(part, caller), a);
            case JobAction.Signal(int signal) ->
                part.isStored()
                        ? stored.kill(part.job(), signal, caller)
                        : orders.kill(orders.controlledJob(part, caller), signal, caller);
            case JobAction.Cancel _ ->
                part.isStored()
                        ? stored.cancelResume(part.job(), caller)
                        : slurm.cancel(orders.controlledJob(part, caller), caller);
        };
    }

    private Object lead(JobOrder<?> order, Caller caller) throws OperatorException {
        JobAccess site = new SiteJobAccess(
                parts.membership(), viewOf(parts.access().people().forwarded(caller)), "", true);
        return new OrderLeader(site, partTransfers::lead).carryOut(order);
    }

    /**
     * A drained machine may go off as soon as nothing needs it. The other nodes must have its report by then, or they
     * take that for a failure.
     */
    private JobDrainState drainState() {
        JobDrainState state = drain.state();
        if (state.ordered() && state.needs().isEmpty()) {
            parts.membership().reportNow();
        }
        return state;
    }

    private boolean isAutomatic(int pid) {
        return parts.engine()
                .homeProcess(pid)
                .map(process -> process.terms().automatic())
                .orElse(true);
    }

    private JobsForReboot forReboot() {
        return new JobsForReboot(self, drain, stored, userNames, parts.reboots().maxDowntime());
    }

    private HomeJobs.Traits traits() {
        Optional<JobDrainOrder> order = parts.nodeDrain().jobOrder();
        return new HomeJobs.Traits(
                parts.slurm().watch().isPresent(),
                parts.store().isPresent(),
                order.isPresent(),
                order.filter(JobDrainOrder::hibernates).isPresent());
    }

    private String identify(int pid) throws OperatorException {
        return registry.identify(pid)
                .orElseThrow(() -> new OperatorException(
                        "unknown-job",
                        "process " + pid + " of " + self
                                + " belongs to no job; see `fulcrum jobs` and `fulcrum adopt --job`"));
    }

    /** A caller without an account here has a certificate that permits to see the cluster. */
    private Visibility viewOf(Caller caller) {
        return new Visibility(
                caller,
                caller.role().includes(Role.OPERATOR)
                        || caller.uid() == Caller.NO_UID
                        || parts.access().people().isViewer(caller.uid()));
    }

    private JobDrainOrder drainOrder(DrainOptions options) throws OperatorException {
        if (options.hibernates() && parts.store().isEmpty()) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(), self + " has no checkpoint.directory, so it cannot store jobs");
        }
        return new JobDrainOrder(
                options.nohup(),
                options.deadlineSeconds() > 0
                        ? Optional.of(Instant.now().plusSeconds(options.deadlineSeconds()))
                        : Optional.empty(),
                options.hibernates(),
                Set.of(),
                options.onlyCloses(),
                options.keepSeconds(),
                options.resetsConnections());
    }
}
