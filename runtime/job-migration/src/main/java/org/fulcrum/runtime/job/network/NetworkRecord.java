package org.fulcrum.runtime.job.network;

import java.util.List;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.network.TcpState;

/**
 * The job network of one copy of a part. The next runtime reads these fields in this order.
 *
 * @param job has pids only when the copy has begun to run
 * @param caretaker keeps the namespaces, and the guard of the node's port
 * @param exit the process that connects the part with other machines; {@link ProcessId#NONE} without one
 * @param routes the latest route of each other part that is known, and the skipped copies
 * @param taken the connections that a move has taken out of their listen queues
 */
public record NetworkRecord(
        Job job, ProcessId caretaker, ProcessId exit, PartRoute own, List<PartRoute> routes, List<TcpState> taken) {
    String name() {
        return job.id() + "." + own.vni();
    }

    NetworkRecord with(Job running) {
        return new NetworkRecord(running, caretaker, exit, own, routes, taken);
    }

    NetworkRecord withRoutes(List<PartRoute> known) {
        return new NetworkRecord(job, caretaker, exit, own, known, taken);
    }

    NetworkRecord withTaken(List<TcpState> connections) {
        return new NetworkRecord(job, caretaker, exit, own, routes, connections);
    }
}
