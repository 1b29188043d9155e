package org.fulcrum.runtime.slurm.room;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.room.QueueState;
import org.fulcrum.runtime.core.room.RoomPlan;
import org.fulcrum.runtime.core.room.RoomPlanner;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a plan whose migrations the homes of its jobs accept. Moves nothing. Not thread-safe. */
final class RoomOffers {
    private static final Logger LOG = LoggerFactory.getLogger(RoomOffers.class);

    /** Max number of plans per search. Each further one leaves out a job whose home has refused. */
    private static final int MAX_PLANS = 8;

    /** A job whose migration was refused or has failed is left out for this many intervals of the planner. */
    private static final long FIXED_INTERVALS = 30;

    private final JobPorts ports;
    private final SlurmController slurm;
    private final Map<String, Long> refusedAtByHandle = new HashMap<>();

    RoomOffers(JobPorts ports, SlurmController slurm) {
        this.ports = ports;
        this.slurm = slurm;
    }

    private long now() {
        return ports.clock().epochMillis() / 1000;
    }

    Optional<RoomOffer> find(RoomPlanner planner, List<SlurmJob> jobs, SiteReservations reservations)
            throws IOException {
        refusedAtByHandle.values().removeIf(time -> now() - time > FIXED_INTERVALS * planner.intervalSeconds());
        List<SlurmNode> nodes = slurm.nodes();
        if (nodes.stream().anyMatch(node -> node.isDrainedByFulcrum() && node.hasJobs())) {
            return Optional.empty(); // these jobs need the room first
        }
        Map<String, String> daemons = ports.site().openNodes().stream()
                .filter(node -> !node.isSilent())
                .map(node -> node.name())
                .collect(Collectors.toMap(SlurmController::slurmName, name -> name, (first, _) -> first));
        Map<String, String> ids =
                jobs.stream().collect(Collectors.toMap(SlurmJob::handle, SlurmJob::id, (first, _) -> first));
        List<SlurmJob> reachable = jobs.stream()
                .filter(job -> job.isPending() || daemons.containsKey(job.nodeList()))
                .toList();
        for (int count = 0; count < MAX_PLANS; count++) {
            QueueState state = new SlurmState(nodes, daemons.keySet())
                    .describe(now(), reachable, reservations, Set.copyOf(refusedAtByHandle.keySet()));
            Optional<RoomOffer> offer = planner.plan(state).map(plan -> offerOf(plan, state, ids, daemons));
            if (offer.isEmpty()
                    || offer.get().steps().stream()
                            .allMatch(step -> send(offer.get(), step, true).succeeded())) {
                return offer;
            }
        }
        return Optional.empty();
    }

    private static RoomOffer offerOf(
            RoomPlan plan, QueueState state, Map<String, String> ids, Map<String, String> daemons) {
        Function<Integer, String> name = index -> state.nodes().get(index).name();
        return new RoomOffer(
                plan,
                state.now(),
                Objects.requireNonNull(ids.get(plan.job().id())),
                plan.nodes().stream().map(name).toList(),
                plan.moves().stream()
                        .map(move -> new RoomOffer.Step(
                                move.job().id(),
                                Objects.requireNonNull(ids.get(move.job().id())),
                                Objects.requireNonNull(daemons.get(name.apply(move.from()))),
                                Objects.requireNonNull(daemons.get(name.apply(move.to())))))
                        .toList());
    }

    /** Orders a migration, or only its checks, and waits for the result. */
    MoveResult send(RoomOffer offer, RoomOffer.Step step, boolean isTrial) {
        MoveResult result;
        try {
            result = Answers.await(
                    ports.site().order(step.from(), offer.order(step, isTrial), Caller.runtimeOf(ports.self())));
        } catch (OperatorException e) {
            result = new MoveResult.Refused(List.of(Reason.blocker(e.code(), Failures.describe(e))));
        }
        if (!result.succeeded()) {
            LOG.info(LogEvent.SLURM_ROOM, "job {} cannot make room: {}", step.handle(), result.describe());
            refusedAtByHandle.put(step.handle(), now());
        }
        return result;
    }
}
