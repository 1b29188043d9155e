package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;

/** The meeting of a job's further parts with the node that leads their checkpoint or their restart. */
final class VirtualBarrier implements AutoCloseable {
    private final VirtualDaemon leader;
    private final List<CompletableFuture<?>> calls = new ArrayList<>();
    private final List<JobCopy> arrived = new ArrayList<>();
    private boolean isClosed;

    VirtualBarrier(VirtualDaemon leader) {
        this.leader = leader;
    }

    /** Asks a node for one part. The call must end only after {@link #arrive}, or if the part fails. */
    void invite(String node, VirtualDaemon.Call<?> call) {
        calls.add(leader.site.send(node, call));
    }

    /** Returns the further parts in their order, when all have arrived. */
    List<JobCopy> await() throws IOException {
        while (true) {
            for (CompletableFuture<?> call : calls) {
                if (call.isDone()) {
                    throw new JobRefused(Obstacle.BUSY, "a part has failed: " + outcomeOf(call));
                }
            }
            if (arrived.size() == calls.size()) {
                return arrived.stream()
                        .sorted(Comparator.comparingInt(part -> part.job.position()))
                        .toList();
            }
            leader.process.sleep(20);
        }
    }

    private static Object outcomeOf(CompletableFuture<?> call) {
        return call.isCompletedExceptionally() ? call.exceptionNow() : call.resultNow();
    }

    /** Runs on the node of a further part, and waits for the end of the meeting or of its leader. */
    void arrive(VirtualDaemon follower, JobCopy part) {
        arrived.add(part);
        while (!isClosed && leader.process.isAlive() && follower.site.reaches(leader.machine)) {
            follower.process.sleep(20);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
