package org.fulcrum.runtime.node.operator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.remotestart.JobConnections;
import org.fulcrum.runtime.security.PeerWatches;

/** Cuts this node's connections with nodes that are forbidden, and knows which programs that ends. Thread-safe. */
public final class ForbiddenNodes {
    private final Engine engine;
    private final JobConnections jobs;
    private final PeerWatches watches;
    private final Map<String, List<ProcessKey>> endedByNode = new HashMap<>();

    /** Creates the object of a node. {@code watches} cuts the streams of the runtime. */
    public ForbiddenNodes(Engine engine, JobConnections jobs, PeerWatches watches) {
        this.engine = engine;
        this.jobs = jobs;
        this.watches = watches;
    }

    /** Cuts the connections with the nodes that are new among the forbidden names. */
    public synchronized void update(Set<String> forbidden) {
        endedByNode.keySet().retainAll(forbidden);
        List<String> added = forbidden.stream()
                .filter(name -> !endedByNode.containsKey(name))
                .toList();
        added.forEach(name -> endedByNode.put(name, dependents(name)));
        watches.checkAll();
        added.forEach(jobs::cut);
    }

    /**
     * Returns the programs that this node has ended when a node was forbidden, or would end if it was forbidden now.
     */
    synchronized List<ProcessKey> programsEndedWith(String node) {
        List<ProcessKey> ended = endedByNode.get(node);
        return ended != null ? ended : dependents(node);
    }

    private List<ProcessKey> dependents(String node) {
        Stream<ProcessKey> away = engine.homeProcesses().stream()
                .filter(home -> home.node().equals(node)
                        && !home.key().home().equals(node)
                        && home.residency() != Residency.LOST)
                .map(ProcessStatus::key);
        Stream<ProcessKey> guests = engine.guests().stream()
                .map(Engine.GuestProcess::key)
                .filter(key -> key.home().equals(node));
        return Stream.of(away, guests, jobs.jobsEndingWith(node).stream())
                .flatMap(keys -> keys)
                .toList();
    }
}
