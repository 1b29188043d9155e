package org.fulcrum.runtime.lifecycle.simulation;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.reboot.RebootSite;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;

/** The node and the site below the real leader and standbys of a rolling reboot. */
record VirtualRebootSite(VirtualDaemon daemon) implements RebootSite {
    @Override
    public String self() {
        return daemon.machine.name;
    }

    @Override
    public Map<String, Boolean> otherNodes() {
        return daemon.cluster.machines.stream()
                .filter(other -> other != daemon.machine && daemon.site.isPresent(other))
                .collect(Collectors.toMap(other -> other.name, other -> other.drain.isEmpty()));
    }

    @Override
    public boolean canLead(String node) {
        return true;
    }

    @Override
    public <R> CompletableFuture<R> send(String node, NodeRequest<R> request, Caller caller) {
        return daemon.site.send(node, other -> other.reboots.answer(request, caller));
    }

    @Override
    public NodeClock clock() {
        return daemon.process;
    }

    @Override
    public Workers workers() {
        return daemon.process;
    }
}
