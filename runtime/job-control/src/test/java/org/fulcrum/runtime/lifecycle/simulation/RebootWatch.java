package org.fulcrum.runtime.lifecycle.simulation;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootStage;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.reboot.RebootPlan;

/** Orders a rolling reboot, and checks it while it runs. After its end, a person opens the nodes that have failed. */
final class RebootWatch {
    private final VirtualCluster cluster;
    private final RebootOrder order;
    private boolean hasEnded;

    RebootWatch(VirtualCluster cluster, VirtualMachine leader, RebootOrder order) {
        this.cluster = cluster;
        this.order = order;
        cluster.order(
                leader,
                "reboot",
                daemon -> daemon.reboots
                        .answer(new RebootRequest.StartReboot(order), VirtualCluster.ADMINISTRATOR)
                        .text()
                        .length());
        new VirtualProcess(cluster.time, "administrator").every(500, this::check);
    }

    /** Returns the latest plan on any disk; empty if the order was refused. */
    Optional<RebootPlan> latest() {
        return cluster.machines.stream()
                .flatMap(machine -> machine.rebootPlans.readAll().stream())
                .max(Comparator.comparingLong(RebootPlan::term).thenComparingLong(RebootPlan::version));
    }

    RebootPlan plan() {
        return latest().orElseThrow();
    }

    boolean hasEnded() {
        return hasEnded || latest().isEmpty();
    }

    /** Any copy counts, because a new leader may not yet know what the former one has done. */
    private boolean hasHadItsTurn(String name) {
        return cluster.machines.stream()
                .flatMap(machine -> machine.rebootPlans.readAll().stream())
                .flatMap(plan -> plan.nodes().stream())
                .anyMatch(node -> node.name().equals(name)
                        && (node.stage() == RebootStage.OPENING || node.stage() == RebootStage.FAILED));
    }

    private void check() {
        if (hasEnded()) {
            return;
        }
        RebootPlan plan = plan();
        hasEnded = plan.hasEnded();
        List<RebootPlan.Node> closed = plan.nodes().stream()
                .filter(node -> cluster.machine(node.name()).drain.isPresent())
                .toList();
        cluster.time.require(
                closed.stream().filter(node -> !hasHadItsTurn(node.name())).count() <= order.atOnce(),
                "a rolling reboot closes more nodes than ordered");
        for (RebootPlan.Node node : hasEnded ? closed : List.<RebootPlan.Node>of()) {
            cluster.time.require(node.stage() == RebootStage.FAILED, "a rolling reboot leaves a healthy node closed");
            cluster.machine(node.name()).setDrain(Optional.empty());
        }
    }
}
