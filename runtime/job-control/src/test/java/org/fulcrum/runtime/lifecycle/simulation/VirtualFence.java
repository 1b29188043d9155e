package org.fulcrum.runtime.lifecycle.simulation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.jobmanager.fence.PowerSwitch;
import org.fulcrum.runtime.jobmanager.fence.SiteContacts;
import org.fulcrum.runtime.member.config.NodeConfig;

/** The power switches of the machines, and the outages that the site has recorded, as one daemon sees them. */
record VirtualFence(VirtualDaemon daemon) implements PowerSwitch {
    /** The archivists record an outage after this time. */
    private static final long OUTAGE_MILLIS = 10_000;

    SiteContacts contacts() {
        Set<String> answering = new HashSet<>();
        Map<String, Long> silentMillis = new HashMap<>();
        List<NodeLoss> outages = new ArrayList<>();
        for (VirtualMachine other : daemon.cluster.machines) {
            long millis = daemon.process.millis() - (other.answers() ? daemon.machine : other).silentSince;
            if (daemon.site.isPresent(other)) {
                answering.add(other.name);
            } else if (millis < OUTAGE_MILLIS) {
                silentMillis.put(other.name, millis);
            } else {
                outages.add(new NodeLoss(other.name, "", Instant.EPOCH, false, List.of(), true, programsOf(other)));
            }
        }
        return new SiteContacts(answering, silentMillis, outages, List.of());
    }

    private static List<NodeLoss.Program> programsOf(VirtualMachine machine) {
        return machine.lastReportedJobs.stream()
                .map(job -> new NodeLoss.Program(
                        new ProcessKey(machine.name, job.firstPid()),
                        "",
                        "",
                        Optional.of(new JobName(job.id(), "", ""))))
                .toList();
    }

    @Override
    public boolean switchOff(String node, List<String> jobs, NodeConfig.FenceRules rules) {
        VirtualCluster cluster = daemon.cluster;
        VirtualMachine machine = cluster.machine(node);
        daemon.machine.note("FENCES " + node);
        cluster.time.require(daemon.machine.isLinked(), "a node that is cut off fences another node");
        cluster.time.require(!machine.answers(), "fencing switches off a node that answers");
        daemon.process.sleep(cluster.between(100, 3_000));
        if (cluster.between(0, 5) == 0) {
            return false;
        }
        machine.powerOff(cluster.between(5_000, 30_000));
        return true;
    }

    @Override
    public void reportSpared(String node, String cause) {
        daemon.machine.note("spares " + node + ": " + cause);
    }
}
