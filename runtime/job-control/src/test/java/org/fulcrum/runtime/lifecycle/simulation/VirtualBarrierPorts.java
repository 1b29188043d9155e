package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.barrier.BarrierLink;
import org.fulcrum.runtime.job.barrier.BarrierPorts;
import org.fulcrum.runtime.job.barrier.CheckpointFollower;
import org.fulcrum.runtime.job.barrier.RestartedCopy;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.work.Workers;

/** The node below the real leaders and followers of checkpoints and restarts. */
record VirtualBarrierPorts(VirtualDaemon daemon) implements BarrierPorts {
    @Override
    public BarrierLink connect(String node) throws IOException {
        return VirtualLink.connect(
                daemon, daemon.cluster.machine(node), (home, link) -> new VirtualBarrierPorts(home).serve(link));
    }

    private void serve(BarrierLink link) {
        try (link) {
            switch (link.receive()) {
                case JobMessage.GuardPart request -> CheckpointFollower.serve(this, link, request);
                case JobMessage.JoinCheckpoint request -> CheckpointFollower.serve(this, link, request);
                case JobMessage.RestartPart request -> new VirtualResumes(daemon).restartPart(link, request);
                case JobMessage other -> throw new AssertionError("no connection begins with " + other);
            }
        } catch (IOException e) {
            daemon.machine.note("a part gives up: " + Failures.describe(e));
        }
    }

    private static PartRoute routeOf(JobCopy copy, String moveId) {
        return new PartRoute(copy.job.position(), copy.job.epoch(), moveId, copy.machine.name, "", 0, false);
    }

    @Override
    public RestartedCopy restartedCopy(String moveId) {
        JobCopy copy = daemon.machine.copyOfMove(moveId);
        return new RestartedCopy() {
            @Override
            public PartRoute route() {
                return routeOf(copy, moveId);
            }

            @Override
            public void connect(List<PartRoute> all) {
                copy.restartedParts = all.stream()
                        .filter(route -> route.part() > 0)
                        .map(route -> daemon.cluster.machine(route.node()).copyOfMove(route.moveId()))
                        .toList();
                daemon.reached(VirtualCheckpoints.Point.ROUTES_KNOWN);
            }

            @Override
            public void follow(CheckpointHome home) throws JobRefused {
                require(VirtualGuard::isAlive);
            }

            @Override
            public void beginLog(long epoch) throws JobRefused {
                require(VirtualGuard::isAlive);
            }

            @Override
            public void requireLease() throws JobRefused {
                require(guard -> guard.isUsable);
            }

            private void require(Predicate<VirtualGuard> condition) throws JobRefused {
                if (copy.guard.filter(condition).isEmpty()) {
                    throw new JobRefused(Obstacle.UNPROTECTED, "a guard has ended");
                }
            }
        };
    }

    @Override
    public String self() {
        return daemon.machine.name;
    }

    @Override
    public Workers workers() {
        return daemon.process;
    }

    @Override
    public List<PartRoute> routesOf(Job first) {
        return daemon.cluster.ownerOf(first).running().stream()
                .map(copy -> routeOf(copy, ""))
                .toList();
    }

    @Override
    public boolean isAlive(Job part) {
        return daemon.machine.copyOf(part).filter(copy -> copy.isAlive).isPresent();
    }

    @Override
    public List<Job> runningJobs() {
        return daemon.registry.running();
    }

    @Override
    public MoveResult joinCheckpoint(Job part, CheckpointPeers peers) {
        return daemon.lifecycle.joinCheckpoint(part, peers);
    }

    @Override
    public MoveResult guardPart(Job part, Protection wanted, boolean isLate) {
        return daemon.lifecycle.guardPart(part, wanted, isLate);
    }
}
