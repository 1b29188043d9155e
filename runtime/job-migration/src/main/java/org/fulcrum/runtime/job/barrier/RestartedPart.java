package org.fulcrum.runtime.job.barrier;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.CheckpointHome;

/** The {@link RestartedCopy} of a real node. */
record RestartedPart(JobContext context, String moveId) implements RestartedCopy {

    private PartNetwork network() {
        return context.networks().ofMove(moveId).orElseThrow();
    }

    private Guard guard() {
        return context.guards().connect(context.guards().ofMove(moveId).orElseThrow());
    }

    @Override
    public PartRoute route() {
        return network().own();
    }

    @Override
    public void connect(List<PartRoute> all) {
        List<PartRoute> peers =
                all.stream().filter(route -> !route.equals(route())).toList();
        network().remember(peers);
        peers.forEach(route -> context.networks().connect(network(), route));
    }

    @Override
    public void follow(CheckpointHome home) throws JobRefused {
        require(() -> guard().follow(home.moveId()));
    }

    @Override
    public void beginLog(long epoch) throws JobRefused {
        require(() -> guard().beginLog(CheckpointFiles.firstNumberIn(epoch)));
    }

    @Override
    public void requireLease() throws JobRefused {
        require(() -> guard().protect());
    }

    /** A guard that gives up before the commit ends, because it has no lease that it could withdraw. */
    private void require(BooleanSupplier order) throws JobRefused {
        try {
            if (order.getAsBoolean()) {
                return;
            }
        } catch (IllegalStateException ended) {
            // The state has the cause.
        }
        String cause = guard().state().cause();
        throw new JobRefused(
                Obstacle.UNPROTECTED,
                "the job's protection cannot continue: " + (cause.isEmpty() ? "a guard has ended" : cause));
    }
}
