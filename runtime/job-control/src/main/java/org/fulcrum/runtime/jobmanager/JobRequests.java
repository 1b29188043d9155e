package org.fulcrum.runtime.jobmanager;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.jobmanager.order.JobAccess;
import org.fulcrum.runtime.jobmanager.order.OrderLeader;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.readiness.DaemonSurvey;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.member.socket.ApiJson;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;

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
        DaemonSurvey survey,
        IntFunction<String> userNames)
        implements JobRequest.Handler {

    @Override
    public ControlMessage.Answer answer(ControlMessage.JobControlQuestion question, Caller caller)
            throws OperatorException {
        // A platform thread, because moves trace processes and block in system calls.
        FutureTask<ControlMessage.Answer> task =
                new FutureTask<>(() -> carryOut(question.id(), question.request(), caller));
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

    private ControlMessage.Answer carryOut(long id, JobRequest request, Caller caller) throws OperatorException {
        return switch (request) {
            case JobRequest.Lead r -> lead(id, r.order(), caller);
            case JobRequest.ListJobs r -> json(id, listing.rows(r.job(), viewOf(caller)));
            case JobRequest.Overview _ ->
                forConsole(
                        id,
                        overview.of(
                                viewOf(caller),
                                new JobOverview.Storage(
                                        stored.rowsOf(storeWatch.forConsoles(), viewOf(caller)),
                                        storeWatch.restartsFor(viewOf(caller)),
                                        stored.slurm()::handleOf),
                                traits(),
                                drain::switchOffAnswer));
            case JobRequest.SurveySlurm r -> forConsole(id, parts.slurm().overview(viewOf(caller), r.node()));
            case JobRequest.Free r -> json(id, drain.free(r.subject()));
            case JobRequest.Readiness r -> json(id, survey.ofNode(r.sharedDirectories()));
            case JobRequest.Identify r -> json(id, identify(r.pid()));
            case JobRequest.Explain r -> json(id, orders.explain(r.move(), caller));
            case JobRequest.Migrate r ->
                new ControlMessage.MoveEnded(id, orders.migrate(r.move(), r.pauseMillis(), caller));
            case JobRequest.Kill r -> json(id, orders.kill(r, caller));
            case JobRequest.Resolve r ->
                json(
                        id,
                        orders.openMove(r.job()).isPresent() || parts.store().isEmpty()
                                ? orders.resolve(r.job(), r.resumes(), caller)
                                : stored.resolve(r, caller));
            case JobRequest.Drain r -> {
                NodeAvailability availability = drain.order(drainOrder(r.options()), r.reason(), caller.toString());
                parts.membership().reportNow();
                if (r.options().onlyCloses()) { // the next order may already need the drain in Slurm
                    parts.slurm().watch().awaitRefresh();
                }
                yield new ControlMessage.AvailabilityAnswer(id, availability);
            }
            case JobRequest.DrainPlan r -> json(id, drain.plan(drainOrder(r.options()), r.rebootOrder(), forReboot()));
            case JobRequest.DrainState _ -> json(id, drainState());
            case JobRequest.SlurmLimits r ->
                new ControlMessage.JobControlAnswer(id, parts.slurm().receiveLimits(caller.node(), r.json()));
            case JobRequest.Unmanaged _ -> json(id, drain.unmanaged(userNames));
            case JobRequest.Hibernate r -> new ControlMessage.MoveEnded(id, orders.hibernate(r, caller));
            case JobRequest.Checkpoint r ->
                new ControlMessage.MoveEnded(id, protection.checkpoint(orders.movableJob(r.job(), r.pid(), caller)));
            case JobRequest.ListStored r -> json(id, stored.rows(r.job(), viewOf(caller)));
            case JobRequest.Resume r -> new ControlMessage.MoveEnded(id, stored.resume(r, caller));
            case JobRequest.CancelResume r -> json(id, stored.cancelResume(r.job(), caller));
            case JobRequest.KillStored r -> json(id, stored.kill(r, caller));
            case JobRequest.CheckStore r -> json(id, StoreReport.of(self, parts.store(), parts.moves(), r.reseals()));
            case JobRequest.CancelHandover r -> json(id, slurm.cancel(orders.controlledJob(r, caller), caller));
            case JobRequest.HandOver r -> new ControlMessage.MoveEnded(id, slurm.handOver(r, caller.node()));
            case JobRequest.StoreParts r -> new ControlMessage.MoveEnded(id, slurm.storeParts(r));
            case JobRequest.Preempt r -> {
                slurm.check(r.slurmId());
                yield json(id, self);
            }
            case JobRequest.Reboot r -> json(id, parts.reboots().answer(r, caller, forReboot()));
        };
    }

    private ControlMessage.Answer lead(long id, JobOrder<?> order, Caller caller) throws OperatorException {
        JobAccess site = new SiteJobAccess(
                parts.membership(), viewOf(parts.access().people().forwarded(caller)), "", true);
        Object result = new OrderLeader(site, partTransfers::lead).carryOut(order);
        return result instanceof MoveResult move ? new ControlMessage.MoveEnded(id, move) : forConsole(id, result);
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

    private static ControlMessage.Answer forConsole(long id, Object value) {
        return new ControlMessage.JobControlAnswer(id, ApiJson.write(value).toString());
    }

    private static ControlMessage.Answer json(long id, Object value) {
        return new ControlMessage.JobControlAnswer(id, JobJson.GSON.toJson(value));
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

    private JobDrainOrder drainOrder(JobRequest.DrainOptions options) throws OperatorException {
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
