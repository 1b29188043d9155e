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

/** The copy of a part that a restart has built on this node. It is frozen, and its network is closed. */
record RestartedPart(JobContext context, String moveId) {

    private PartNetwork network() {
        return context.networks().ofMove(moveId).orElseThrow();
    }

    private Guard guard() {
        return context.guards().connect(context.guards().ofMove(moveId).orElseThrow());
    }

    PartRoute route() {
        return network().own();
    }

    /** Replaces the routes of the image, so that no copy from before the restart can reach this one. */
    void connect(List<PartRoute> all) {
        List<PartRoute> peers =
                all.stream().filter(route -> !route.equals(route())).toList();
        network().remember(peers);
        peers.forEach(route -> context.networks().connect(network(), route));
    }

    void follow(CheckpointHome home) throws JobRefused {
        require(() -> guard().follow(home.moveId()));
    }

    /** {@code epoch} is that of the first part. */
    void beginLog(long epoch) throws JobRefused {
        require(() -> guard().beginLog(CheckpointFiles.firstNumberIn(epoch)));
    }

    /** The first guard gives all parts their deadlines before the first part runs. */
    void requireLease() throws JobRefused {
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
