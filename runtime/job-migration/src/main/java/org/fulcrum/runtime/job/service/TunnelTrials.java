package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.job.network.TrialTunnel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a firewall that drops the packets of job networks, before a job would wait for these packets. Thread-safe. */
record TunnelTrials(JobContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(TunnelTrials.class);

    /**
     * Throws if this node exchanges packets with none of some nodes. A node that cannot take part in a trial does not
     * count.
     */
    void requireAny(List<String> nodes) throws JobRefused {
        List<String> blocked = new ArrayList<>();
        for (String node : nodes) {
            if (!node.equals(context.self())
                    && context.home()
                            .releaseOf(node)
                            .filter(NodeRelease::isSupported)
                            .isPresent()) {
                try {
                    if (reaches(node)) {
                        return;
                    }
                    blocked.add(node);
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the tunnel to {} was not tested", node, e);
                }
            }
        }
        if (!blocked.isEmpty()) {
            throw new JobRefused(
                    Obstacle.NETWORK,
                    "the packets of job networks do not pass between " + context.self() + " and "
                            + String.join(", ", blocked) + "; open UDP port " + PartNetworks.PORT
                            + " between all nodes");
        }
    }

    private boolean reaches(String node) throws IOException {
        Part here = context.networks().describeNode();
        try (TrialTunnel tunnel = new TrialTunnel(context.programs(), here.host(), true);
                JobLink link = context.connect(node)) {
            JobMessage.TunnelEnd other =
                    link.ask(new JobMessage.TunnelEnd(here.address(), tunnel.vni()), JobMessage.TunnelEnd.class);
            tunnel.connect(InetAddress.ofLiteral(other.host()), other.vni());
            boolean passes = tunnel.carriesPackets();
            JobMessage unusedEnd =
                    link.ask(new JobMessage.Done(), JobMessage.Done.class); // fails if the node has died meanwhile
            return passes;
        }
    }

    /** Provides the other end until the trial is over. */
    void serve(JobLink link, JobMessage.TunnelEnd other) throws IOException {
        Part here = context.networks().describeNode();
        try (TrialTunnel tunnel = new TrialTunnel(context.programs(), here.host(), false)) {
            tunnel.connect(InetAddress.ofLiteral(other.host()), other.vni());
            link.send(link.ask(new JobMessage.TunnelEnd(here.address(), tunnel.vni()), JobMessage.Done.class));
        }
    }
}
