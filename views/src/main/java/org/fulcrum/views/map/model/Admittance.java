package org.fulcrum.views.map.model;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.LocalSite;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Finds the nodes that would refuse a program, from what the console knows already. Preflight finds further causes. */
public final class Admittance {
    private Admittance() {}

    static boolean refuses(SnapshotIndex cluster, MapDrag drag, NodeSnapshot node) {
        if (cluster.off(node.name()).isPresent() || drag.job().isPresent() && !LocalSite.contains(cluster, node)) {
            return true;
        }
        if (drag.job()
                .filter(job -> job.isStored() && !job.job().slurmId().isEmpty())
                .isPresent()) {
            return cluster.isDown(node.name());
        }
        return drag.programs().stream().allMatch(program -> refuses(cluster, program, node));
    }

    private static boolean refuses(SnapshotIndex cluster, ProcessSnapshot program, NodeSnapshot node) {
        if (node.name().equals(program.node())
                || node.name().equals(program.key().home())) {
            return cluster.isDown(node.name());
        }
        return refusal(cluster, node).isPresent() || node.memoryAvailableBytes() < program.residentBytes();
    }

    /** Returns why a node takes no programs of the local site. */
    public static Optional<String> refusal(SnapshotIndex cluster, NodeSnapshot node) {
        if (cluster.isDown(node.name())) {
            return Optional.of(cluster.downWord(node.name()));
        }
        if (!node.availability().isOpen()) {
            return Optional.of(PlainText.of(node.availability().describe()));
        }
        if (cluster.snapshot().sites().stream().anyMatch(site -> site.name().equals(node.site()) && !site.attached())) {
            return Optional.of("site " + node.site() + " is detached");
        }
        return cluster.localSite()
                .filter(site -> cluster.partners(node.name())
                        .filter(partners -> !partners.accepts(site))
                        .isPresent())
                .map(site -> "site " + site + " is not among its partners");
    }
}
