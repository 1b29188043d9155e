package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.work.SystemWork;
import org.fulcrum.runtime.work.Workers;

/** The {@link BarrierPorts} of a real node. */
public record NodeBarrierPorts(JobContext context) implements BarrierPorts {
    /** Returns the link for a connection of this node. */
    public static BarrierLink linkOf(JobLink connection) {
        return new BarrierLink() {
            @Override
            public void send(JobMessage message) throws IOException {
                connection.send(message);
            }

            @Override
            public JobMessage receive() throws IOException {
                return connection.receive(JobMessage.class);
            }

            @Override
            public JobMessage receiveWhile(BooleanSupplier isWanted) throws IOException {
                return connection.receiveWhile(isWanted);
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }

    @Override
    public String self() {
        return context.self();
    }

    @Override
    public Workers workers() {
        return SystemWork.INSTANCE;
    }

    @Override
    public BarrierLink connect(String node) throws IOException {
        return linkOf(context.connect(node));
    }

    @Override
    public List<PartRoute> routesOf(Job first) {
        return context.networks().ofRunning(first.id()).stream()
                .flatMap(network -> network.routes().stream())
                .filter(route -> !route.isSkipped())
                .toList();
    }

    @Override
    public boolean isAlive(Job part) {
        return ProcFs.isAlive(part.firstPid(), part.firstStartTicks());
    }

    @Override
    public List<Job> runningJobs() {
        return context.home().runningJobs();
    }

    @Override
    public MoveResult joinCheckpoint(Job part, CheckpointPeers peers) {
        return context.home().joinCheckpoint(part, peers);
    }

    @Override
    public MoveResult guardPart(Job part, Protection wanted, boolean isLate) {
        return context.home().guardPart(part, wanted, isLate);
    }

    @Override
    public RestartedCopy restartedCopy(String moveId) {
        return new RestartedPart(context, moveId);
    }
}
